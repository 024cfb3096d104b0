// The node's clocks. They lie in a page behind the vDSO, so a program reads them without a trap.
#include "base.h"

#include <elf.h>
#include <sys/mman.h>

// A thread that reads the counter more often without a call is measuring the counter itself.
#define EXACT_COUNTER_READINGS 24

static ClockPage before_start;
volatile ClockPage *clock_page = &before_start;
ShortcutPages *shortcuts;
Address shortcut_entry;
bool hides_readings;

void create_clock(int vdso_image) {
  static char image[CLOCK_PAGE_OFFSET];
  MUST(read(vdso_image, image, CLOCK_PAGE_OFFSET));
  int file = MUST(open(VDSO_FILE, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0700));
  MUST(write(file, image, sizeof image));
  MUST(ftruncate(file, VDSO_BYTES));
  char *mapped = mmap(NULL, VDSO_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (mapped == MAP_FAILED) fail("mapping the clock");
  clock_page = (ClockPage *)(mapped + CLOCK_PAGE_OFFSET);
  shortcuts = (ShortcutPages *)(mapped + SHORTCUTS_OFFSET);
  shortcut_entry = VDSO_ADDRESS + ((Elf64_Ehdr *)mapped)->e_entry;
  close(file);
}

Nanos now(void) {
  return clock_page->now;
}

Nanos wall_now(void) {
  return now() + clock_page->wall_offset;
}

void advance_to(Nanos time) {
  if (time > now()) clock_page->now = time;
}

// The library jitterentropy, from which aws-lc takes its seed, fails if equal work always takes equally long. So a
// reading shows any moment of the time that it takes. The counter still rises, and the clocks are not affected.
uint64_t read_counter(uint64_t ticks_per_nanosecond, uint64_t *readings) {
  uint64_t begin = ticks_per_nanosecond * now();
  uint64_t end = ticks_per_nanosecond * read_clock(clock_page, CLOCK_MONOTONIC);
  clock_page->readings_left--;
  return ++*readings > EXACT_COUNTER_READINGS ? end - draw(FOR_JITTER) % greatest(end - begin, 1) : end;
}

// Programs compute with multiples of READING_NANOS, give or take their readings. So it rounds between two multiples.
Nanos end_of_sleep(Nanos time) {
  Nanos rounded = later(time, (MICROSECOND + READING_NANOS) / 2);
  return hides_readings && rounded != NEVER ? rounded / MICROSECOND * MICROSECOND : time;
}

Nanos later(Nanos time, Nanos by) {
  Nanos sum = 0;
  return time == NEVER || __builtin_add_overflow(time, by, &sum) ? NEVER : sum;
}

Deadline after(Nanos duration) {
  return (Deadline){later(now(), duration), false};
}

Nanos due(Deadline deadline) {
  return deadline.is_wall ? later(deadline.at, -clock_page->wall_offset) : deadline.at;
}

struct timespec timespec_of(Nanos time) {
  Nanos part = (time % SECOND + SECOND) % SECOND;
  return (struct timespec){time / SECOND - (time < 0 && part > 0), part};
}
