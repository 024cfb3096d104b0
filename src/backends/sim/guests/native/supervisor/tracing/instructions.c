// The instructions that would reveal real time or hardware randomness: rdtsc, rdtscp and cpuid.
#include "tracing.h"

#include <asm/prctl.h>
#include <cpuid.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>

#define CYCLES_PER_NANOSECOND 2
#define BIT(number) (1U << (number))

typedef struct {
  unsigned leaf, subleaf, eax, ebx, ecx, edx;
} Identity;

static bool traps_own_cpuid;

// If the supervisor has the same flags as the threads, a switch between them need not rewrite the processor's
// registers.
void trap_own_instructions(void) {
#ifndef SANITIZED
  prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
  traps_own_cpuid = syscall(SYS_arch_prctl, ARCH_SET_CPUID, 0) == 0;
#endif
}

// Hides hardware randomness, transactional memory (which aborts at any interrupt), and the real processor's number.
static void censor(Identity *of) {
  if (of->leaf == 1) {
    of->ebx &= 0xffffff;
    of->ecx &= ~bit_RDRND;
  } else if (of->leaf == 7 && of->subleaf == 0) {
    of->ebx &= ~(bit_RDSEED | bit_RTM | bit_HLE);
    of->ecx &= ~(BIT(22) /* rdpid */ | BIT(5) /* umwait */);
  } else if (of->leaf == 0xb || of->leaf == 0x1f) {
    of->edx = 0;
  } else if (of->leaf == 0x1a || of->leaf == 0x8000001e) {
    of->eax = of->ebx = of->ecx = 0;
  }
}

// In a virtual machine the real instruction is slow, and glibc asks the same hundreds of times.
static Identity identify(unsigned leaf, unsigned subleaf) {
  static Identity known[128];
  static size_t count;
  for (size_t at = 0; at < count; at++) {
    if (known[at].leaf == leaf && known[at].subleaf == subleaf) return known[at];
  }
  Identity found = {.leaf = leaf, .subleaf = subleaf};
  if (traps_own_cpuid) syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1);
  __cpuid_count(leaf, subleaf, found.eax, found.ebx, found.ecx, found.edx);
  if (traps_own_cpuid) syscall(SYS_arch_prctl, ARCH_SET_CPUID, 0);
  censor(&found);
  if (count < COUNT(known)) known[count++] = found;
  return found;
}

bool emulate_instruction(Thread *thread) {
  siginfo_t cause;
  struct user_regs_struct at;
  unsigned char code[3] = {0};
  MUST(ptrace(PTRACE_GETSIGINFO, thread->id, 0, &cause));
  if (cause.si_code != SI_KERNEL) return false;
  get_registers(thread, &at);
  if (!peek(thread, at.rip, code, sizeof code) || code[0] != 0x0f) return false;
  bool is_rdtscp = code[1] == 0x01 && code[2] == 0xf9;
  if (code[1] == 0x31 || is_rdtscp) {
    uint64_t cycles = CYCLES_PER_NANOSECOND * read_clock(clock_page, CLOCK_MONOTONIC);
    at.rax = cycles & UINT32_MAX;
    at.rdx = cycles >> 32;
    if (is_rdtscp) at.rcx = 0;
    if (--clock_page->readings_left < 0) yield(thread, 0);
  } else if (code[1] == 0xa2) {
    Identity identity = identify(at.rax, at.rcx);
    at.rax = identity.eax;
    at.rbx = identity.ebx;
    at.rcx = identity.ecx;
    at.rdx = identity.edx;
  } else {
    return false;
  }
  at.rip += is_rdtscp ? 3 : 2;
  set_registers(thread, &at);
  return true;
}
