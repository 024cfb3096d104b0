// Futexes. Waiters are woken in the order in which they came.
#include "processes.h"

#include <linux/futex.h>

static uint64_t arrivals;

static Thread *first_waiter(const Process *process, Address address, uint32_t bits) {
  Thread *first = NULL;
  for (size_t at = 0; at < thread_count; at++) {
    Thread *thread = threads[at];
    if (thread->state != AWAITS_FUTEX || thread->process != process) continue;
    if (thread->call.futex.address != address || !(thread->call.futex.bits & bits)) continue;
    if (!first || thread->call.futex.order < first->call.futex.order) first = thread;
  }
  return first;
}

// Another process may have the word at another address, but at the same place in its page. All waiters at that offset
// are woken, which is safe because each must tolerate spurious wake-ups.
static long wake_other_processes(const Process *process, Address address) {
  long count = 0;
  for (size_t at = 0; at < thread_count; at++) {
    Thread *thread = threads[at];
    if (thread->state != AWAITS_FUTEX || thread->process == process || !thread->call.futex.is_shared) continue;
    if (thread->call.futex.address % PAGE_BYTES != address % PAGE_BYTES) continue;
    answer(thread, 0);
    count++;
  }
  return count;
}

long wake_futex(const Thread *waker, Address address, bool is_shared, long most, uint32_t bits) {
  long count = 0;
  for (; count < most; count++) {
    Thread *waiter = first_waiter(waker->process, address, bits);
    if (!waiter) break;
    answer(waiter, 0);
  }
  return least(most, count + (is_shared ? wake_other_processes(waker->process, address) : 0));
}

static long expect(const Thread *thread, Address address, uint32_t expected) {
  uint32_t value = 0;
  if (!peek(thread, address, &value, sizeof value)) return -EFAULT;
  return value == expected ? 0 : -EAGAIN;
}

// The kernel has marked the mutex, but it does not know its waiters.
void wake_bereaved(void) {
  for (size_t at = 0; at < thread_count; at++) {
    Thread *thread = threads[at];
    uint32_t value = 0;
    if (thread->state != AWAITS_FUTEX || !(thread->call.futex.expected & FUTEX_WAITERS)) continue;
    if (peek(thread, thread->call.futex.address, &value, sizeof value) && value & FUTEX_OWNER_DIED) answer(thread, 0);
  }
}

static long wait_for_word(Thread *thread, Address word, int operation, uint32_t expected, Address time_at,
                          uint32_t bits) {
  Nanos time = peek_duration(thread, time_at, 1);
  long error = time < 0 ? time : bits == 0 ? -EINVAL : expect(thread, word, expected);
  if (error) return error;
  thread->call.futex.address = word;
  thread->call.futex.bits = bits;
  thread->call.futex.expected = expected;
  thread->call.futex.order = arrivals++;
  thread->call.futex.is_shared = !(operation & FUTEX_PRIVATE_FLAG);
  note_futex_wait(thread, operation, expected);
  bool is_absolute = (operation & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET;
  Deadline deadline = wake_time(time, is_absolute, operation & FUTEX_CLOCK_REALTIME);
  return wait_in(thread, AWAITS_FUTEX, deadline, -ETIMEDOUT, time_at ? -EINTR : -ERESTARTSYS);
}

static long requeue(const Thread *thread, Address from, Address to, bool is_shared, int most_woken, int most_moved) {
  long count = wake_futex(thread, from, is_shared, most_woken, FUTEX_BITSET_MATCH_ANY);
  for (int moved = 0; moved < most_moved && to != from; moved++, count++) {
    Thread *waiter = first_waiter(thread->process, from, FUTEX_BITSET_MATCH_ANY);
    if (!waiter) break;
    waiter->call.futex.address = to;
    waiter->call.futex.order = arrivals++;
  }
  return count;
}

// The operation decides what the last arguments mean.
HANDLER(futex, Address word, int operation, int value, uint64_t time_or_count, Address other_word,
        uint32_t last_value) {
  bool is_shared = !(operation & FUTEX_PRIVATE_FLAG);
  if (word % sizeof(uint32_t) != 0) return -EINVAL;
  switch (operation & FUTEX_CMD_MASK) {
    case FUTEX_WAIT:
      return wait_for_word(thread, word, operation, value, time_or_count, FUTEX_BITSET_MATCH_ANY);
    case FUTEX_WAIT_BITSET:
      return wait_for_word(thread, word, operation, value, time_or_count, last_value);
    case FUTEX_WAKE:
      return wake_futex(thread, word, is_shared, greatest(1, value), FUTEX_BITSET_MATCH_ANY);
    case FUTEX_WAKE_BITSET:
      return last_value == 0 ? -EINVAL : wake_futex(thread, word, is_shared, greatest(1, value), last_value);
    case FUTEX_REQUEUE:
      return requeue(thread, word, other_word, is_shared, value, (int)time_or_count);
    case FUTEX_CMP_REQUEUE:
      return expect(thread, word, last_value)
                 ?: requeue(thread, word, other_word, is_shared, value, (int)time_or_count);
    case FUTEX_UNLOCK_PI:
      // glibc uses this operation to test whether the kernel supports priority inheritance.
      return refuse(ENOSYS, "futexes with priority inheritance");
    default:
      unsupported(TRY_OTHER_BACKEND, "used the operation %d of futex, which the simulator lacks",
                  operation & FUTEX_CMD_MASK);
  }
}
