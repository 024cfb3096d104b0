// The few kinds of instructions that matter to a walk, by their encodings in Arm's manual for the A profile (C4.1).
#include "decoder.h"

#include <sys/uio.h>

#define WAIT_FOR_EVENT 0xd503205f

// Bits of an exclusive load or store.
#define IS_PAIR (1U << 21)
#define IS_LOAD (1U << 22)

static bool is_call(Instruction instruction) {
  return (instruction & 0xffe0001f) == 0xd4000001;
}

static bool is_barrier(Instruction instruction) {
  return (instruction & 0xfffff09f) == 0xd503309f;
}

// The pairs of bytes and of half words are casp instead.
static bool is_exclusive(Instruction instruction) {
  return (instruction & 0x3f800000) == 0x08000000 && (!(instruction & IS_PAIR) || instruction >> 31);
}

// Ordered and exclusive loads and stores, cas, and the atomic operations.
static bool is_atomic(Instruction instruction) {
  return (instruction & 0x3f000000) == 0x08000000 || (instruction & 0x3f200c00) == 0x38200000;
}

bool is_call_instruction(const unsigned char *code) {
  return is_call(instruction_at(code, 0));
}

size_t length_if_unsteppable(const unsigned char *code) {
  return is_call_instruction(code) ? sizeof(Instruction) : 0;
}

bool is_repeated(const unsigned char *code) {
  return false;
}

long cost_of(const unsigned char *code) {
  Instruction instruction = instruction_at(code, 0);
  if (is_call(instruction) || instruction == WAIT_FOR_EVENT) return 1000;
  return is_barrier(instruction) ? 100 : is_atomic(instruction) ? 40 : 1;
}

bool begins_atomic_sequence(const unsigned char *code) {
  return is_exclusive(instruction_at(code, 0)) && instruction_at(code, 0) & IS_LOAD;
}

// Whether an exclusive store comes soon, with no such load before it.
bool is_in_atomic_sequence(const unsigned char *code) {
  for (size_t at = 0; at < sizeof(Code) / sizeof(Instruction); at++) {
    if (is_exclusive(instruction_at(code, at))) return !(instruction_at(code, at) & IS_LOAD);
  }
  return false;
}

static uint64_t operand(const Registers *registers, int number) {
  return number == ZERO_REGISTER ? 0 : registers->general.x[number];
}

bool end_atomic_sequence(pid_t thread, Registers *registers, const unsigned char *code) {
  Instruction store = instruction_at(code, 0);
  if (!is_exclusive(store) || store & IS_LOAD) return false;
  size_t size = 1U << (store >> 30);
  size_t count = store & IS_PAIR ? 2 : 1;
  uint64_t values[] = {operand(registers, register_in(store, 0)), operand(registers, register_in(store, 10))};
  int base = register_in(store, 5);
  struct iovec here[] = {{&values[0], size}, {&values[1], size}};
  struct iovec there = {(void *)(base == ZERO_REGISTER ? registers->general.sp : operand(registers, base)),
                        count * size};
  if (process_vm_writev(thread, here, count, &there, 1, 0) != (ssize_t)there.iov_len) return false;
  put_register(registers, register_in(store, 16), 0);
  registers->general.pc += sizeof store;
  set_registers(thread, registers);
  return true;
}
