#pragma once
#include "../base/processor.h"

#define PUSH_FLAGS 0x9c
#define LONGEST_INSTRUCTION 15

// The length of the instruction, or 0 if it is invalid. It reads up to twice LONGEST_INSTRUCTION bytes.
size_t instruction_length(const unsigned char *code);
