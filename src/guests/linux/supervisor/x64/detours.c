// The code that leads a call through the vDSO.
#include "decoder.h"

#define JUMP 0xe9
#define JUMP_BYTES 5
#define MOVE_TO_EAX 0xb8
#define MARK "detour"
#define MARK_AT (sizeof(Code) - sizeof MARK)

// Sequences before a `syscall` into which nothing jumps. The last six bytes of each are two instructions.
static const char *const SEQUENCES[] = {
    // Go's Syscall6.
    "\x49\x89\xf2\x48\x89\xfa\x48\x89\xce\x48\x89\xdf",
    // glibc's read in a program with threads.
    "\x48\x8b\x74\x24\x10\x41\x89\xc0\x8b\x7c\x24\x08\x31\xc0",
};
#define MOVED_OF_SEQUENCE 6

// A decoder that begins inside an instruction finds the true boundaries after a few more. So all starts must agree.
static bool begins_instruction(const unsigned char *code, size_t offset) {
  bool is_reached = false;
  for (size_t start = 0; start < LONGEST_INSTRUCTION; start++) {
    size_t at = start;
    for (size_t length = 1; at < offset && length > 0; at += length) length = instruction_length(code + at);
    if (at > offset) return false;
    is_reached |= at == offset;
  }
  return is_reached;
}

static size_t movable_bytes(const unsigned char *lead, int32_t number) {
  const unsigned char *call = lead + DETOUR_LEAD_BYTES;
  for (size_t at = 0; at < COUNT(SEQUENCES); at++) {
    size_t length = strlen(SEQUENCES[at]);
    if (memcmp(call - length, SEQUENCES[at], length) == 0) return MOVED_OF_SEQUENCE;
  }
  bool loads_number = call[-JUMP_BYTES] == MOVE_TO_EAX && memcmp(call - sizeof number, &number, sizeof number) == 0;
  return loads_number && begins_instruction(lead, DETOUR_LEAD_BYTES - JUMP_BYTES) ? JUMP_BYTES : 0;
}

bool plan_detour(const unsigned char *lead, Address call, long number, Address trampoline, Detour *detour) {
  size_t length = movable_bytes(lead, (int32_t)number);
  if (length == 0 || trampoline - call > INT32_MAX / 2) return false;
  *detour = (Detour){.length = length, .jump = {JUMP, [JUMP_BYTES] = TRAP}};
  memcpy(detour->jump + 1, &(int32_t){trampoline - (call - length + JUMP_BYTES)}, sizeof(int32_t));

  unsigned char *to = mempcpy(detour->trampoline, lead + DETOUR_LEAD_BYTES - length, length);
  // lea call(%rip), %r11
  to = mempcpy(to, "\x4c\x8d\x1d", 3);
  int32_t back = (int32_t)(call - (trampoline + (to - detour->trampoline) + sizeof back));
  to = mempcpy(to, &back, sizeof back);
  // mov $shortcut_entry, %rcx; jmp *%rcx
  to = mempcpy(mempcpy(to, "\x48\xb9", 2), &shortcut_entry, sizeof shortcut_entry);
  memcpy(to, "\xff\xe1", 2);
  memcpy(detour->trampoline + MARK_AT, MARK, sizeof MARK);
  return true;
}

bool is_trampoline(const Code code) {
  return memcmp(code + MARK_AT, MARK, sizeof MARK) == 0;
}
