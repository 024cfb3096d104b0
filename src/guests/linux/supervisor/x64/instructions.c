// The instructions that would reveal the real world: rdtsc, rdtscp, cpuid, rdrand and rdseed.
#include "decoder.h"

#include <asm/prctl.h>
#include <cpuid.h>
#include <emmintrin.h>
#include <sys/prctl.h>

#define CYCLES_PER_NANOSECOND 2
#define BIT(number) (1U << (number))

#define ESCAPE 0x0f
#define OPERAND_SIZE 0x66
// hlt, in place of the first byte of rdrand and rdseed.
#define RANDOM_TRAP 0xf4
#define CARRY_FLAG 0x1
// So many bytes before an instruction must decode. Random bytes do that about once in 10,000 times.
#define LEAD_BYTES 256

typedef struct {
  unsigned leaf, subleaf, eax, ebx, ecx, edx;
} Identity;

static bool traps_own_cpuid;

void trap_for_children(void) {
  MUST(prctl(PR_SET_TSC, PR_TSC_SIGSEGV));
}

long call_that_traps(uint64_t args[6]) {
  args[0] = ARCH_SET_CPUID;
  args[1] = 0;
  return SYS_arch_prctl;
}

// If the supervisor has the same flags as the threads, a switch between them need not rewrite the processor's
// registers.
void trap_own_instructions(void) {
#ifndef SANITIZED
  trap_for_children();
  traps_own_cpuid = syscall(SYS_arch_prctl, ARCH_SET_CPUID, 0) == 0;
#endif
}

void replace_secrets(pid_t thread) {
}

// Programs ask cpuid instead.
uint64_t censor_auxiliary(uint64_t type, uint64_t value) {
  return value;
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

static bool is_rex(unsigned char byte) {
  return (byte & 0xf0) == 0x40;
}

// rdrand and rdseed are 0f c7 with a ModRM from f0 on, perhaps after the prefixes 66 and REX.
static size_t prefixes_of_random(const unsigned char *code) {
  size_t count = code[0] == OPERAND_SIZE;
  return count + is_rex(code[count]);
}

static bool is_random(const unsigned char *opcode, unsigned char first) {
  return opcode[0] == first && opcode[1] == 0xc7 && opcode[2] >= 0xf0;
}

static void draw_into_register(Registers *at, const unsigned char *code) {
  unsigned long long *const BY_NUMBER[] = {&at->rax, &at->rcx, &at->rdx, &at->rbx, &at->rsp, &at->rbp,
                                           &at->rsi, &at->rdi, &at->r8,  &at->r9,  &at->r10, &at->r11,
                                           &at->r12, &at->r13, &at->r14, &at->r15};
  size_t prefixes = prefixes_of_random(code);
  int rex = prefixes > 0 && is_rex(code[prefixes - 1]) ? code[prefixes - 1] : 0;
  unsigned long long *to = BY_NUMBER[(code[prefixes + 2] & 7) | (rex & 1) << 3];
  uint64_t bits = draw(FOR_PROGRAM);
  *to = rex & 8 ? bits : code[0] == OPERAND_SIZE ? (*to & ~0xffffULL) | (uint16_t)bits : (uint32_t)bits;
  forget_conditions(at);
  at->eflags |= CARRY_FLAG;
  at->rip += prefixes + 3;
}

bool may_be_trapped_instruction(const siginfo_t *cause) {
  return cause->si_signo == SIGSEGV && cause->si_code == SI_KERNEL;
}

bool emulate_instruction(Registers *at, const unsigned char *code, uint64_t *counter_readings) {
  bool is_rdtscp = code[0] == ESCAPE && code[1] == 0x01 && code[2] == 0xf9;
  if ((code[0] == ESCAPE && code[1] == 0x31) || is_rdtscp) {
    uint64_t cycles = read_counter(CYCLES_PER_NANOSECOND, counter_readings);
    at->rax = cycles & UINT32_MAX;
    at->rdx = cycles >> 32;
    if (is_rdtscp) at->rcx = 0;
    at->rip += is_rdtscp ? 3 : 2;
  } else if (code[0] == ESCAPE && code[1] == 0xa2) {
    Identity identity = identify(at->rax, at->rcx);
    at->rax = identity.eax;
    at->rbx = identity.ebx;
    at->rcx = identity.ecx;
    at->rdx = identity.edx;
    at->rip += 2;
  } else if (is_random(code + prefixes_of_random(code), RANDOM_TRAP)) {
    draw_into_register(at, code);
  } else {
    return false;
  }
  return true;
}

bool may_be_planted(Trap found) {
  return found == TRAP || found == RANDOM_TRAP;
}

typedef enum { UNDECODABLE, INSIDE_ANOTHER, AN_OPCODE } Reading;

// What the byte at `offset` is, if an instruction begins at `start`.
static Reading read_from(const unsigned char *code, size_t start, size_t offset) {
  for (;;) {
    size_t length = instruction_length(code + start);
    if (length == 0) return UNDECODABLE;
    if (start + length > offset) return start + prefixes_of_random(code + start) == offset ? AN_OPCODE : INSIDE_ANOTHER;
    start += length;
  }
}

// Whether the next instruction tests the carry flag, which tells if there was a random number: jc, jnc, setc or setnc.
static bool tests_carry(const unsigned char *code) {
  code += is_rex(code[0]);
  return code[0] == ESCAPE ? (code[1] & 0xee) == 0x82 : (code[0] & 0xfe) == 0x72;
}

// The offset of the next 0f c7, or at least `end`. Each start of a process searches all its code, and memmem is slow.
static size_t next_candidate(const unsigned char *code, size_t offset, size_t end) {
  for (; offset < end; offset += sizeof(__m128i)) {
    __m128i firsts = _mm_cmpeq_epi8(_mm_loadu_si128((const void *)(code + offset)), _mm_set1_epi8(ESCAPE));
    __m128i seconds = _mm_cmpeq_epi8(_mm_loadu_si128((const void *)(code + offset + 1)), _mm_set1_epi8((char)0xc7));
    int matches = _mm_movemask_epi8(_mm_and_si128(firsts, seconds));
    if (matches) return offset + __builtin_ctz(matches);
  }
  return end;
}

// A decoder that begins inside an instruction finds the true boundaries after a few more. So all starts must agree.
bool find_revealing_instruction(Bytes text, Revealing *found) {
  const unsigned char *code = (const unsigned char *)text.at;
  size_t end = text.length > 2 * LONGEST_INSTRUCTION ? text.length - 2 * LONGEST_INSTRUCTION : 0;
  for (size_t offset = found->offset; (offset = next_candidate(code, offset, end)) + 1 < end; offset++) {
    const unsigned char *match = code + offset;
    if (!is_random(match, ESCAPE)) continue;
    int votes[3] = {0};
    for (size_t lead = LEAD_BYTES; lead < LEAD_BYTES + LONGEST_INSTRUCTION; lead++) {
      votes[read_from(code, offset > lead ? offset - lead : 0, offset)]++;
    }
    *found = (Revealing){offset, RANDOM_TRAP, votes[AN_OPCODE] > 0 && votes[INSIDE_ANOTHER] == 0};
    if (found->is_sure || (tests_carry(match + 3) && (votes[AN_OPCODE] > 0 || votes[INSIDE_ANOTHER] == 0))) return true;
  }
  return false;
}
