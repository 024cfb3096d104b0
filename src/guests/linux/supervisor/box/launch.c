#include "box.h"

#include <sys/personality.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/wait.h>

#define NOT_FOUND 127
#define STACK_BYTES (8 << 20)
#define TRACE_OPTIONS                                                                                                  \
  (PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |        \
   PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD)

static void limit(int resource, rlim_t most) {
  struct rlimit given;
  MUST(getrlimit(resource, &given));
  if (given.rlim_max < most) most = given.rlim_max;
  MUST(setrlimit(resource, &(struct rlimit){most, most}));
}

// All that a process inherits must be the same wherever Assay was started.
static void forget_origin(void) {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  for (int number = 1; number < NSIG; number++) signal(number, SIG_DFL);
  limit(RLIMIT_NOFILE, MOST_DESCRIPTORS);
  limit(RLIMIT_STACK, STACK_BYTES);
  limit(RLIMIT_CORE, 0);
  umask(022);
  MUST(setsid());
  if (personality(ADDR_NO_RANDOMIZE) < 0) fail("user namespaces: personality");
  trap_for_children();
}

static _Noreturn void become_program(const Launch *launch, const int standard[3], int gate, int number) {
  char ignored = 0;
  MUST(read(gate, &ignored, 1));
  forget_origin();
  MUST(chdir(launch->folder));
  install_filter();
  for (int at = 0; at < 3; at++) dup2(standard[at], at);
  syscall(SYS_close_range, 3, ~0U, 0);
  // A plain word is looked up in the program's own PATH.
  environ = launch->variables.items;
  execvp(launch->program, launch->arguments.items);
  _exit(number ? NOT_FOUND : errno);
}

static Thread *fork_traced(const Launch *launch, const int standard[3], int number) {
  int gate[2];
  MUST(pipe2(gate, O_CLOEXEC));
  pid_t id = (pid_t)MUST(fork());
  if (id == 0) become_program(launch, standard, gate[0], number);
  if (ptrace(PTRACE_SEIZE, id, 0, TRACE_OPTIONS) < 0) fail("user namespaces: ptrace");
  MUST(write(gate[1], "", 1));
  for (int at = 0; at < 3; at++) close(standard[at]);
  close(gate[0]);
  close(gate[1]);
  Thread *thread = add_thread(id, add_process(id));
  thread->process->origin = number;
  thread->process->is_spawned = number != 0;
  link_process(id);
  return thread;
}

// False if the thread has ended instead.
static bool await_exec(Thread *thread) {
  int status = await_stop(thread);
  while (status != NO_STOP && event_of(status) != PTRACE_EVENT_EXEC) {
    status = proceed(thread, PTRACE_CONT, event_of(status) == 0 ? WSTOPSIG(status) : 0);
  }
  if (reports_uses && status != NO_STOP) report_launch(thread);
  return status != NO_STOP;
}

void prepare_to_spawn(void) {
  limit(RLIMIT_NOFILE, RLIM_INFINITY);
  trap_own_instructions();
}

void launch_program(const Launch *launch) {
  int standard[3];
  open_standard_streams(standard, 0);
  Thread *thread = fork_traced(launch, standard, 0);
  ending.process = thread->id;
  prepare_to_spawn();
  if (!await_exec(thread)) {
    if (WEXITSTATUS(ending.status) == EXIT_OF_FAILURE) leave(EXIT_OF_FAILURE);
    unsupported("Check that it runs on this machine, and that it needs no file in /tmp or /run beyond its own folder.",
                "cannot execute %s: %s", launch->program, strerror(WEXITSTATUS(ending.status)));
  }
  adopt_image(thread);
}

void spawn_program(const Launch *launch, int number, bool is_interactive) {
  int standard[3];
  (is_interactive ? open_standard_streams : open_only_output)(standard, number);
  Thread *thread = fork_traced(launch, standard, number);
  if (await_exec(thread)) adopt_image(thread);
}
