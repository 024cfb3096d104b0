// The older calls, most of which only x64 has. Most become their newer form, which means the same. The thread's
// registers stay as they are, so the kernel makes the older call.
#include "calls.h"

#include <sched.h>
#include <sys/time.h>
#include <utime.h>

#define HERE ((uint64_t)AT_FDCWD)

static void become(Call *call, long number, const uint64_t args[6]) {
  call->number = number;
  memcpy(call->args, args, sizeof call->args);
}

#define RENAME(older, newer, ...)                                                                                      \
  case SYS_##older:                                                                                                    \
    return become(call, SYS_##newer, (uint64_t[6]){__VA_ARGS__})

void modernize(Call *call) {
  const uint64_t first = call->args[0], second = call->args[1], third = call->args[2], fourth = call->args[3];
  switch (call->number) {
    OLDER_CALLS(RENAME);
    RENAME(renameat, renameat2, first, second, third, fourth);
    RENAME(accept, accept4, first, second, third);
    default:
      return;
  }
}

// These have times in other units than their newer forms.

HANDLER(poll, Address wanted, unsigned count, int timeout_ms) {
  return poll_descriptors(thread, wanted, count, from_milliseconds(timeout_ms), 0);
}

HANDLER(select, int count, Address reading, Address writing, Address exceptions, Address timeout) {
  return select_descriptors(thread, count, (Address[]){reading, writing, exceptions}, timeout, MICROSECOND, 0);
}

HANDLER(time, Address to) {
  long seconds = wall_now() / SECOND;
  return to && !poke(thread, to, &seconds, sizeof seconds) ? -EFAULT : seconds;
}

HANDLER(alarm, unsigned seconds) {
  Nanos left = set_alarm(thread, seconds * SECOND);
  return left > 0 && left < SECOND ? 1 : (left + SECOND / 2) / SECOND;
}

HANDLER(futimesat, int folder, Address path, Address times_at) {
  struct timeval given[2];
  struct timespec times[2] = {{.tv_nsec = UTIME_NOW}, {.tv_nsec = UTIME_NOW}};
  if (times_at && !peek(thread, times_at, given, sizeof given)) return -EFAULT;
  for (int at = 0; times_at && at < 2; at++) {
    times[at] = (struct timespec){given[at].tv_sec, given[at].tv_usec % SECOND * MICROSECOND};
  }
  return set_times(thread, folder, path, times, 0);
}

HANDLER(utime, Address path, Address times_at) {
  struct utimbuf given = {0};
  if (times_at && !peek(thread, times_at, &given, sizeof given)) return -EFAULT;
  long part = times_at ? 0 : UTIME_NOW;
  return set_times(thread, AT_FDCWD, path, (struct timespec[]){{given.actime, part}, {given.modtime, part}}, 0);
}
