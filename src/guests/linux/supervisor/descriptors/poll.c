// poll and select. The supervisor asks the kernel through copies of the descriptors, and never waits there.
#include "descriptors.h"

#define BITS 64

Nanos from_milliseconds(int timeout) {
  return timeout < 0 ? NEVER : timeout * MILLISECOND;
}

long await_events(Thread *thread, Nanos timeout, Address mask) {
  if (timeout == 0) return thread->calls_awake > FREE_LOOKS ? yield(thread, 0) : 0;
  wait_with_mask(thread, mask);
  return wait_in(thread, AWAITS_CHANGE, wake_time(timeout, false, false), 0, -EINTR);
}

static unsigned events_of(Thread *thread, int number, unsigned wanted) {
  Descriptor descriptor = borrow(thread, number);
  Emulated *emulated = descriptor.emulated;
  unsigned events = descriptor.kind == INVALID ? POLLNVAL
                    : descriptor.kind == LOG   ? (POLLOUT | POLLWRNORM) & wanted
                    : emulated ? emulated->behaviour->events(thread, emulated) & (wanted | POLLERR | POLLHUP)
                               : real_events(descriptor.copy, wanted);
  return_borrowed();
  return events;
}

// ppoll, select and pselect6 write back the time that is left.
static void report_remainder(Thread *thread, Address to, Nanos unit, long result) {
  if (!to || !thread->call.is_repeat) return;
  if (result != WAIT) give_duration(thread, to, greatest(0, due(thread->call.deadline) - now()), unit);
  else thread->call.remainder = (Remainder){to, unit};
}

long poll_descriptors(Thread *thread, Address wanted_at, unsigned count, Nanos timeout, Address mask) {
  static struct pollfd wanted[MOST_DESCRIPTORS];
  if (count > COUNT(wanted)) return -EINVAL;
  if (!peek(thread, wanted_at, wanted, count * sizeof *wanted)) return -EFAULT;
  long ready = 0;
  bool differs = false;
  for (struct pollfd *one = wanted; one < wanted + count; one++) {
    short events = (short)(one->fd < 0 ? 0 : events_of(thread, one->fd, (unsigned short)one->events));
    differs |= events != one->revents;
    one->revents = events;
    ready += events != 0;
  }
  if (differs && !poke(thread, wanted_at, wanted, count * sizeof *wanted)) return -EFAULT;
  return ready ?: await_events(thread, timeout, mask);
}

HANDLER(ppoll, Address wanted, unsigned count, Address timeout_at, Address mask) {
  Nanos timeout = peek_duration(thread, timeout_at, 1);
  if (timeout < 0) return timeout;
  long result = poll_descriptors(thread, wanted, count, timeout, mask);
  report_remainder(thread, timeout_at, 1, result);
  return result;
}

// For reading, writing and exceptions.
typedef uint64_t Sets[3][MOST_DESCRIPTORS / BITS];

// Leaves only the ready descriptors in the sets, and counts them.
static long keep_ready(Thread *thread, Sets sets, int count) {
  static const unsigned EVENTS[3] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  long ready = 0;
  for (int set = 0; set < 3; set++) {
    for (int number = 0; number < count; number++) {
      uint64_t *word = &sets[set][number / BITS];
      uint64_t bit = 1ULL << number % BITS;
      if (!(*word & bit)) continue;
      unsigned events = events_of(thread, number, EVENTS[set]);
      if (events & POLLNVAL) return -EBADF;
      if (events & EVENTS[set]) ready++;
      else *word &= ~bit;
    }
  }
  return ready;
}

long select_descriptors(Thread *thread, int count, const Address sets_at[3], Address timeout_at, Nanos unit,
                        Address mask) {
  Sets sets = {0};
  Nanos timeout = peek_duration(thread, timeout_at, unit);
  if (timeout < 0) return timeout;
  if (count < 0) return -EINVAL;
  count = (int)least(count, MOST_DESCRIPTORS);
  size_t bytes = (count + BITS - 1) / BITS * sizeof(uint64_t);
  for (int set = 0; set < 3; set++) {
    if (sets_at[set] && !peek(thread, sets_at[set], sets[set], bytes)) return -EFAULT;
  }
  long result = keep_ready(thread, sets, count) ?: await_events(thread, timeout, mask);
  report_remainder(thread, timeout_at, unit, result);
  if (thread->state == AWAITS_CHANGE || (result < 0 && result != WAIT)) return result;
  for (int set = 0; set < 3; set++) {
    if (sets_at[set]) poke(thread, sets_at[set], sets[set], bytes);
  }
  return result;
}

HANDLER(pselect6, int count, Address reading, Address writing, Address exceptions, Address timeout, Address mask_at) {
  Address mask = 0;
  if (mask_at && !peek(thread, mask_at, &mask, sizeof mask)) return -EFAULT;
  return select_descriptors(thread, count, (Address[]){reading, writing, exceptions}, timeout, 1, mask);
}
