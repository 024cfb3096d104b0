#pragma once
#include "../base/processor.h"

typedef uint32_t Instruction;

// As an operand, this register reads as zero. As the base of an address, it is the stack pointer.
#define ZERO_REGISTER 31

static inline Instruction instruction_at(const void *code, size_t index) {
  Instruction instruction = 0;
  memcpy(&instruction, (const char *)code + index * sizeof instruction, sizeof instruction);
  return instruction;
}

// The number of the register in the five bits from `bit` on.
static inline int register_in(Instruction instruction, int bit) {
  return (int)(instruction >> bit & 31);
}

static inline void put_register(Registers *registers, int number, uint64_t value) {
  if (number != ZERO_REGISTER) registers->general.x[number] = value;
}
