// The kernel queues and delivers signals. The supervisor only ends the wait of a thread that has one to take.
#include "tracing.h"

#define IGNORED_BY_DEFAULT                                                                                             \
  (BIT_OF_SIGNAL(SIGCHLD) | BIT_OF_SIGNAL(SIGURG) | BIT_OF_SIGNAL(SIGWINCH) | BIT_OF_SIGNAL(SIGCONT))
#define STOPPING (BIT_OF_SIGNAL(SIGSTOP) | BIT_OF_SIGNAL(SIGTSTP) | BIT_OF_SIGNAL(SIGTTIN) | BIT_OF_SIGNAL(SIGTTOU))

Signals signals_of(const Thread *thread) {
  Signals signals = {0};
  char line[256];
  FILE *status = open_about(thread->id, "status");
  while (fgets(line, sizeof line, status)) {
    const size_t label = strlen("SigPnd:");
    if (line[0] != 'S') continue;
    uint64_t bits = strtoull(line + label, NULL, 16);
    if (!strncmp(line, "SigPnd:", label) || !strncmp(line, "ShdPnd:", label)) signals.pending |= bits;
    else if (!strncmp(line, "SigBlk:", label)) signals.blocked = bits;
    else if (!strncmp(line, "SigIgn:", label)) signals.ignored = bits;
    else if (!strncmp(line, "SigCgt:", label)) signals.caught = bits;
  }
  fclose(status);
  return signals;
}

bool is_fatal(const Thread *thread, int signal) {
  Signals signals = signals_of(thread);
  return !((signals.caught | signals.ignored | IGNORED_BY_DEFAULT | STOPPING) & BIT_OF_SIGNAL(signal));
}

void announce_signal(const Process *process) {
  for (size_t at = 0; at < thread_count; at++) threads[at]->has_mail |= !process || threads[at]->process == process;
}

static bool must_look(const Thread *thread) {
  return thread->has_mail &&
         (thread->state == SLEEPS || thread->state == AWAITS_FUTEX || thread->state == AWAITS_CHANGE);
}

bool has_unseen_signals(void) {
  for (size_t at = 0; at < thread_count; at++) {
    if (must_look(threads[at])) return true;
  }
  return false;
}

void wait_with_mask(Thread *thread, Address mask) {
  thread->call.mask = mask;
  if (mask && !thread->call.is_repeat) thread->has_mail = true;
}

bool interrupt_if_signalled(Thread *thread) {
  Call *call = &thread->call;
  if (!must_look(thread)) return false;
  thread->has_mail = false;
  Signals signals = signals_of(thread);
  if (signals.pending & call->awaited_signals) {
    thread->state = RUNNABLE;
    return true;
  }
  if (call->mask) peek(thread, call->mask, &signals.blocked, sizeof signals.blocked);
  if (!(signals.pending & ~signals.blocked & ~signals.ignored & (signals.caught | ~IGNORED_BY_DEFAULT))) return false;
  Nanos left = greatest(0, due(call->deadline) - now());
  if (call->remainder.at) give_duration(thread, call->remainder.at, left, call->remainder.unit);
  long result = (long)(call->messages ?: call->progress) ?: call->if_interrupted;
  // Only the kernel can run a handler under another mask, and then restore the old one.
  if (call->mask) result = MAKE(thread, rt_sigsuspend, call->mask, sizeof(uint64_t));
  if (thread->state == GONE) return false;
  answer(thread, result);
  return true;
}

void raise_in(const Thread *thread, int signal) {
  syscall(SYS_tgkill, thread->process->id, thread->id, signal);
}
