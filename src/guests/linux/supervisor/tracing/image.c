// Removes from a new program everything that would differ between runs: the kernel's vDSO, its random bytes and
// keys, and what the processor reveals.
#include "tracing.h"

#include <elf.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#define UNUSED_STACK_BYTES 256

// Makes a call in the process, whose next instructions are CALL_AND_STOP.
static long inject(Thread *thread, long number, const uint64_t args[6]) {
  Registers at = thread->registers;
  prepare_call(&at, number, args);
  set_registers(thread->id, &at);
  for (;;) {
    int status = proceed(thread, PTRACE_CONT, 0);
    if (status == NO_STOP) fail("a process died while it was prepared");
    if (event_of(status) != 0) continue;
    if (WSTOPSIG(status) == SIGTRAP) break;
    thread->signal = WSTOPSIG(status);
  }
  get_registers(thread->id, &at);
  return call_result(&at);
}

static void map_vdso(Thread *thread) {
  Address path = stack_pointer(&thread->registers) - UNUSED_STACK_BYTES;
  poke(thread, path, VDSO_FILE, sizeof VDSO_FILE);
  long file = inject(thread, SYS_openat, (uint64_t[6]){AT_FDCWD, path, O_RDWR});
  uint64_t rights = PROT_READ | PROT_WRITE | PROT_EXEC;
  long at = inject(thread, SYS_mmap, (uint64_t[6]){VDSO_ADDRESS, VDSO_BYTES, rights, MAP_SHARED | MAP_FIXED, file});
  errno = (int)-least(file, at);
  if (at != VDSO_ADDRESS) fail("mapping the vDSO");
  inject(thread, SYS_close, (uint64_t[6]){file});
}

uint64_t word_at(const Thread *thread, Address at) {
  uint64_t word = 0;
  if (!peek(thread, at, &word, sizeof word)) fail("reading the stack of a new program");
  return word;
}

uint64_t shown_auxiliary(uint64_t type, uint64_t value) {
  return type == AT_SYSINFO_EHDR ? VDSO_ADDRESS : censor_auxiliary(type, value);
}

// The stack holds argc, the arguments, 0, the environment, 0 and the auxiliary vector.
Address auxiliary_vector_of(const Thread *thread) {
  const size_t word = sizeof(uint64_t);
  Address at = stack_pointer(&thread->registers) + (word_at(thread, stack_pointer(&thread->registers)) + 2) * word;
  while (word_at(thread, at) != 0) at += word;
  return at + word;
}

static void edit_auxiliary_vector(const Thread *thread) {
  const size_t word = sizeof(uint64_t);
  for (Address at = auxiliary_vector_of(thread);; at += 2 * word) {
    uint64_t type = word_at(thread, at);
    if (type == AT_NULL) return;
    uint64_t value = word_at(thread, at + word);
    uint64_t shown = shown_auxiliary(type, value);
    if (shown != value) poke(thread, at + word, &shown, word);
    if (type != AT_RANDOM) continue;
    char bytes[16];
    draw_bytes(bytes, sizeof bytes);
    poke(thread, value, bytes, sizeof bytes);
  }
}

void adopt_image(Thread *thread) {
  if (proceed(thread, PTRACE_SYSCALL, 0) == NO_STOP) return;
  begin_call(thread);
  thread->call.stage = FREE;
  Address entry = next_instruction(&thread->registers);
  long code = ptrace(PTRACE_PEEKTEXT, thread->id, entry, 0);
  MUST(ptrace(PTRACE_POKETEXT, thread->id, entry, CALL_AND_STOP));
  uint64_t args[6] = {0};
  inject(thread, call_that_traps(args), args);
  map_vdso(thread);
  MUST(ptrace(PTRACE_POKETEXT, thread->id, entry, code));
  set_registers(thread->id, &thread->registers);
  replace_secrets(thread->id);
  edit_auxiliary_vector(thread);
  thread->cleared_at_exit = 0;
  thread->process->has_new_image = true;
  thread->process->has_detours = false;
  memset(thread->process->callers, 0, sizeof thread->process->callers);
  recognize_runtime(thread->process);
  trap_revealing_instructions(thread, 0, UINT64_MAX);
  release_vfork(thread->process);
  mark_change(OF_CLOSING);
}
