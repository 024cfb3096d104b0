// Where a detour enters the vDSO, with the address of the program's `syscall` in r11. As that instruction does, it
// changes only rax, rcx and r11, and leaves the program's stack alone.
#include "../base/shortcut-pages.h"

#include <stddef.h>

_Static_assert(SHORTCUTS_OFFSET + offsetof(ShortcutPages, program_stack) == 0x5400, "the code below has this offset");

// clang-format off
__asm__(
  ".hidden vdso_start\n"
  ".set program_stack, 0x5400; .set is_open, program_stack + 8; .set way_out, program_stack + 16\n"
  ".text; .globl enter_shortcut; enter_shortcut:\n"
  "  mov vdso_start + is_open(%rip), %rcx; jrcxz 3f\n"
  "  mov %rsp, vdso_start + program_stack(%rip); lea vdso_start + program_stack(%rip), %rsp\n"
  "  jmp 4f\n"
  "3: jmp *%r11\n"
  // A fault skips the function's own restoring, so all registers are saved. The last seven are the Request.
  "4: pushf; pushf; .irp name, r11, rbx, rbp, r12, r13, r14, r15, r9, r8, r10, rdx, rsi, rdi, rax; push %\\name; .endr\n"
  "  lea 1f(%rip), %rcx; mov %rcx, vdso_start + way_out(%rip)\n"
  "  mov %rsp, %rdi; cld; call take_shortcut\n"
  "  movzbl %al, %ecx; jmp 2f\n"
  "1: xor %ecx, %ecx; lea vdso_start + program_stack - 16 * 8(%rip), %rsp\n"
  "2: movq $0, vdso_start + way_out(%rip)\n"
  "  .irp name, rax, rdi, rsi, rdx, r10, r8, r9, r15, r14, r13, r12, rbp, rbx, r11; pop %\\name; .endr\n"
  // Goes to the `syscall`, or behind its two bytes.
  "  lea (%r11, %rcx, 2), %rcx; pop %r11; popf; pop %rsp; jmp *%rcx\n");
