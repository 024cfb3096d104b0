// The calls that start, end and wait for threads and processes. What follows from them is in ../tracing/lifecycle.c.
#include "calls.h"

#include <linux/futex.h>
#include <sched.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/wait.h>

#define NEW_NAMESPACES                                                                                                 \
  (CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS | CLONE_NEWCGROUP)

long on_clone(Thread *thread, const uint64_t *args) {
  if (thread->call.number != SYS_clone) return PASS;
  if (args[0] & (NEW_NAMESPACES | CLONE_UNTRACED)) return -EPERM;
  return args[0] & CLONE_PIDFD ? -EINVAL : PASS;
}

long on_execve(Thread *thread, const uint64_t *args) {
  // Trapped only so that it is among the calls that the determinism check compares.
  (void)thread, (void)args;
  return PASS;
}

long on_set_tid_address(Thread *thread, const uint64_t *args) {
  thread->cleared_at_exit = args[0];
  return PASS;
}

static size_t threads_in(const Process *process) {
  size_t count = 0;
  for (size_t at = 0; at < thread_count; at++) {
    count += threads[at]->process == process && threads[at]->state != GONE && threads[at]->state != HAS_LEFT;
  }
  return count;
}

long on_exit_thread(Thread *thread, const uint64_t *args) {
  Process *process = thread->process;
  if (threads_in(process) == 1) {
    thread->call.number = SYS_exit_group;
    return make_other_call(thread, SYS_exit_group, args);
  }
  if (thread->cleared_at_exit) poke(thread, thread->cleared_at_exit, &(uint32_t){0}, sizeof(uint32_t));
  if (thread->id == process->id) thread->state = HAS_LEFT;
  else proceed(thread, PTRACE_CONT, 0);
  wake_futex(thread, thread->cleared_at_exit, false, 1, FUTEX_BITSET_MATCH_ANY);
  return WAIT;
}

long on_wait(Thread *thread, const uint64_t *args) {
  bool is_waitid = thread->call.number == SYS_waitid;
  int options_at = is_waitid ? 3 : 2;
  uint64_t without_waiting[6];
  memcpy(without_waiting, args, sizeof without_waiting);
  without_waiting[options_at] |= WNOHANG;
  long result = make_other_call(thread, thread->call.number, without_waiting);
  if (result < 0) return result;
  siginfo_t child = {.si_pid = (pid_t)result};
  if (is_waitid && args[2]) peek(thread, args[2], &child, sizeof child);
  if (child.si_pid == 0) return args[options_at] & WNOHANG ? 0 : await_change(thread);
  // Zero the resource usage, which would reveal real time.
  if (args[options_at + 1]) poke(thread, args[options_at + 1], &(struct rusage){0}, sizeof(struct rusage));
  return result;
}
