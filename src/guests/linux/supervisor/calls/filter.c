// The seccomp filter.
#include "calls.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/prctl.h>

static struct sock_filter program[2 * CALL_NUMBERS];
static unsigned short length;

static void load(size_t offset) {
  program[length++] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset);
}

static void decide(unsigned action) {
  program[length++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, action);
}

// Adds a conditional jump, with the number of instructions to skip if the test holds and if it fails.
static void branch(unsigned test, unsigned value, unsigned char if_so, unsigned char if_not) {
  program[length++] = (struct sock_filter)BPF_JUMP(BPF_JMP | test | BPF_K, value, if_so, if_not);
}

static void decide_by_flag(unsigned call, int argument, unsigned flag, unsigned if_set, unsigned if_clear) {
  branch(BPF_JEQ, call, 0, 4);
  load(offsetof(struct seccomp_data, args) + argument * sizeof(uint64_t));
  branch(BPF_JSET, flag, 0, 1);
  decide(if_set);
  decide(if_clear);
}

// Traps the call only if the argument has this value.
static void decide_by_value(unsigned call, int argument, unsigned value) {
  branch(BPF_JEQ, call, 0, 4);
  load(offsetof(struct seccomp_data, args) + argument * sizeof(uint64_t));
  branch(BPF_JEQ, value, 0, 1);
  decide(SECCOMP_RET_TRACE);
  decide(SECCOMP_RET_ALLOW);
}

void install_filter(void) {
  load(offsetof(struct seccomp_data, arch));
  branch(BPF_JEQ, AUDIT_ARCH_OF_MACHINE, 1, 0);
  decide(SECCOMP_RET_TRACE);
  load(offsetof(struct seccomp_data, nr));
  decide_by_flag(SYS_mmap, 3, MAP_ANONYMOUS, SECCOMP_RET_ALLOW, SECCOMP_RET_TRACE);
  decide_by_flag(SYS_mprotect, 2, PROT_WRITE, SECCOMP_RET_TRACE, SECCOMP_RET_ALLOW);
  decide_by_value(SYS_madvise, 2, MADV_REMOVE);
  for (unsigned number = 0; number < CALL_NUMBERS; number++) {
    if (!is_left_to_kernel(number) || (reports_uses && is_untrapped_use(number))) continue;
    branch(BPF_JEQ, number, 0, 1);
    decide(SECCOMP_RET_ALLOW);
  }
  decide(SECCOMP_RET_TRACE);
  MUST(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0));
  // Older kernels would otherwise slow the process down, to guard it against others.
  unsigned flags = SECCOMP_FILTER_FLAG_SPEC_ALLOW;
  MUST(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &(struct sock_fprog){length, program}));
}
