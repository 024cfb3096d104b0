// A real signalfd would show the supervisor its own signals. So it is emulated, for the thread that asks.
#include "descriptors.h"

#include <sys/signalfd.h>

typedef struct {
  Emulated emulated;
  uint64_t signals;
} Inbox;

static unsigned inbox_events(Thread *thread, Emulated *emulated) {
  uint64_t signals = ((Inbox *)emulated)->signals;
  thread->call.awaited_signals |= signals;
  return signals_of(thread).pending & signals ? POLLIN : 0;
}

// Has the kernel dequeue one signal, using the reader's buffer for that call's arguments and result.
static long read_signal(Thread *thread, const Transfer *transfer) {
  Inbox *inbox = (Inbox *)transfer->descriptor.emulated;
  Address buffer = (Address)transfer->pieces[0].iov_base;
  siginfo_t taken;
  if (transfer->piece_count == 0 || transfer->pieces[0].iov_len < sizeof taken) return -EINVAL;
  if (!inbox_events(thread, &inbox->emulated)) return may_wait(transfer) ? await_change(thread) : -EAGAIN;
  if (!poke(thread, buffer, &inbox->signals, sizeof inbox->signals)) return -EFAULT;
  long result = MAKE(thread, rt_sigtimedwait, buffer, buffer, 0, sizeof inbox->signals);
  if (result < 0 || !peek(thread, buffer, &taken, sizeof taken)) return result;
  announce(&inbox->emulated, POLLIN);
  struct signalfd_siginfo told = {.ssi_signo = taken.si_signo, .ssi_code = taken.si_code, .ssi_pid = taken.si_pid};
  told.ssi_uid = taken.si_uid;
  if (taken.si_signo == SIGCHLD) told.ssi_status = taken.si_status;
  else told.ssi_int = (int32_t)(told.ssi_ptr = (uint64_t)taken.si_ptr);
  return give(thread, buffer, &told, sizeof told) ?: (long)sizeof told;
}

static const Behaviour INBOX = {
    .name = "signalfd", .events = inbox_events, .read = read_signal, .changes_silently = true};

HANDLER(signalfd4, int number, Address signals_at, size_t size, int flags) {
  uint64_t signals = 0;
  Inbox *inbox = NULL;
  if (size != sizeof signals || flags & ~(SFD_NONBLOCK | SFD_CLOEXEC)) return -EINVAL;
  if (!peek(thread, signals_at, &signals, sizeof signals)) return -EFAULT;
  long result = number;
  if (number == -1) {
    result = create_emulated(thread, flags, &INBOX, sizeof *inbox, (void **)&inbox);
  } else {
    Descriptor given = borrow(thread, number);
    inbox = emulated_as(&given, &INBOX);
    if (!inbox) result = wrong_kind(&given);
  }
  if (inbox) inbox->signals = signals;
  return result;
}
