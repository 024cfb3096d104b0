// The kernel queues and delivers signals. The supervisor only ends the wait of a thread that has one to take.
#include "calls.h"

#define BIT_OF(signal) (1ULL << ((signal)-1))
#define IGNORED_BY_DEFAULT (BIT_OF(SIGCHLD) | BIT_OF(SIGURG) | BIT_OF(SIGWINCH) | BIT_OF(SIGCONT))

typedef struct {
  uint64_t pending, blocked, ignored, caught;
} Signals;

static Signals signals_of(const Thread *thread) {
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

uint64_t pending_signals(const Thread *thread) {
  return signals_of(thread).pending;
}

bool catches(const Thread *thread, int signal) {
  return signals_of(thread).caught & BIT_OF(signal);
}

void announce_signal(Process *process) {
  for (size_t at = 0; at < thread_count; at++) threads[at]->has_mail |= threads[at]->process == process;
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
  if (call->remainder) give_duration(thread, call->remainder, due(call->deadline) - now(), 1);
  long result = call->progress > 0 ? (long)call->progress : call->if_interrupted;
  // Only the kernel can run a handler under another mask, and then restore the old one.
  if (call->mask) result = make_other_call(thread, SYS_rt_sigsuspend, (uint64_t[6]){call->mask, sizeof(uint64_t)});
  if (thread->state == GONE) return false;
  answer(thread, result);
  return true;
}

long on_kill(Thread *thread, const uint64_t *args) {
  long number = thread->call.number;
  bool names_both = number == SYS_tgkill || number == SYS_rt_tgsigqueueinfo;
  pid_t id = (pid_t)args[names_both ? 1 : 0];
  int signal = (int)args[names_both ? 2 : 1];
  Thread *target = id > 0 ? thread_with(id) : NULL;
  // The program must not signal the supervisor.
  if (id == 1) return -EPERM;
  if (signal == 0) return PASS;
  if (target && signal != SIGKILL && (names_both || number == SYS_tkill)) {
    target->has_mail = true;
    return PASS;
  }
  long result = make_call(thread);
  if (signal == SIGKILL) bury_the_dying();
  for (size_t at = 0; at < thread_count; at++) threads[at]->has_mail = true;
  // Yield, so that a waiting thread gets the signal first, as the main thread does on Linux.
  return thread->state == GONE ? WAIT : yield(thread, result);
}

long on_pause(Thread *thread, const uint64_t *args) {
  if (thread->call.number == SYS_rt_sigsuspend) wait_with_mask(thread, args[0]);
  return wait_in(thread, SLEEPS, NO_DEADLINE, 0, -EINTR);
}

long on_sigtimedwait(Thread *thread, const uint64_t *args) {
  Call *call = &thread->call;
  Nanos timeout = peek_duration(thread, args[2], 1);
  if (timeout < 0) return timeout;
  if (!peek(thread, args[0], &call->awaited_signals, sizeof call->awaited_signals)) return -EFAULT;
  if (signals_of(thread).pending & call->awaited_signals) return PASS;
  return wait_in(thread, SLEEPS, timeout ? wake_time(timeout, false, false) : after(0), -EAGAIN, -EINTR);
}
