#include "box.h"

#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include "../calls/calls.h"

#define DATA_FOLDER "/assay/data"
#define MOST_DESCRIPTORS 4096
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
  MUST(chdir(DATA_FOLDER));
  if (personality(ADDR_NO_RANDOMIZE) < 0) fail("user namespaces: personality");
  MUST(prctl(PR_SET_TSC, PR_TSC_SIGSEGV));
}

static _Noreturn void become_program(const Launch *launch, const int standard[3], int gate) {
  char ignored = 0;
  MUST(read(gate, &ignored, 1));
  forget_origin();
  install_filter();
  for (int number = 0; number < 3; number++) dup2(standard[number], number);
  syscall(SYS_close_range, 3, ~0U, 0);
  execve(launch->program, launch->arguments.items, launch->variables.items);
  _exit(errno);
}

void launch_program(const Launch *launch) {
  int standard[3];
  int gate[2];
  open_standard_streams(standard);
  MUST(pipe2(gate, O_CLOEXEC));
  pid_t id = (pid_t)MUST(fork());
  if (id == 0) become_program(launch, standard, gate[0]);
  if (ptrace(PTRACE_SEIZE, id, 0, TRACE_OPTIONS) < 0) fail("user namespaces: ptrace");
  MUST(write(gate[1], "", 1));
  for (int number = 0; number < 3; number++) close(standard[number]);
  close(gate[0]);
  close(gate[1]);
  limit(RLIMIT_NOFILE, RLIM_INFINITY);
  trap_own_instructions();

  Thread *thread = add_thread(id, add_process(id, 0));
  int status = await_stop(thread);
  while (status != NO_STOP && event_of(status) != PTRACE_EVENT_EXEC) {
    status = proceed(thread, PTRACE_CONT, event_of(status) == 0 ? WSTOPSIG(status) : 0);
  }
  if (status == NO_STOP) {
    unsupported("Check that it runs on this machine, and that it needs no file in /tmp or /run beyond its own folder.",
                "cannot execute %s: %s", launch->program, strerror(WEXITSTATUS(ending.status)));
  }
  adopt_image(thread);
}
