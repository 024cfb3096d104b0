#include "box.h"

#include <arpa/inet.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#define NAMESPACES (CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS)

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
    return;
  }
  // The simulator must see its pipe close if the supervisor dies.
  close(STDIN_FILENO);
  close(STDOUT_FILENO);
  int status = 0;
  waitpid(first, &status, 0);
  _exit(status != 0);
}

// No packet crosses the interface. It is there for programs that list their addresses.
void name_machine(const char *name, uint32_t address) {
  MUST(sethostname(name, strlen(name)));
  int control = (int)MUST(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  MUST(ioctl(control, SIOCSIFFLAGS, &(struct ifreq){.ifr_name = "lo", .ifr_flags = IFF_UP}));
  struct ifreq alias = {.ifr_name = "lo:0"};
  struct sockaddr_in own = {.sin_family = AF_INET, .sin_addr = {htonl(address)}};
  memcpy(&alias.ifr_addr, &own, sizeof own);
  MUST(ioctl(control, SIOCSIFADDR, &alias));
  close(control);
}
