// Futexes. Waiters are woken in the order in which they came.
#include "calls.h"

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

static long wait_for_word(Thread *thread, const uint64_t *args, bool has_bits) {
  Nanos time = peek_duration(thread, args[3], 1);
  long error = time < 0 ? time : expect(thread, args[0], args[2]);
  if (error) return error;
  thread->call.futex.address = args[0];
  thread->call.futex.bits = has_bits ? args[5] : FUTEX_BITSET_MATCH_ANY;
  thread->call.futex.order = arrivals++;
  thread->call.futex.is_shared = !(args[1] & FUTEX_PRIVATE_FLAG);
  Deadline deadline = wake_time(time, has_bits, args[1] & FUTEX_CLOCK_REALTIME);
  return wait_in(thread, AWAITS_FUTEX, deadline, -ETIMEDOUT, args[3] ? -EINTR : -ERESTARTSYS);
}

static long requeue(const Thread *thread, const uint64_t *args, bool is_shared) {
  long count = wake_futex(thread, args[0], is_shared, (int)args[2], FUTEX_BITSET_MATCH_ANY);
  for (int moved = 0; moved < (int)args[3] && args[4] != args[0]; moved++, count++) {
    Thread *waiter = first_waiter(thread->process, args[0], FUTEX_BITSET_MATCH_ANY);
    if (!waiter) break;
    waiter->call.futex.address = args[4];
    waiter->call.futex.order = arrivals++;
  }
  return count;
}

long on_futex(Thread *thread, const uint64_t *args) {
  int operation = (int)args[1] & FUTEX_CMD_MASK;
  bool is_shared = !(args[1] & FUTEX_PRIVATE_FLAG);
  long most = (int)args[2] > 0 ? (int)args[2] : 1;
  if (args[0] % sizeof(uint32_t) != 0) return -EINVAL;
  switch (operation) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET:
      return wait_for_word(thread, args, operation == FUTEX_WAIT_BITSET);
    case FUTEX_WAKE:
      return wake_futex(thread, args[0], is_shared, most, FUTEX_BITSET_MATCH_ANY);
    case FUTEX_WAKE_BITSET:
      return wake_futex(thread, args[0], is_shared, most, args[5]);
    case FUTEX_REQUEUE:
      return requeue(thread, args, is_shared);
    case FUTEX_CMP_REQUEUE: {
      long error = expect(thread, args[0], args[5]);
      return error ? error : requeue(thread, args, is_shared);
    }
    case FUTEX_UNLOCK_PI:
      // glibc uses this operation to test whether the kernel supports priority inheritance.
      return -ENOSYS;
    default:
      unsupported("Try --backend process or docker.", "used the operation %d of futex, which the simulator lacks",
                  operation);
  }
}
