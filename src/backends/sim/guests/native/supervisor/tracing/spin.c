// Parks a thread that waits for another in a loop without a call.
//
// The watchdog stops it at a moment that differs between runs. If its registers and its memory repeat, the number of
// iterations has had no effect. It is then single-stepped to the lowest state of its loop, which is the same in every
// run.
#include "tracing.h"

#include <sys/ptrace.h>
#include <sys/wait.h>

#define LONGEST_LOOP 500
#define PARKED_NANOS (2 * MILLISECOND)
#define PAGE_IS_PRESENT_OR_SWAPPED (3ULL << 62)
#define RESUME_FLAG (1ULL << 16)

typedef struct {
  Thread *thread;
  struct user_regs_struct registers;
  // A stop that was not caused by single-stepping.
  int other_stop;
} Walk;

static void look(Walk *walk) {
  get_registers(walk->thread, &walk->registers);
  walk->registers.eflags &= ~RESUME_FLAG;
}

// False if the thread is about to make a call, would see the single-step flag, or has stopped for another reason.
static bool step(Walk *walk) {
  unsigned char code[2] = {0};
  peek(walk->thread, walk->registers.rip, code, sizeof code);
  if ((code[0] == 0x0f && code[1] == 0x05) || code[0] == 0x9c /* pushf */ || code[0] == 0xcc /* int3 */) return false;
  uint64_t stops = stop_count;
  walk->thread->call.stage = ANSWERED;
  int status = proceed(walk->thread, PTRACE_SINGLESTEP, 0);
  walk->thread->call.stage = FREE;
  if (status >> 8 != SIGTRAP) {
    walk->other_stop = event_of(status) == PTRACE_EVENT_STOP ? NO_STOP : status;
    return false;
  }
  stop_count = stops;
  look(walk);
  return true;
}

static int compare(const struct user_regs_struct *one, const struct user_regs_struct *other) {
  return memcmp(one, other, sizeof *one);
}

// Steps once around the loop. False if the registers do not come back.
static bool go_round(Walk *walk, struct user_regs_struct *lowest) {
  struct user_regs_struct first = walk->registers;
  *lowest = first;
  for (int steps = 0; steps < LONGEST_LOOP && step(walk); steps++) {
    if (compare(&walk->registers, &first) == 0) return true;
    if (compare(&walk->registers, lowest) < 0) *lowest = walk->registers;
  }
  return false;
}

static uint64_t hash_words(uint64_t hash, const void *bytes, size_t length) {
  for (size_t at = 0; at < length; at += sizeof hash) {
    uint64_t word = 0;
    memcpy(&word, (const char *)bytes + at, sizeof word);
    hash = (hash ^ word) * 0x9e3779b97f4a7c15;
    hash ^= hash >> 32;
  }
  return hash;
}

static uint64_t hash_region(uint64_t hash, const Thread *thread, int pagemap, const Region *region) {
  uint64_t entries[512];
  char page[PAGE_BYTES];
  for (Address from = region->from; from < region->to; from += COUNT(entries) * PAGE_BYTES) {
    size_t count = least(COUNT(entries), (region->to - from) / PAGE_BYTES);
    MUST(pread(pagemap, entries, count * sizeof *entries, from / PAGE_BYTES * sizeof *entries));
    for (size_t at = 0; at < count; at++) {
      if (entries[at] & PAGE_IS_PRESENT_OR_SWAPPED && peek(thread, from + at * PAGE_BYTES, page, sizeof page)) {
        hash = hash_words(hash, page, sizeof page);
      }
    }
  }
  return hash;
}

// Hashes everything besides the general registers in which a loop could keep a counter.
static uint64_t hash_state(const Thread *thread) {
  struct user_fpregs_struct vectors;
  MUST(ptrace(PTRACE_GETFPREGS, thread->id, 0, &vectors));
  uint64_t hash = hash_words(0, &vectors, sizeof vectors);
  FILE *maps = open_about(thread->id, "maps");
  FILE *pagemap = open_about(thread->id, "pagemap");
  for (Region region; next_region(maps, &region);) {
    if (region.is_writable) hash = hash_region(hash, thread, fileno(pagemap), &region);
  }
  fclose(pagemap);
  fclose(maps);
  return hash;
}

int park_if_spinning(Thread *thread) {
  Walk walk = {.thread = thread, .other_stop = NO_STOP};
  struct user_regs_struct lowest;
  look(&walk);
  bool is_in_call = (long)walk.registers.orig_rax >= 0;
  if (is_in_call || !step(&walk) || !go_round(&walk, &lowest)) return walk.other_stop;
  uint64_t before = hash_state(thread);
  if (!go_round(&walk, &lowest) || hash_state(thread) != before) return walk.other_stop;
  for (int steps = 0; compare(&walk.registers, &lowest) != 0; steps++) {
    if (steps == LONGEST_LOOP || !step(&walk)) return walk.other_stop;
  }
  stop_count++;
  park(thread, after(PARKED_NANOS), 0);
  return NO_STOP;
}
