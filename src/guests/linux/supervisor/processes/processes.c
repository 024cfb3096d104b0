// The calls that start, end and wait for threads and processes. What follows from them is in ../tracing/lifecycle.c.
#include "processes.h"

#include <linux/futex.h>
#include <sched.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#define NEW_NAMESPACES                                                                                                 \
  (CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS | CLONE_NEWCGROUP)

HANDLER(clone, uint64_t flags) {
  if (flags & (NEW_NAMESPACES | CLONE_UNTRACED)) return refuse(EPERM, "clone into a new namespace");
  if (flags & CLONE_PIDFD) return refuse(EINVAL, "CLONE_PIDFD");
  if (flags & CLONE_THREAD && !(flags & CLONE_FILES)) return refuse(EINVAL, "a thread with descriptors of its own");
  if (flags & CLONE_FILES && !(flags & CLONE_THREAD)) distrust_descriptors();
  return PASS;
}

HANDLER(set_tid_address, Address futex) {
  thread->cleared_at_exit = futex;
  return PASS;
}

static size_t threads_in(const Process *process) {
  size_t count = 0;
  for (size_t at = 0; at < thread_count; at++) {
    count += threads[at]->process == process && threads[at]->state != GONE && threads[at]->state != HAS_LEFT;
  }
  return count;
}

HANDLER(exit_group, int code) {
  note_exit(thread, code);
  return pass_change(OF_CLOSING);
}

HANDLER(exit, int code) {
  Process *process = thread->process;
  if (threads_in(process) == 1) {
    note_exit(thread, code);
    thread->call.number = SYS_exit_group;
    return MAKE(thread, exit_group, code);
  }
  if (thread->cleared_at_exit) poke(thread, thread->cleared_at_exit, &(uint32_t){0}, sizeof(uint32_t));
  if (thread->id == process->id) thread->state = HAS_LEFT;
  else proceed(thread, PTRACE_CONT, 0);
  wake_futex(thread, thread->cleared_at_exit, false, 1, FUTEX_BITSET_MATCH_ANY);
  return WAIT;
}

HANDLER(wait4, pid_t wanted, Address status, int options, Address usage) {
  long child = MAKE(thread, wait4, wanted, status, options | WNOHANG, 0);
  if (child == 0 && !(options & WNOHANG)) return await_change_of(thread, OF_CHILDREN);
  if (child > 0) collect_usage(thread, (pid_t)child, true, usage);
  return child;
}

HANDLER(waitid, int kind, pid_t wanted, Address child_at, int options, Address usage) {
  siginfo_t child = {0};
  if (!child_at) return refuse(EFAULT, "waitid without a place for its result");
  long result = MAKE(thread, waitid, kind, wanted, child_at, options | WNOHANG, 0);
  if (result < 0 || !peek(thread, child_at, &child, sizeof child)) return result;
  if (child.si_pid == 0) return options & WNOHANG ? 0 : await_change_of(thread, OF_CHILDREN);
  collect_usage(thread, child.si_pid, !(options & WNOWAIT), usage);
  return 0;
}

// The user has only its own group. A program lists it, or none, when it gives up the rights of root.
static int group_count;

HANDLER(setgroups, int count, Address groups) {
  for (int at = 0; at < count; at++) {
    gid_t group = 0;
    if (!peek(thread, groups + at * sizeof group, &group, sizeof group)) return -EFAULT;
    if (group != GUEST_ID) return refuse(EPERM, "setgroups with the group %u", group);
  }
  group_count = count > 0;
  return count < 0 ? -EINVAL : 0;
}

HANDLER(getgroups, int room, Address to) {
  if (room < 0) return -EINVAL;
  return room > 0 && !poke(thread, to, &(gid_t){GUEST_ID}, group_count * sizeof(gid_t)) ? -EFAULT : group_count;
}
