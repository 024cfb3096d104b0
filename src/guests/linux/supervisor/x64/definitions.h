// The types and constants of ../base/processor.h for x64.
#pragma once
#include <linux/audit.h>
#include <sys/user.h>

#define MACHINE_NAME "x86_64"
#define AUDIT_ARCH_OF_MACHINE AUDIT_ARCH_X86_64

// The place of this argument of clone.
#define CLONE_CHILD_ID_AT 3

typedef struct user_regs_struct Registers;

// Code that makes a call and stops with SIGTRAP: syscall; int3.
#define CALL_AND_STOP 0xcc050fL

// The instruction that is planted at a site, and the si_code of its SIGTRAP.
typedef unsigned char Trap;
#define TRAP 0xcc
#define CODE_OF_TRAP SI_KERNEL

// Whether a watchpoint stops a thread before the access.
#define WATCHPOINTS_COME_EARLY false

#define CALL_ACCESS SYS_access
