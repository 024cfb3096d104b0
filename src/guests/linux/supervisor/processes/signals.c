// The calls that send signals and wait for them.
#include "processes.h"

#define SUPERVISOR 1

static long send_to_any_thread(Thread *thread, pid_t id, int signal) {
  if (id == SUPERVISOR) return -EPERM;
  if (signal == 0) return PASS;
  long result = make_call(thread);
  if (signal == SIGKILL) bury_the_dying();
  announce_signal(NULL);
  // Yield, so that a waiting thread gets the signal first, as the main thread does on Linux.
  return thread->state == GONE ? WAIT : yield(thread, result);
}

static long send_to_thread(Thread *thread, pid_t id, int signal) {
  Thread *target = id > 0 ? thread_with(id) : NULL;
  if (!target || signal == SIGKILL) return send_to_any_thread(thread, id, signal);
  target->has_mail |= signal != 0;
  return PASS;
}

HANDLER(kill, pid_t id, int signal) {
  return send_to_any_thread(thread, id, signal);
}

HANDLER(rt_sigqueueinfo, pid_t id, int signal) {
  return send_to_any_thread(thread, id, signal);
}

HANDLER(tkill, pid_t id, int signal) {
  return send_to_thread(thread, id, signal);
}

HANDLER(tgkill, pid_t process, pid_t id, int signal) {
  return send_to_thread(thread, id, signal);
}

HANDLER(rt_tgsigqueueinfo, pid_t process, pid_t id, int signal) {
  return send_to_thread(thread, id, signal);
}

HANDLER(rt_sigsuspend, Address mask) {
  wait_with_mask(thread, mask);
  return wait_in(thread, SLEEPS, NO_DEADLINE, 0, -EINTR);
}

HANDLER(rt_sigtimedwait, Address signals, Address info, Address timeout_at) {
  Call *call = &thread->call;
  Nanos timeout = peek_duration(thread, timeout_at, 1);
  if (timeout < 0) return timeout;
  if (!peek(thread, signals, &call->awaited_signals, sizeof call->awaited_signals)) return -EFAULT;
  if (signals_of(thread).pending & call->awaited_signals) return PASS;
  return wait_in(thread, SLEEPS, timeout ? wake_time(timeout, false, false) : after(0), -EAGAIN, -EINTR);
}
