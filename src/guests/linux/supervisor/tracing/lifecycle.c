// The births and deaths of threads and processes.
#include "tracing.h"

#include <sched.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#define CLONE_FLAGS_AT 0

Ending ending;
StopAtOrder stops_at;

// A new thread may report its first stop before its parent reports it.
static pid_t stopped_early;

void release_vfork(Process *process) {
  Thread *parent = thread_with(process->vforked_by);
  if (parent) answer(parent, 0);
  process->vforked_by = 0;
}

static void end_process(Process *process, int status) {
  process->status = status;
  if (process->id == ending.process) {
    ending.has_come = true;
    ending.status = status;
  }
  close(process->pidfd);
  release_vfork(process);
  // Its parent gets a signal, which may be a reaper. So do children that have asked for one.
  announce_signal(NULL);
  mark_change(OF_CHILDREN | OF_CLOSING);
}

static void bury(pid_t id, int status) {
  Thread *thread = thread_with(id);
  // An orphan that had ended before its parent.
  if (!thread) return;
  release_held(thread);
  thread->state = GONE;
  thread->call.deadline = NO_DEADLINE;
  // The kernel reports the first thread last.
  if (id != thread->process->id) return;
  thread->owns_process = true;
  end_process(thread->process, status);
}

// A thread that calls exec takes over the id of the main thread, which vanishes without a report.
static void replace_first_thread(Thread *thread) {
  Thread *first = thread_with(thread->process->id);
  if (first) first->state = GONE;
  thread->id = thread->process->id;
}

// Waiting for any thread makes the kernel look at each. But the end of a first thread, and an exec, are reported only
// after the ends of the other threads.
static pid_t awaited_for(const Thread *thread) {
  bool may_execute = thread->call.number == SYS_execve || thread->call.number == SYS_execveat;
  return thread->id == thread->process->id || may_execute ? -1 : thread->id;
}

static int await_report(Thread *thread) {
  for (pid_t awaited = awaited_for(thread); thread->state != GONE; awaited = -1) {
    int status = 0;
    pid_t id = waitpid(awaited, &status, __WALL);
    if (id < 0 && errno != EINTR) fail("waiting for thread %d", thread->id);
    watch(id < 0 ? thread : NULL);
    if (id < 0) continue;
    if (!WIFSTOPPED(status)) {
      bury(id, status);
      continue;
    }
    if (event_of(status) == PTRACE_EVENT_EXEC && id != thread->id) replace_first_thread(thread);
    if (id == thread->id) return status;
    stopped_early = id;
  }
  return NO_STOP;
}

int await_stop(Thread *thread) {
  bool ends_alone = thread->call.number == SYS_exit && thread->id != thread->process->id;
  int status = await_report(thread);
  if (status == NO_STOP && !ends_alone) bury_the_dying();
  return status;
}

void bury_the_dying(void) {
  for (size_t at = 0; at < thread_count; at++) {
    unsigned long ignored = 0;
    Thread *thread = threads[at];
    // SIGKILL takes a thread out of its stop at once.
    if (thread->state == GONE || ptrace(PTRACE_GETEVENTMSG, thread->id, 0, &ignored) == 0) continue;
    await_report(thread);
    // Its death may have killed others, through PR_SET_PDEATHSIG.
    at = (size_t)-1;
  }
}

static bool descends_from(const Thread *thread, int origin) {
  return thread->state != GONE && thread->process->origin == origin;
}

bool has_survivors(int origin) {
  for (size_t at = 0; at < thread_count; at++) {
    if (descends_from(threads[at], origin)) return true;
  }
  return false;
}

void kill_spawned(int origin) {
  for (size_t at = 0; at < thread_count; at++) {
    if (descends_from(threads[at], origin)) kill(threads[at]->process->id, SIGKILL);
  }
  bury_the_dying();
}

Thread *adopt_child(Thread *parent, bool is_vfork) {
  unsigned long message = 0;
  MUST(ptrace(PTRACE_GETEVENTMSG, parent->id, 0, &message));
  pid_t id = (pid_t)message;
  uint64_t flags = parent->call.number == SYS_clone ? parent->call.args[CLONE_FLAGS_AT] : 0;
  Process *process = flags & CLONE_THREAD ? parent->process : add_process(id);
  Thread *child = add_thread(id, process);
  process->origin = parent->process->origin;
  process->has_detours = parent->process->has_detours;
  child->processor = parent->processor;
  child->priority = parent->priority;
  if (flags & CLONE_CHILD_CLEARTID) child->cleared_at_exit = parent->call.args[CLONE_CHILD_ID_AT];
  if (stopped_early != id) await_report(child);
  stopped_early = 0;
  parent->call.is_made = true;
  if (!is_vfork) return child;
  process->vforked_by = parent->id;
  park(parent, NO_DEADLINE, 0);
  return child;
}

static void keep_stack(const Thread *thread, bool has_failed) {
  if (thread->process->id != ending.process) return;
  free(ending.stack);
  ending.stack = has_failed ? strdup(stack_of(thread)) : NULL;
}

void note_signal(const Thread *thread, int signal) {
  bool is_fault = signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE;
  if (stops_at.ends && is_fatal(thread, signal)) {
    siginfo_t cause;
    MUST(ptrace(PTRACE_GETSIGINFO, thread->id, 0, &cause));
    ASK(Dies, .thread = thread->id, .is_of_first = thread->process->id == ending.process, .signal = signal,
        .cause = {(char *)&cause, sizeof cause});
  }
  keep_stack(thread, (is_fault || signal == SIGABRT || signal == SIGTRAP) && is_fatal(thread, signal));
}

void note_exit(const Thread *thread, int code) {
  announce_exit(code & 0xff);
  keep_stack(thread, true);
  if (stops_at.ends)
    ASK(Dies, .thread = thread->id, .is_of_first = thread->process->id == ending.process, .code = code & 0xff);
}
