// What would reveal the real world: the counter, the random numbers, the keys that sign pointers, and the features.
#include "decoder.h"

#include <elf.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

// mrs has these upper bits for the system registers below. Without them it is udf, which traps and keeps the rest.
#define READ_OF_SYSTEM 0xd53b0000
#define LOWER_HALF 0xffff
#define DESTINATION 31

typedef enum {
  CNTFRQ = 0xe000,
  CNTVCT = 0xe040,
  CNTVCTSS = 0xe0c0,
  RNDR = 0x2400,
  RNDRRS = 0x2420,
} SystemRegister;

// Not in older headers.
#define SET_OF_ADDRESS_KEYS 0x407
#define SET_OF_GENERIC_KEY 0x408
#define SET_OF_ENABLED_KEYS 0x40a
#define AT_THIRD_FEATURES 29
#define AT_FOURTH_FEATURES 30

#define BIT(number) (1ULL << (number))
// A program sees only features that are known to be steady. The first word loses these: the registers that identify the
// core on which the thread happens to run, SVE, whose registers the kernel drops at will, and pointer authentication.
#define FIRST_FEATURES (UINT32_MAX & ~(BIT(11) | BIT(22) | BIT(30) | BIT(31)))
// dcpodp, flagm2, frint, i8mm, bf16, dgh, bti, afp and rpres.
#define SECOND_FEATURES (BIT(0) | BIT(7) | BIT(8) | BIT(13) | BIT(14) | BIT(15) | BIT(17) | BIT(20) | BIT(21))

// So many words on one side of an instruction must look like code. Random words do that about once in 20,000 times.
#define NEIGHBOURS 48

// The counter's trap would not outlast execve.
void trap_for_children(void) {
}

void trap_own_instructions(void) {
}

// From Linux 6.12 on. It also covers code that is made at run time.
long call_that_traps(uint64_t args[6]) {
  args[0] = PR_SET_TSC;
  args[1] = PR_TSC_SIGSEGV;
  return SYS_prctl;
}

// Signing then leaves a pointer as it is. The generic key cannot be turned off, nor can any before Linux 5.13. Each
// request fails on a machine that lacks its feature.
void replace_secrets(pid_t thread) {
  uint64_t zeros[8] = {0};
  ptrace(PTRACE_SETREGSET, thread, SET_OF_ENABLED_KEYS, &(struct iovec){zeros, sizeof *zeros});
  ptrace(PTRACE_SETREGSET, thread, SET_OF_ADDRESS_KEYS, &(struct iovec){zeros, sizeof zeros});
  ptrace(PTRACE_SETREGSET, thread, SET_OF_GENERIC_KEY, &(struct iovec){zeros, 2 * sizeof *zeros});
}

uint64_t censor_auxiliary(uint64_t type, uint64_t value) {
  if (type == AT_THIRD_FEATURES || type == AT_FOURTH_FEATURES) return 0;
  return type == AT_HWCAP ? value & FIRST_FEATURES : type == AT_HWCAP2 ? value & SECOND_FEATURES : value;
}

bool may_be_trapped_instruction(const siginfo_t *cause) {
  return cause->si_code == (cause->si_signo == SIGILL ? ILL_ILLOPC : SI_KERNEL);
}

static SystemRegister source_of(Instruction instruction) {
  return instruction & LOWER_HALF & ~DESTINATION;
}

static bool is_revealing(Instruction instruction) {
  if ((instruction & ~LOWER_HALF) != READ_OF_SYSTEM) return false;
  SystemRegister source = source_of(instruction);
  return source == CNTFRQ || source == CNTVCT || source == CNTVCTSS || source == RNDR || source == RNDRRS;
}

// The counter counts nanoseconds.
bool emulate_instruction(Registers *registers, const unsigned char *code, uint64_t *counter_readings) {
  Instruction instruction = instruction_at(code, 0);
  if (instruction <= LOWER_HALF) instruction |= READ_OF_SYSTEM;
  if (!is_revealing(instruction)) return false;
  SystemRegister source = source_of(instruction);
  uint64_t value = SECOND;
  if (source == RNDR || source == RNDRRS) {
    value = draw(FOR_PROGRAM);
    // That tells of success.
    forget_conditions(registers);
  } else if (source != CNTFRQ) {
    value = read_counter(1, counter_readings);
  }
  put_register(registers, register_in(instruction, 0), value);
  registers->general.pc += sizeof instruction;
  return true;
}

bool may_be_planted(Trap found) {
  return found == TRAP || (found <= LOWER_HALF && is_revealing(found | READ_OF_SYSTEM));
}

// Three of the sixteen main groups of encodings have nothing that compilers emit, except for zeros as padding.
static bool looks_like_code(const char *text, size_t from, size_t to) {
  for (size_t at = from; at < to; at++) {
    Instruction word = instruction_at(text, at);
    unsigned group = word >> 25 & 15;
    if (word > LOWER_HALF && (group == 0 || group == 1 || group == 3)) return false;
  }
  return true;
}

// Assembly may keep tables of constants among its code.
bool find_revealing_instruction(Bytes text, Revealing *found) {
  size_t count = text.length / sizeof(Instruction);
  for (size_t at = (found->offset + sizeof(Instruction) - 1) / sizeof(Instruction); at < count; at++) {
    Instruction instruction = instruction_at(text.at, at);
    if (!is_revealing(instruction)) continue;
    bool is_sure = looks_like_code(text.at, at - least(at, NEIGHBOURS), at) ||
                   looks_like_code(text.at, at, least(count, at + NEIGHBOURS));
    *found = (Revealing){at * sizeof instruction, instruction & LOWER_HALF, is_sure};
    return true;
  }
  return false;
}
