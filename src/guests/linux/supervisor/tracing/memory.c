// The memory and the descriptors of traced processes.
#include "tracing.h"

#include <sys/sysmacros.h>
#include <sys/uio.h>

#define MOST_FRAMES 12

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

// False if the address is not in any code.
static bool print_frame(FILE *to, FILE *maps, Address at) {
  rewind(maps);
  for (Region region; next_region(maps, &region);) {
    if (at < region.from || at >= region.to || !region.is_executable) continue;
    bool is_in_file = region.path[0] == '/';
    fprintf(to, "%lu %s\n", is_in_file ? at - region.from + region.offset : at, is_in_file ? region.path : "");
    return true;
  }
  return false;
}

const char *stack_of(const Thread *thread) {
  static char *text;
  size_t length = 0;
  Registers registers;
  get_registers(thread->id, &registers);
  free(text);
  FILE *lines = open_memstream(&text, &length);
  FILE *maps = open_about(thread->id, "maps");
  bool is_in_code = print_frame(lines, maps, next_instruction(&registers));
  if (!is_in_code) fprintf(lines, "%lu \n", next_instruction(&registers));
  fflush(lines);
  // Functions such as memcpy and strlen have no frame, and nor has a bad address that was called. On x64, their caller
  // is on top of the stack. Anything else there is hardly ever an address in code.
  Address caller = 0;
  bool lacks_frame = !is_in_code || strstr(text, "/libc.so");
  if (lacks_frame && peek(thread, stack_pointer(&registers), &caller, sizeof caller))
    print_frame(lines, maps, caller - 1);
  struct {
    Address caller, return_address;
  } frame = {frame_pointer(&registers), 0};
  // Go for arm64 keeps the caller's frame pointer just below the stack.
  Address lowest = stack_pointer(&registers) - sizeof(Address);
  for (int depth = 1; depth < MOST_FRAMES && frame.caller >= lowest; depth++) {
    lowest = frame.caller + sizeof frame;
    if (!peek(thread, frame.caller, &frame, sizeof frame) || !print_frame(lines, maps, frame.return_address - 1)) break;
  }
  fclose(maps);
  fclose(lines);
  return text;
}
