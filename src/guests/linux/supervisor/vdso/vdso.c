// Takes the place of the kernel's vDSO in each process. It is a shared library of its own, without a C library.
#include "../base/clock-page.h"

#include <asm/unistd.h>

#define SECOND 1000000000L

static long reading(int clock) {
  volatile ClockPage *page = (volatile ClockPage *)(VDSO_ADDRESS + CLOCK_PAGE_OFFSET);
  if (--page->readings_left < 0) call_kernel(__NR_sched_yield, 0, 0);
  return read_clock(page, clock);
}

int EXPORTED(clock_gettime)(int clock, long time[2]) {
  if (!is_machine_clock(clock)) return (int)call_kernel(__NR_clock_gettime, clock, time);
  long nanos = reading(clock);
  time[0] = nanos / SECOND;
  time[1] = nanos % SECOND;
  return 0;
}

int EXPORTED(gettimeofday)(long time[2], int zone[2]) {
  long nanos = reading(0);
  if (zone) zone[0] = zone[1] = 0;
  if (!time) return 0;
  time[0] = nanos / SECOND;
  time[1] = nanos % SECOND / 1000;
  return 0;
}

long EXPORTED(time)(long *to) {
  long seconds = reading(0) / SECOND;
  if (to) *to = seconds;
  return seconds;
}

int EXPORTED(getcpu)(unsigned *cpu, unsigned *node) {
  if (cpu) *cpu = 0;
  if (node) *node = 0;
  return 0;
}
