// The types and constants of ../base/processor.h for arm64.
#pragma once
#include <linux/audit.h>
#include <stdint.h>

#define MACHINE_NAME "aarch64"
#define AUDIT_ARCH_OF_MACHINE AUDIT_ARCH_AARCH64

// The place of this argument of clone.
#define CLONE_CHILD_ID_AT 4

typedef struct {
  struct {
    uint64_t x[31], sp, pc, pstate;
  } general;
  // The kernel keeps it apart from the registers.
  int32_t call;
  int32_t is_for_64_bits;
} Registers;

// Code that makes a call and stops with SIGTRAP: svc #0; brk #0.
#define CALL_AND_STOP 0xd4200000d4000001UL

// The instruction that is planted at a site, and the si_code of its SIGTRAP.
typedef uint32_t Trap;
#define TRAP 0xd4200000
#define CODE_OF_TRAP TRAP_BRKPT

// Whether a watchpoint stops a thread before the access.
#define WATCHPOINTS_COME_EARLY true

// This processor has only faccessat.
#define CALL_ACCESS (-2)
