#include "decoder.h"

#include <stddef.h>
#include <sys/ptrace.h>

#define SYSCALL_INSTRUCTION_BYTES 2
#define CODE_SEGMENT_64 0x33
#define RESUME_FLAG (1ULL << 16)
#define CONDITION_FLAGS 0x8d5ULL
#define STEP_FLAG (1L << 8)
#define FIRST_WATCHPOINT 2
#define DEBUG_STATUS 6
#define DEBUG_CONTROL 7

void get_registers(pid_t thread, Registers *registers) {
  MUST(ptrace(PTRACE_GETREGS, thread, 0, registers));
}

void set_registers(pid_t thread, const Registers *registers) {
  MUST(ptrace(PTRACE_SETREGS, thread, 0, registers));
}

uint64_t hash_other_registers(pid_t thread) {
  struct user_fpregs_struct vectors;
  MUST(ptrace(PTRACE_GETFPREGS, thread, 0, &vectors));
  return hash_bytes(0, &vectors, sizeof vectors);
}

Address next_instruction(const Registers *registers) {
  return registers->rip;
}

void jump_to(Registers *registers, Address next) {
  registers->rip = next;
}

Address stack_pointer(const Registers *registers) {
  return registers->rsp;
}

void move_stack(Registers *registers, Address top) {
  registers->rsp = top;
}

Address frame_pointer(const Registers *registers) {
  return registers->rbp;
}

bool is_for_64_bits(const Registers *registers) {
  return registers->cs == CODE_SEGMENT_64;
}

long call_number(const Registers *registers) {
  return (long)registers->orig_rax;
}

void call_arguments(const Registers *at, uint64_t args[6]) {
  memcpy(args, (uint64_t[6]){at->rdi, at->rsi, at->rdx, at->r10, at->r8, at->r9}, 6 * sizeof *args);
}

long call_result(const Registers *registers) {
  return (long)registers->rax;
}

static void put_arguments(Registers *at, const uint64_t args[6]) {
  at->rdi = args[0];
  at->rsi = args[1];
  at->rdx = args[2];
  at->r10 = args[3];
  at->r8 = args[4];
  at->r9 = args[5];
}

void replace_call(Registers *registers, long number, const uint64_t args[6]) {
  registers->orig_rax = number;
  put_arguments(registers, args);
}

// The kernel restarts a call only if it still has its number, and skips it only if it has none.
void finish_call(Registers *registers, long result, bool may_restart) {
  if (!may_restart) registers->orig_rax = -1;
  registers->rax = result;
}

void rewind_call(Registers *registers) {
  registers->rip -= SYSCALL_INSTRUCTION_BYTES;
  registers->rax = registers->orig_rax;
  registers->orig_rax = -1;
}

void prepare_call(Registers *registers, long number, const uint64_t args[6]) {
  registers->rax = number;
  put_arguments(registers, args);
}

void prepare_function(Registers *registers, Address function, uint64_t argument, Address top) {
  replace_call(registers, -1, (uint64_t[6]){argument});
  registers->rip = function;
  registers->rsp = top - sizeof(Address);
}

void return_to_trap(Registers *registers) {
  registers->rip -= sizeof(Trap);
}

static size_t debug_register(int number) {
  return offsetof(struct user, u_debugreg) + number * sizeof(long);
}

bool set_breakpoint(pid_t thread, int slot, Address at) {
  long enabled = 1L << 2 * slot;
  long control = ptrace(PTRACE_PEEKUSER, thread, debug_register(DEBUG_CONTROL), 0);
  if (at && ptrace(PTRACE_POKEUSER, thread, debug_register(slot), at) < 0) return false;
  return ptrace(PTRACE_POKEUSER, thread, debug_register(DEBUG_CONTROL), at ? control | enabled : control & ~enabled) ==
         0;
}

// The resume flag lets the thread pass.
bool is_caught_by_breakpoint(pid_t thread, int slot, const Registers *registers) {
  return false;
}

void forget_tracing(Registers *registers) {
  registers->eflags &= ~RESUME_FLAG;
}

void forget_conditions(Registers *registers) {
  registers->eflags &= ~CONDITION_FLAGS;
}

// In the control, each register has a bit that enables it, two for the kind of access and two for the length.
bool set_watchpoints(pid_t thread, const Watchpoint all[WATCHPOINTS]) {
  static const long LENGTHS[] = {[1] = 0, [2] = 1, [4] = 3, [8] = 2};
  long control = ptrace(PTRACE_PEEKUSER, thread, debug_register(DEBUG_CONTROL), 0) & 0x00ff000f;
  if (ptrace(PTRACE_POKEUSER, thread, debug_register(DEBUG_CONTROL), control) < 0) return false;
  for (int at = 0; at < WATCHPOINTS && all[at].at; at++) {
    int slot = FIRST_WATCHPOINT + at;
    if (ptrace(PTRACE_POKEUSER, thread, debug_register(slot), all[at].at) < 0) return false;
    control |= 1L << 2 * slot | (LENGTHS[all[at].length] << 2 | (all[at].with_reads ? 3 : 1)) << (16 + 4 * slot);
  }
  return ptrace(PTRACE_POKEUSER, thread, debug_register(DEBUG_CONTROL), control) == 0;
}

int touched_watchpoints(pid_t thread, const Watchpoint all[WATCHPOINTS]) {
  long status = ptrace(PTRACE_PEEKUSER, thread, debug_register(DEBUG_STATUS), 0);
  return (int)(status >> FIRST_WATCHPOINT & (all[1].at ? 3 : 1));
}

void hide_step(pid_t thread, const unsigned char *code) {
  Registers registers;
  if (code[0] != PUSH_FLAGS) return;
  get_registers(thread, &registers);
  long flags = ptrace(PTRACE_PEEKDATA, thread, registers.rsp, 0);
  MUST(ptrace(PTRACE_POKEDATA, thread, registers.rsp, flags & ~STEP_FLAG));
}
