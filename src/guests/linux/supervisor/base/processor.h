// What each processor's folder implements: its registers, its breakpoints, and the instructions that reveal the real
// world. The build puts that folder on the path of includes.
#pragma once
#include "base.h"

// Registers, Trap and the constants.
#include <definitions.h>

// registers.c

void get_registers(pid_t thread, Registers *registers);
void set_registers(pid_t thread, const Registers *registers);
// Hashes the registers for floats and vectors.
uint64_t hash_other_registers(pid_t thread);
Address next_instruction(const Registers *registers);
void jump_to(Registers *registers, Address next);
Address stack_pointer(const Registers *registers);
void move_stack(Registers *registers, Address top);
Address frame_pointer(const Registers *registers);
bool is_for_64_bits(const Registers *registers);

// Negative if the thread is not in a call.
long call_number(const Registers *registers);
void call_arguments(const Registers *registers, uint64_t args[6]);
long call_result(const Registers *registers);
// At a trap: the kernel makes this call instead, or none for the number -1.
void replace_call(Registers *registers, long number, const uint64_t args[6]);
// At a trap or at a call's exit: the call has this result.
void finish_call(Registers *registers, long result, bool may_restart);
// Given the registers of a call's trap: the thread makes the call again.
void rewind_call(Registers *registers);
// Prepares the registers for the code CALL_AND_STOP.
void prepare_call(Registers *registers, long number, const uint64_t args[6]);

// The thread calls a function that does not return, on the stack below `top`, which is aligned to 16 bytes.
void prepare_function(Registers *registers, Address function, uint64_t argument, Address top);

// After the SIGTRAP of a planted TRAP: the next instruction is the one that the trap has replaced.
void return_to_trap(Registers *registers);

// Sets one of the thread's two hardware breakpoints, or clears it for the address 0. False if that is not possible.
bool set_breakpoint(pid_t thread, int slot, Address at);
// Whether this breakpoint would keep a thread at its next instruction for ever.
bool is_caught_by_breakpoint(pid_t thread, int slot, const Registers *registers);
// Clears the traces that breakpoints and single steps leave in the registers.
void forget_tracing(Registers *registers);
// Clears the flags that arithmetic sets.
void forget_conditions(Registers *registers);

// A debugger's watchpoint on 1, 2, 4 or 8 aligned bytes. It is unused if its address is 0.
typedef struct {
  Address at;
  uint64_t length, with_reads;
} Watchpoint;
// x64 has four debug registers, and the loops need two.
#define WATCHPOINTS 2
bool set_watchpoints(pid_t thread, const Watchpoint all[WATCHPOINTS]);
// After a SIGTRAP of a step or of the hardware: a bit for each watchpoint that has caused it.
int touched_watchpoints(pid_t thread, const Watchpoint all[WATCHPOINTS]);
// After a single step over this instruction: clears the trace that the step has left in memory.
void hide_step(pid_t thread, const unsigned char *code);

// decoder.c

// What these functions may read.
typedef unsigned char Code[32];

// The length of an instruction that would see a single step, or 0 for any other.
size_t length_if_unsteppable(const unsigned char *code);
bool is_call_instruction(const unsigned char *code);
// Whether the instruction repeats itself, so that an interrupt can fall inside it.
bool is_repeated(const unsigned char *code);
// About how many simple instructions take as long as this one.
long cost_of(const unsigned char *code);

// Some processors make an atomic change with a load, a few instructions and a store. Any stop between makes it fail.
bool begins_atomic_sequence(const unsigned char *code);
bool is_in_atomic_sequence(const unsigned char *code);
// Carries out the store that ends such a sequence, with success. False for any other instruction.
bool end_atomic_sequence(pid_t thread, Registers *registers, const unsigned char *code);

// instructions.c

// Makes instructions trap in this process and in the programs that it executes, as far as the kernel can do that.
void trap_for_children(void);
void trap_own_instructions(void);
// The call that makes further ones trap in a new program. It fails on machines that cannot do so.
long call_that_traps(uint64_t args[6]);
// Replaces the keys that the kernel has drawn for a new program.
void replace_secrets(pid_t thread);
// The value that a program gets for an entry of its auxiliary vector.
uint64_t censor_auxiliary(uint64_t type, uint64_t value);

// Whether an instruction that was made to trap may have caused this signal.
bool may_be_trapped_instruction(const siginfo_t *cause);
// Carries out such an instruction. False for any other.
bool emulate_instruction(Registers *registers, const unsigned char *code, uint64_t *counter_readings);

// An instruction that reveals the real world, and that the kernel cannot always trap.
typedef struct {
  size_t offset;
  // It traps once this is written at its offset.
  Trap trap;
  // False if the bytes may be data, or part of another instruction.
  bool is_sure;
} Revealing;
// Whether this may be a TRAP, or the trap of such an instruction.
bool may_be_planted(Trap found);
// Finds the next such instruction from `found->offset` on.
bool find_revealing_instruction(Bytes code, Revealing *found);

// detours.c

// So much code before the instruction of a call decides whether it can get a detour.
#define DETOUR_LEAD_BYTES 288

// A jump replaces the last instructions before a call. It leads to a trampoline, which has them and enters the vDSO.
typedef struct {
  size_t length;
  Code jump, trampoline;
} Detour;
// `lead` ends at `call`, which has made the call of this number, and is followed by a Code. False if none is possible.
bool plan_detour(const unsigned char *lead, Address call, long number, Address trampoline, Detour *detour);
bool is_trampoline(const Code code);
