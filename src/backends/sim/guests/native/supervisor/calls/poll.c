// epoll_wait, poll and select. The supervisor asks the kernel through copies of the descriptors, and never waits there.
#include "calls.h"

#include <poll.h>
#include <sys/epoll.h>

#define MOST_DESCRIPTORS 4096
#define BITS 64
// Up to this many empty non-blocking polls between two waits are normal.
#define FREE_LOOKS 1000

static Nanos from_milliseconds(uint64_t timeout) {
  return (int)timeout < 0 ? NEVER : (int)timeout * MILLISECOND;
}

static long await_events(Thread *thread, Nanos timeout, Address mask) {
  if (timeout == 0) return thread->calls_awake > FREE_LOOKS ? yield(thread, 0) : 0;
  wait_with_mask(thread, mask);
  return wait_in(thread, AWAITS_CHANGE, wake_time(timeout, false, false), 0, -EINTR);
}

long on_epoll_wait(Thread *thread, const uint64_t *args) {
  struct epoll_event events[256];
  if ((int)args[2] <= 0) return -EINVAL;
  ring_signalfds(thread);
  int copy = copy_descriptor(thread, (int)args[0]);
  if (copy < 0) return -EBADF;
  int count = epoll_wait(copy, events, (int)least((int)args[2], COUNT(events)), 0);
  int error = errno;
  close(copy);
  if (count < 0) return -error;
  if (count > 0) return poke(thread, args[1], events, count * sizeof *events) ? count : -EFAULT;
  return await_events(thread, from_milliseconds(args[3]), thread->call.number == SYS_epoll_pwait ? args[4] : 0);
}

static short events_of(const Thread *thread, int number, short wanted) {
  struct pollfd copy = {.fd = copy_descriptor(thread, number), .events = wanted};
  if (copy.fd < 0) return POLLNVAL;
  while (poll(&copy, 1, 0) < 0 && errno == EINTR) continue;
  close(copy.fd);
  return copy.revents;
}

// ppoll, select and pselect6 write back the time that is left.
static void report_remainder(const Thread *thread, Address to, Nanos unit) {
  Nanos left = due(thread->call.deadline) - now();
  if (to && thread->call.is_repeat) give_duration(thread, to, left > 0 ? left : 0, unit);
}

long on_poll(Thread *thread, const uint64_t *args) {
  static struct pollfd wanted[MOST_DESCRIPTORS];
  bool is_plain = thread->call.number == SYS_poll;
  size_t count = (unsigned)args[1];
  Nanos timeout = is_plain ? from_milliseconds(args[2]) : peek_duration(thread, args[2], 1);
  if (timeout < 0) return timeout;
  if (count > COUNT(wanted)) return -EINVAL;
  if (!peek(thread, args[0], wanted, count * sizeof *wanted)) return -EFAULT;
  ring_signalfds(thread);
  long ready = 0;
  for (size_t at = 0; at < count; at++) {
    wanted[at].revents = 0;
    if (wanted[at].fd >= 0) wanted[at].revents = events_of(thread, wanted[at].fd, wanted[at].events);
    ready += wanted[at].revents != 0;
  }
  if (!poke(thread, args[0], wanted, count * sizeof *wanted)) return -EFAULT;
  if (ready == 0) ready = await_events(thread, timeout, is_plain ? 0 : args[3]);
  if (ready != WAIT && !is_plain) report_remainder(thread, args[2], 1);
  return ready;
}

// For reading, writing and exceptions.
typedef uint64_t Sets[3][MOST_DESCRIPTORS / BITS];

// Leaves only the ready descriptors in the sets, and counts them.
static long keep_ready(const Thread *thread, Sets sets, int count) {
  static const short EVENTS[3] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  long ready = 0;
  for (int set = 0; set < 3; set++) {
    for (int number = 0; number < count; number++) {
      uint64_t *word = &sets[set][number / BITS];
      uint64_t bit = 1ULL << number % BITS;
      if (!(*word & bit)) continue;
      short events = events_of(thread, number, EVENTS[set]);
      if (events & POLLNVAL) return -EBADF;
      if (events & EVENTS[set]) ready++;
      else *word &= ~bit;
    }
  }
  return ready;
}

long on_select(Thread *thread, const uint64_t *args) {
  Sets sets = {0};
  Address mask = 0;
  Nanos unit = thread->call.number == SYS_select ? MICROSECOND : 1;
  Nanos timeout = peek_duration(thread, args[4], unit);
  int count = (int)least((int)args[0], MOST_DESCRIPTORS);
  if (count < 0) return -EINVAL;
  if (timeout < 0) return timeout;
  if (unit == 1 && args[5] && !peek(thread, args[5], &mask, sizeof mask)) return -EFAULT;
  size_t bytes = (count + BITS - 1) / BITS * sizeof(uint64_t);
  for (int set = 0; set < 3; set++) {
    if (args[1 + set] && !peek(thread, args[1 + set], sets[set], bytes)) return -EFAULT;
  }
  ring_signalfds(thread);
  long ready = keep_ready(thread, sets, count);
  if (ready == 0) ready = await_events(thread, timeout, mask);
  if (thread->state == AWAITS_CHANGE || (ready < 0 && ready != WAIT)) return ready;
  for (int set = 0; set < 3; set++) {
    if (args[1 + set]) poke(thread, args[1 + set], sets[set], bytes);
  }
  report_remainder(thread, args[4], unit);
  return ready;
}
