// Changes a process's code so that its frequent calls pass through the vDSO first.
#include "shortcuts.h"

#include <elf.h>

// Short programs would not earn back the cost of a detour.
#define TRAPS_BEFORE_DETOUR 24

// Those that ../vdso/shortcuts.c may answer.
static bool has_shortcut(long number) {
  static const long CALLS[] = {SYS_epoll_pwait, SYS_futex,      SYS_read,        SYS_write,
                               SYS_recvfrom,    SYS_sendto,     SYS_epoll_ctl,   SYS_accept4,
                               SYS_setsockopt,  SYS_getsockopt, SYS_getsockname, SYS_getpeername};
  for (size_t at = 0; at < COUNT(CALLS); at++) {
    if (CALLS[at] == number) return true;
  }
  return false;
}

static bool has_become_frequent(Process *process, Address call) {
  for (size_t at = 0; at < COUNT(process->callers); at++) {
    Caller *caller = &process->callers[at];
    if (!caller->at) caller->at = call;
    if (caller->at == call) return ++caller->traps == TRAPS_BEFORE_DETOUR;
  }
  return false;
}

// False unless the address is in the code of a file.
static bool find_code(const Thread *thread, Address at, Region *region) {
  FILE *maps = open_about(thread->id, "maps");
  bool is_found = false;
  while (!is_found && next_region(maps, region)) is_found = region->from <= at && at < region->to;
  fclose(maps);
  return is_found && !region->is_shared && !region->is_writable && region->path[0] == '/';
}

// Where the segment ends that has this address. The end of the region if that is not known.
static Address end_of_segment(const Region *region, Address inside) {
  Elf64_Ehdr head;
  Elf64_Phdr segment;
  Address end = region->to;
  int file = open(region->path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return end;
  bool is_elf = read(file, &head, sizeof head) == sizeof head && memcmp(head.e_ident, ELFMAG, SELFMAG) == 0;
  for (size_t at = 0; is_elf && at < head.e_phnum; at++) {
    if (pread(file, &segment, sizeof segment, head.e_phoff + at * sizeof segment) != sizeof segment) break;
    Address from = region->from - region->offset + segment.p_offset;
    if (segment.p_type == PT_LOAD && inside - from < segment.p_filesz) end = from + segment.p_memsz;
  }
  close(file);
  return region->to - end < PAGE_BYTES ? end : region->to;
}

// Trampolines lie in the unused rest of the code's last page, because a new mapping would move later ones. 0 if it is
// full.
static Address room_for_trampoline(const Thread *thread, Address call) {
  Region region;
  if (!find_code(thread, call, &region)) return 0;
  Address end = end_of_segment(&region, call);
  for (Address at = region.to - sizeof(Code); at >= end; at -= sizeof(Code)) {
    Code code;
    peek_code(thread, at, code);
    if (!is_trampoline(code)) return at;
  }
  return 0;
}

// Such a thread may stand between any two instructions.
static bool is_any_preempted_by_time(void) {
  for (size_t at = 0; at < thread_count; at++) {
    if (threads[at]->spin.is_timed) return true;
  }
  return false;
}

void consider_detour(const Thread *thread) {
  unsigned char lead[DETOUR_LEAD_BYTES + sizeof(Code)];
  Detour detour;
  if (!has_shortcut(thread->call.number)) return;
  Address call = place_of_call(thread);
  if (!has_become_frequent(thread->process, call) || is_any_preempted_by_time()) return;
  Address room = room_for_trampoline(thread, call);
  if (!room || !peek(thread, call - DETOUR_LEAD_BYTES, lead, sizeof lead)) return;
  if (!plan_detour(lead, call, thread->call.number, room, &detour)) return;
  if (has_site_within(thread, call - detour.length, call)) return;
  thread->process->has_detours |= overwrite(thread, room, (Bytes){(char *)detour.trampoline, sizeof(Code)}) &&
                                  overwrite(thread, call - detour.length, (Bytes){(char *)detour.jump, detour.length});
}
