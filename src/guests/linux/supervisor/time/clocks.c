// Reading the clocks without the vDSO, and sleeping. CPU time is the virtual time for which a thread has run.
#include "clocks.h"

#include <sys/timex.h>

// The number of a clock of CPU time is the inverted id, followed by these bits (linux/posix-timers.h).
#define KIND_BITS 3
#define OF_THREAD 4
#define OF_SCHEDULER 2

// A shorter sleep is a way to yield. A longer one, near the kernel's own slack, may be meant as a time.
#define SHORTEST_NAP_NANOS (15 * MICROSECOND)
#define LONGEST_NAP_NANOS (25 * MICROSECOND)

int absolute_clock(const Thread *thread, int clock) {
  int kind = clock == CLOCK_THREAD_CPUTIME_ID ? OF_THREAD : clock < 0 ? clock & OF_THREAD : 0;
  bool is_own = clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID || ~(clock >> KIND_BITS) == 0;
  unsigned id = kind == OF_THREAD ? thread->id : thread->process->id;
  return is_own ? (int)(~id << KIND_BITS) | kind | OF_SCHEDULER : clock;
}

Nanos cpu_time(int clock) {
  const Thread *thread = clock < 0 ? thread_with(~(clock >> KIND_BITS)) : NULL;
  return !thread ? -EINVAL : clock & OF_THREAD ? thread->cpu : thread->process->cpu;
}

static bool is_clock(const Thread *thread, int clock) {
  return is_machine_clock(clock) || cpu_time(absolute_clock(thread, clock)) >= 0;
}

HANDLER(clock_gettime, int clock, Address to) {
  if (!is_clock(thread, clock)) return -EINVAL;
  Nanos time = is_machine_clock(clock) ? read_clock(clock_page, clock) : cpu_time(absolute_clock(thread, clock));
  return give_duration(thread, to, time, 1);
}

HANDLER(clock_getres, int clock, Address to) {
  return !is_clock(thread, clock) ? -EINVAL : to ? give_duration(thread, to, 1, 1) : 0;
}

HANDLER(gettimeofday, Address time, Address zone) {
  if (zone) poke(thread, zone, (int[2]){0}, sizeof(int[2]));
  return time ? give_duration(thread, time, wall_now(), MICROSECOND) : 0;
}

// The clock believes that it is synchronised, also while a fault has moved it.
static long describe_clock(Thread *thread, Address at) {
  struct timex state;
  if (!peek(thread, at, &state, sizeof state)) return -EFAULT;
  if (state.modes != 0 && state.modes != ADJ_OFFSET_SS_READ) return -EPERM;
  memset(&state, 0, sizeof state);
  state.status = STA_PLL;
  state.maxerror = state.esterror = 1000;
  state.precision = 1;
  state.tick = 10000;
  state.time = (struct timeval){wall_now() / SECOND, wall_now() % SECOND / MICROSECOND};
  return give(thread, at, &state, sizeof state) ?: TIME_OK;
}

HANDLER(adjtimex, Address state) {
  return describe_clock(thread, state);
}

HANDLER(clock_adjtime, int clock, Address state) {
  return clock == CLOCK_REALTIME ? describe_clock(thread, state) : is_clock(thread, clock) ? -EOPNOTSUPP : -EINVAL;
}

static long sleep_on(Thread *thread, int clock, bool is_absolute, Address time_at, Address remainder) {
  Nanos time = time_at ? peek_duration(thread, time_at, 1) : -EFAULT;
  if (time < 0) return time;
  if (!is_absolute) thread->call.remainder = (Remainder){remainder, 1};
  thread->call.is_nap = !is_absolute && time >= SHORTEST_NAP_NANOS && time <= LONGEST_NAP_NANOS;
  Deadline deadline = thread->call.is_nap ? nap_time(time) : wake_time(time, is_absolute, is_wall_clock(clock));
  return wait_in(thread, SLEEPS, deadline, 0, -EINTR);
}

HANDLER(nanosleep, Address duration, Address remainder) {
  return sleep_on(thread, CLOCK_MONOTONIC, false, duration, remainder);
}

HANDLER(clock_nanosleep, int clock, int flags, Address time, Address remainder) {
  if (!is_clock(thread, clock)) return -EINVAL;
  if (!is_machine_clock(clock)) return refuse(EOPNOTSUPP, "sleeping on a clock of CPU time");
  return sleep_on(thread, clock, flags & TIMER_ABSTIME, time, remainder);
}

HANDLER(sched_yield) {
  return yield(thread, 0);
}
