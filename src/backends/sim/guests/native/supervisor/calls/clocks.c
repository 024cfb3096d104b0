// Reading the clocks without the vDSO, and sleeping.
#include "calls.h"

#include <time.h>

#define SLACK_NANOS (50 * MICROSECOND)
#define MOST_SECONDS (NEVER / SECOND - 1)

Nanos peek_duration(const Thread *thread, Address at, Nanos unit) {
  int64_t parts[2];
  if (!at) return NEVER;
  if (!peek(thread, at, parts, sizeof parts)) return -EFAULT;
  // Linux accepts a timeval with too many microseconds.
  if (parts[0] < 0 || parts[1] < 0 || parts[1] >= SECOND) return -EINVAL;
  return parts[0] > MOST_SECONDS ? NEVER : later(parts[0] * SECOND, parts[1] * unit);
}

long give_duration(const Thread *thread, Address to, Nanos duration, Nanos unit) {
  int64_t parts[2] = {duration / SECOND, duration % SECOND / unit};
  return give(thread, to, parts, sizeof parts);
}

Deadline wake_time(Nanos time, bool is_absolute, bool is_wall) {
  Nanos with_slack = later(time, SLACK_NANOS);
  return is_absolute ? (Deadline){with_slack, is_wall} : after(with_slack);
}

long on_clock_gettime(Thread *thread, const uint64_t *args) {
  return give_duration(thread, args[1], read_clock(clock_page, (int)args[0]), 1);
}

long on_clock_getres(Thread *thread, const uint64_t *args) {
  return args[1] ? give_duration(thread, args[1], 1, 1) : 0;
}

long on_gettimeofday(Thread *thread, const uint64_t *args) {
  if (args[1]) poke(thread, args[1], (int[2]){0}, sizeof(int[2]));
  return args[0] ? give_duration(thread, args[0], wall_now(), MICROSECOND) : 0;
}

long on_time(Thread *thread, const uint64_t *args) {
  long seconds = wall_now() / SECOND;
  return args[0] && !poke(thread, args[0], &seconds, sizeof seconds) ? -EFAULT : seconds;
}

long on_sleep(Thread *thread, const uint64_t *args) {
  bool names_clock = thread->call.number == SYS_clock_nanosleep;
  bool is_absolute = names_clock && args[1] & TIMER_ABSTIME;
  const uint64_t *times = names_clock ? args + 2 : args;
  Nanos time = times[0] ? peek_duration(thread, times[0], 1) : -EFAULT;
  if (time < 0) return time;
  if (!is_absolute) thread->call.remainder = times[1];
  return wait_in(thread, SLEEPS, wake_time(time, is_absolute, is_wall_clock((int)args[0])), 0, -EINTR);
}

long on_yield(Thread *thread, const uint64_t *args) {
  (void)args;
  return yield(thread, 0);
}
