// The kernel keeps the program's descriptors. For each call, the supervisor takes a copy and checks its type.
#include "calls.h"

#include <net/if.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/sysmacros.h>

#include "../disk/disk.h"
#include "../wire.h"

static int borrowed[8];
static size_t borrowed_count;

int copy_descriptor(const Thread *thread, int number) {
  int copy = (int)syscall(SYS_pidfd_getfd, thread->process->pidfd, number, 0);
  if (copy < 0 && errno != EBADF) fail("user namespaces: pidfd_getfd");
  return copy;
}

static DescriptorKind kind_of(Descriptor *descriptor) {
  const struct stat *status = &descriptor->status;
  if (descriptor->flags & O_PATH) return PLAIN;
  switch (status->st_mode & S_IFMT) {
    case S_IFREG:
    case S_IFDIR:
      if (inode_of(status)) return ON_DISK;
      return PLAIN;
    case S_IFCHR:
      return status->st_rdev == makedev(1, 8) || status->st_rdev == makedev(1, 9) ? RANDOM : PLAIN;
    case S_IFSOCK:
      descriptor->bell = doorbell_with_inode(status->st_ino);
      if (!descriptor->bell) return CHANNEL;
      if (descriptor->bell->is_for_signals) return SIGNALS;
      return descriptor->bell->timer ? TIMER : SOCKET;
    default:
      descriptor->stream = stream_of(status);
      return descriptor->stream ? LOG : CHANNEL;
  }
}

Descriptor borrow(const Thread *thread, uint64_t number) {
  Descriptor descriptor = {.kind = INVALID, .copy = copy_descriptor(thread, (int)number)};
  if (descriptor.copy < 0) return descriptor;
  if (borrowed_count == COUNT(borrowed)) fail("too many borrowed descriptors");
  borrowed[borrowed_count++] = descriptor.copy;
  MUST(fstat(descriptor.copy, &descriptor.status));
  descriptor.flags = fcntl(descriptor.copy, F_GETFL);
  descriptor.kind = kind_of(&descriptor);
  return descriptor;
}

void return_borrowed(void) {
  while (borrowed_count > 0) close(borrowed[--borrowed_count]);
}

bool is_ready(const Descriptor *descriptor, short events) {
  struct pollfd wanted = {.fd = descriptor->copy, .events = events};
  while (poll(&wanted, 1, 0) < 0 && errno == EINTR) continue;
  return wanted.revents != 0;
}

long on_change(Thread *thread, const uint64_t *args) {
  (void)thread, (void)args;
  has_changed = true;
  return PASS;
}

// Only a real socket of AF_INET answers these.
static long ask_interface(const Thread *thread, unsigned request, Address at) {
  struct ifreq interface;
  if (!peek(thread, at, &interface, sizeof interface)) return -EFAULT;
  int control = (int)MUST(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  long result = ioctl(control, request, &interface) < 0 ? -errno : give(thread, at, &interface, sizeof interface);
  close(control);
  return result;
}

long on_ioctl(Thread *thread, const uint64_t *args) {
  unsigned request = args[1];
  if (request == SIOCGIFADDR || request == SIOCGIFNETMASK || request == SIOCGIFBRDADDR || request == SIOCGIFDSTADDR) {
    return ask_interface(thread, request, args[2]);
  }
  if (request != FIONREAD && request != TIOCOUTQ) return PASS;
  Descriptor descriptor = borrow(thread, args[0]);
  if (descriptor.kind != SOCKET) return PASS;
  int count =
      request == FIONREAD ? (int)ask((Message){.kind = SOCKET_UNREAD, .a = descriptor.bell->number}, NULL).a : 0;
  return give(thread, args[2], &count, sizeof count);
}

// Tries a lock for which the call would wait.
static long try_lock(Thread *thread, uint64_t command) {
  const uint64_t *args = thread->call.args;
  long result = make_other_call(thread, thread->call.number, (uint64_t[6]){args[0], command, args[2]});
  if (result == -EAGAIN || result == -EACCES) return await_change(thread);
  has_changed = true;
  return result;
}

long on_fcntl(Thread *thread, const uint64_t *args) {
  int command = (int)args[1];
  if (command == F_SETLKW) return try_lock(thread, F_SETLK);
  if (command == F_OFD_SETLKW) return try_lock(thread, F_OFD_SETLK);
  if (command == F_SETLK || command == F_OFD_SETLK) has_changed = true;
  return PASS;
}

long on_flock(Thread *thread, const uint64_t *args) {
  return args[1] & LOCK_NB ? on_change(thread, args) : try_lock(thread, args[1] | LOCK_NB);
}
