#include "box.h"

#include <sched.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#define NAMESPACES (CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS)

static int last_pid;

static void write_setting(const char *path, const char *text) {
  int file = open(path, O_WRONLY | O_CLOEXEC);
  if (file < 0 || write(file, text, strlen(text)) < 0) fail("user namespaces: writing %s", path);
  close(file);
}

static void map_id(const char *path, unsigned outside) {
  char line[64];
  snprintf(line, sizeof line, "%d %u 1", GUEST_ID, outside);
  write_setting(path, line);
}

void enter_namespaces(void) {
  uid_t user = geteuid();
  gid_t group = getegid();
  if (unshare(CLONE_NEWUSER | NAMESPACES) < 0) fail("user namespaces: unshare");
  write_setting("/proc/self/setgroups", "deny");
  map_id("/proc/self/uid_map", user);
  map_id("/proc/self/gid_map", group);
  pid_t first = (pid_t)MUST(fork());
  if (first == 0) {
    MUST(prctl(PR_SET_PDEATHSIG, SIGKILL));
    last_pid = open("/proc/sys/kernel/ns_last_pid", O_WRONLY | O_CLOEXEC);
    return;
  }
  // The simulator must see its pipe close if the supervisor dies.
  close(STDIN_FILENO);
  close(STDOUT_FILENO);
  int status = 0;
  waitpid(first, &status, 0);
  _exit(status != 0);
}

void skip_to_pid(pid_t id) {
  char text[16];
  int length = snprintf(text, sizeof text, "%d", id - 1);
  bool is_set = write(last_pid, text, length) == length;
  close(last_pid);
  // Some kernels and containers do not offer that file.
  for (pid_t used = 1; !is_set && used < id - 1;) {
    used = (pid_t)MUST(fork());
    if (used == 0) _exit(0);
    waitpid(used, NULL, 0);
  }
}
