// The memory and the descriptors of traced processes.
#include "tracing.h"

#include <sys/sysmacros.h>
#include <sys/uio.h>

bool peek(const Thread *thread, Address from, void *to, size_t length) {
  Bytes input = thread->call.input;
  if (input.at) return length == input.length && memcpy(to, input.at, length);
  struct iovec here = {to, length};
  struct iovec there = {(void *)from, length};
  return length == 0 || process_vm_readv(thread->id, &here, 1, &there, 1, 0) == (ssize_t)length;
}

bool poke(const Thread *thread, Address to, const void *from, size_t length) {
  if (thread->call.input.at) return true;
  struct iovec here = {(void *)from, length};
  struct iovec there = {(void *)to, length};
  return length == 0 || process_vm_writev(thread->id, &here, 1, &there, 1, 0) == (ssize_t)length;
}

long give(const Thread *thread, Address to, const void *from, size_t length) {
  return poke(thread, to, from, length) ? 0 : -EFAULT;
}

bool peek_path(const Thread *thread, Address from, char path[PATH_MAX]) {
  for (size_t done = 0; done < PATH_MAX;) {
    size_t length = least(PATH_MAX - done, PAGE_BYTES - (from + done) % PAGE_BYTES);
    if (!peek(thread, from + done, path + done, length)) return false;
    if (memchr(path + done, 0, length)) return true;
    done += length;
  }
  return false;
}

Nanos peek_duration(const Thread *thread, Address at, Nanos unit) {
  int64_t parts[2];
  if (!at) return NEVER;
  if (!peek(thread, at, parts, sizeof parts)) return -EFAULT;
  // Linux accepts a timeval with too many microseconds.
  if (parts[0] < 0 || parts[1] < 0 || parts[1] >= SECOND) return -EINVAL;
  return parts[0] >= NEVER / SECOND ? NEVER : later(parts[0] * SECOND, parts[1] * unit);
}

long give_duration(const Thread *thread, Address to, Nanos duration, Nanos unit) {
  int64_t parts[2] = {duration / SECOND, duration % SECOND / unit};
  return give(thread, to, parts, sizeof parts);
}

void peek_code(const Thread *thread, Address at, Code code) {
  memset(code, 0, sizeof(Code));
  if (!peek(thread, at, code, sizeof(Code))) peek(thread, at, code, least(sizeof(Code), PAGE_BYTES - at % PAGE_BYTES));
  if (is_debugged(thread)) hide_breakpoints(at, code);
}

int copy_descriptor(const Thread *thread, int number) {
  int copy = (int)syscall(SYS_pidfd_getfd, thread->process->pidfd, number, 0);
  if (copy < 0 && errno != EBADF) fail("user namespaces: pidfd_getfd");
  return copy;
}

bool next_region(FILE *maps, Region *region) {
  char line[PATH_MAX + 128];
  char rights[5] = "";
  unsigned major = 0;
  unsigned minor = 0;
  region->path[0] = 0;
  if (!fgets(line, sizeof line, maps)) return false;
  sscanf(line, "%lx-%lx %4s %lx %x:%x %lu %4095[^\n]", &region->from, &region->to, rights, &region->offset, &major,
         &minor, &region->inode, region->path);
  region->is_writable = rights[1] == 'w';
  region->is_executable = rights[2] == 'x';
  region->is_shared = rights[3] == 's';
  region->device = makedev(major, minor);
  return true;
}
