#include "decoder.h"

#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/user.h>

#define CALL_NUMBER_IN 8
#define SINGLE_STEP_FLAG (1ULL << 21)
#define CONDITION_FLAGS (0xfULL << 28)
// Enabled, for user mode, on four bytes.
#define BREAKPOINT_IS_ON (1 | 2 << 1 | 0xf << 5)

// The beginning of the kernel's struct user_hwdebug_state.
typedef struct {
  uint64_t info;
  struct {
    uint64_t at, control;
  } slots[2];
} Breakpoints;

static long get_set(pid_t thread, long set, void *to, size_t length) {
  struct iovec place = {to, length};
  return ptrace(PTRACE_GETREGSET, thread, set, &place) < 0 ? -1 : (long)place.iov_len;
}

static long put_set(pid_t thread, long set, const void *from, size_t length) {
  return ptrace(PTRACE_SETREGSET, thread, set, &(struct iovec){(void *)from, length});
}

void get_registers(pid_t thread, Registers *registers) {
  long length = MUST(get_set(thread, NT_PRSTATUS, &registers->general, sizeof registers->general));
  registers->is_for_64_bits = length == sizeof registers->general;
  MUST(get_set(thread, NT_ARM_SYSTEM_CALL, &registers->call, sizeof registers->call));
}

void set_registers(pid_t thread, const Registers *registers) {
  MUST(put_set(thread, NT_PRSTATUS, &registers->general, sizeof registers->general));
  MUST(put_set(thread, NT_ARM_SYSTEM_CALL, &registers->call, sizeof registers->call));
}

uint64_t hash_other_registers(pid_t thread) {
  struct user_fpsimd_struct vectors = {0};
  MUST(get_set(thread, NT_PRFPREG, &vectors, sizeof vectors));
  return mix(hash_bytes(0, vectors.vregs, sizeof vectors.vregs), (uint64_t)vectors.fpsr << 32 | vectors.fpcr);
}

Address next_instruction(const Registers *registers) {
  return registers->general.pc;
}

void jump_to(Registers *registers, Address next) {
  registers->general.pc = next;
}

Address stack_pointer(const Registers *registers) {
  return registers->general.sp;
}

void move_stack(Registers *registers, Address top) {
  registers->general.sp = top;
}

Address frame_pointer(const Registers *registers) {
  return registers->general.x[29];
}

bool is_for_64_bits(const Registers *registers) {
  return registers->is_for_64_bits;
}

long call_number(const Registers *registers) {
  return registers->call;
}

void call_arguments(const Registers *registers, uint64_t args[6]) {
  memcpy(args, registers->general.x, 6 * sizeof *args);
}

long call_result(const Registers *registers) {
  return (long)registers->general.x[0];
}

void replace_call(Registers *registers, long number, const uint64_t args[6]) {
  registers->call = (int32_t)number;
  memcpy(registers->general.x, args, 6 * sizeof *args);
}

// The result takes the place of the first argument. The kernel has a copy of that, for a restart.
void finish_call(Registers *registers, long result, bool may_restart) {
  if (!may_restart) registers->call = -1;
  registers->general.x[0] = result;
}

void rewind_call(Registers *registers) {
  registers->general.pc -= sizeof(Instruction);
  registers->call = -1;
}

void prepare_call(Registers *registers, long number, const uint64_t args[6]) {
  replace_call(registers, -1, args);
  registers->general.x[CALL_NUMBER_IN] = number;
}

void prepare_function(Registers *registers, Address function, uint64_t argument, Address top) {
  replace_call(registers, -1, (uint64_t[6]){argument});
  registers->general.pc = function;
  registers->general.sp = top;
}

// The thread is still at the trap.
void return_to_trap(Registers *registers) {
}

static bool get_breakpoints(pid_t thread, Breakpoints *breakpoints) {
  return get_set(thread, NT_ARM_HW_BREAK, breakpoints, sizeof *breakpoints) == sizeof *breakpoints;
}

bool set_breakpoint(pid_t thread, int slot, Address at) {
  Breakpoints all = {0};
  if (!get_breakpoints(thread, &all)) return false;
  all.slots[slot].at = at;
  for (size_t each = 0; each < COUNT(all.slots); each++) {
    all.slots[each].control = all.slots[each].at ? BREAKPOINT_IS_ON : 0;
  }
  return put_set(thread, NT_ARM_HW_BREAK, &all, sizeof all) == 0;
}

bool is_caught_by_breakpoint(pid_t thread, int slot, const Registers *registers) {
  Breakpoints all = {0};
  return get_breakpoints(thread, &all) && all.slots[slot].at == registers->general.pc;
}

void forget_tracing(Registers *registers) {
  registers->general.pstate &= ~SINGLE_STEP_FLAG;
}

void forget_conditions(Registers *registers) {
  registers->general.pstate &= ~CONDITION_FLAGS;
}

// The control has a bit that enables it, the mode of the user, the kinds of access, and a bit for each byte.
bool set_watchpoints(pid_t thread, const Watchpoint all[WATCHPOINTS]) {
  Breakpoints set = {0};
  for (int at = 0; at < WATCHPOINTS && all[at].at; at++) {
    set.slots[at].at = all[at].at;
    set.slots[at].control = 1 | 2 << 1 | (all[at].with_reads ? 3 : 2) << 3 | ((1 << all[at].length) - 1) << 5;
  }
  return put_set(thread, NT_ARM_HW_WATCH, &set, sizeof set) == 0;
}

// The processor tells an address of the access, which may be wider than the watchpoint. A breakpoint tells its own.
int touched_watchpoints(pid_t thread, const Watchpoint all[WATCHPOINTS]) {
  siginfo_t cause = {0};
  Registers registers;
  MUST(ptrace(PTRACE_GETSIGINFO, thread, 0, &cause));
  get_registers(thread, &registers);
  Address at = (Address)cause.si_addr;
  if (cause.si_code != TRAP_HWBKPT || at == registers.general.pc) return 0;
  return all[1].at && labs((long)(at - all[1].at)) < labs((long)(at - all[0].at)) ? 2 : 1;
}

void hide_step(pid_t thread, const unsigned char *code) {
}
