// The memory of traced processes.
#include "tracing.h"

#include <sys/sysmacros.h>
#include <sys/uio.h>

bool peek(const Thread *thread, Address from, void *to, size_t length) {
  struct iovec here = {to, length};
  struct iovec there = {(void *)from, length};
  return length == 0 || process_vm_readv(thread->id, &here, 1, &there, 1, 0) == (ssize_t)length;
}

bool poke(const Thread *thread, Address to, const void *from, size_t length) {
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

bool next_region(FILE *maps, Region *region) {
  char line[PATH_MAX + 128];
  char rights[5] = "";
  unsigned major = 0;
  unsigned minor = 0;
  *region = (Region){0};
  if (!fgets(line, sizeof line, maps)) return false;
  sscanf(line, "%lx-%lx %4s %lx %x:%x %lu %255[^\n]", &region->from, &region->to, rights, &region->offset, &major,
         &minor, &region->inode, region->path);
  region->is_writable = rights[1] == 'w';
  region->is_shared = rights[3] == 's';
  region->device = makedev(major, minor);
  return true;
}

void describe_place(const Thread *thread, char *place, size_t size) {
  struct user_regs_struct registers;
  get_registers(thread, &registers);
  Address at = registers.rip;
  snprintf(place, size, "%#lx", at);
  FILE *maps = open_about(thread->id, "maps");
  for (Region region; next_region(maps, &region);) {
    const char *name = strrchr(region.path, '/');
    if (!name || at < region.from || at >= region.to) continue;
    snprintf(place, size, "%s+%#lx", name + 1, at - region.from + region.offset);
  }
  fclose(maps);
}
