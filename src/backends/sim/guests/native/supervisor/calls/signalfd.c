// A real signalfd would show the supervisor its own signals. So it is a doorbell, which rings when a thread that has
// one of its signals pending polls descriptors.
#include "calls.h"

#include <sys/signalfd.h>

typedef struct {
  int64_t bell;
  pid_t process;
  // The program's descriptor.
  int number;
} Inbox;

static Inbox *inboxes;
static size_t count, capacity;

static void show(Doorbell *bell, int programs_end, bool has_signal) {
  if (has_signal && !bell->is_rung) set_readiness(bell, READABLE);
  if (has_signal) return;
  bell->readiness = 0;
  lower_readiness(bell, programs_end);
}

long on_signalfd(Thread *thread, const uint64_t *args) {
  uint64_t mask = 0;
  int flags = thread->call.number == SYS_signalfd4 ? (int)args[3] : 0;
  if (args[2] != sizeof mask || flags & ~(SFD_NONBLOCK | SFD_CLOEXEC)) return -EINVAL;
  if (!peek(thread, args[1], &mask, sizeof mask)) return -EFAULT;
  long number = (int)args[0];
  Doorbell *bell = NULL;
  if (number == -1) {
    number = create_doorbell(thread, flags, &bell);
    if (!bell) return number;
    bell->is_for_signals = true;
    show(bell, borrow(thread, number).copy, false);
    inboxes = grow(inboxes, &capacity, count + 1, sizeof *inboxes);
    inboxes[count++] = (Inbox){bell->number, thread->process->id, (int)number};
  } else {
    Descriptor given = borrow(thread, number);
    if (given.kind != SIGNALS) return given.kind == INVALID ? -EBADF : -EINVAL;
    bell = given.bell;
  }
  bell->signals = mask;
  return number;
}

void drop_signalfd(const Doorbell *bell) {
  size_t kept = 0;
  for (size_t at = 0; at < count; at++) {
    if (inboxes[at].bell != bell->number) inboxes[kept++] = inboxes[at];
  }
  count = kept;
}

void ring_signalfds(Thread *thread) {
  for (size_t at = 0; at < count; at++) {
    if (inboxes[at].process != thread->process->id) continue;
    Doorbell *bell = doorbell_numbered(inboxes[at].bell);
    Descriptor own = borrow(thread, inboxes[at].number);
    thread->call.awaited_signals |= bell->signals;
    if (own.bell == bell) show(bell, own.copy, pending_signals(thread) & bell->signals);
    return_borrowed();
  }
}

// Has the kernel dequeue the signal, using the reader's buffer for that call's arguments and result.
long read_signal(Thread *thread, const Transfer *transfer) {
  const Descriptor *descriptor = &transfer->descriptor;
  uint64_t signals = descriptor->bell->signals;
  Address buffer = (Address)transfer->pieces[0].iov_base;
  siginfo_t taken;
  if (transfer->piece_count == 0 || transfer->pieces[0].iov_len < sizeof taken) return -EINVAL;
  thread->call.awaited_signals = signals;
  if (!(pending_signals(thread) & signals)) return may_wait(transfer) ? await_change(thread) : -EAGAIN;
  if (!poke(thread, buffer, &signals, sizeof signals)) return -EFAULT;
  long result = make_other_call(thread, SYS_rt_sigtimedwait, (uint64_t[6]){buffer, buffer, 0, sizeof signals});
  if (result < 0 || !peek(thread, buffer, &taken, sizeof taken)) return result;
  show(descriptor->bell, descriptor->copy, pending_signals(thread) & signals);
  struct signalfd_siginfo told = {.ssi_signo = taken.si_signo, .ssi_code = taken.si_code, .ssi_pid = taken.si_pid};
  told.ssi_uid = taken.si_uid;
  if (taken.si_signo == SIGCHLD) told.ssi_status = taken.si_status;
  else told.ssi_int = (int32_t)(told.ssi_ptr = (uint64_t)taken.si_ptr);
  return give(thread, buffer, &told, sizeof told) ?: (long)sizeof told;
}
