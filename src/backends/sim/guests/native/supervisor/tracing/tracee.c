// Moves one thread from stop to stop.
#include "tracing.h"

#include <sched.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#define SYSCALL_INSTRUCTION_BYTES 2
#define CODE_SEGMENT_64 0x33
#define TURNS_ON_ONE_PROCESSOR 256

static int processor = -1;

int event_of(int status) {
  return status == NO_STOP ? 0 : status >> 16;
}

void get_registers(const Thread *thread, struct user_regs_struct *registers) {
  MUST(ptrace(PTRACE_GETREGS, thread->id, 0, registers));
}

void set_registers(const Thread *thread, const struct user_regs_struct *registers) {
  MUST(ptrace(PTRACE_SETREGS, thread->id, 0, registers));
}

static void pin(pid_t id) {
  cpu_set_t one;
  CPU_ZERO(&one);
  CPU_SET(processor, &one);
  sched_setaffinity(id, sizeof one, &one);
}

void settle_on_processor(void) {
  static cpu_set_t allowed;
  static uint64_t turns;
  if (turns == 0) sched_getaffinity(0, sizeof allowed, &allowed);
  if (turns % TURNS_ON_ONE_PROCESSOR == 0) {
    processor = sched_getcpu();
    pin(0);
  }
  // Unpin now and then, so that the kernel can choose a better processor.
  if (++turns % TURNS_ON_ONE_PROCESSOR == 0) sched_setaffinity(0, sizeof allowed, &allowed);
}

int proceed(Thread *thread, int request, int signal) {
  if (thread->processor != processor) pin(thread->id);
  thread->processor = processor;
  MUST(ptrace(request, thread->id, 0, (long)signal));
  return await_stop(thread);
}

void begin_call(Thread *thread) {
  struct user_regs_struct *at = &thread->registers;
  get_registers(thread, at);
  if (at->cs != CODE_SEGMENT_64) unsupported("Build it for x64.", "started a program for 32 bits");
  thread->call = (Call){
      .stage = TRAPPED,
      .number = (long)at->orig_rax,
      .args = {at->rdi, at->rsi, at->rdx, at->r10, at->r8, at->r9},
      .deadline = NO_DEADLINE,
  };
}

long make_call(Thread *thread) {
  struct user_regs_struct at_exit;
  int status = proceed(thread, PTRACE_SYSCALL, 0);
  if (status == NO_STOP) return WAIT;
  if (WSTOPSIG(status) != (SIGTRAP | 0x80)) fail("call %ld ended in the stop %#x", thread->call.number, status);
  thread->call.is_made = true;
  get_registers(thread, &at_exit);
  return (long)at_exit.rax;
}

long make_other_call(Thread *thread, long number, const uint64_t args[6]) {
  struct user_regs_struct other = thread->registers;
  other.orig_rax = number;
  other.rdi = args[0];
  other.rsi = args[1];
  other.rdx = args[2];
  other.r10 = args[3];
  other.r8 = args[4];
  other.r9 = args[5];
  set_registers(thread, &other);
  return make_call(thread);
}

static void put_answer(Thread *thread) {
  Call *call = &thread->call;
  // The kernel restarts a call only if it still has its number, and skips it only if it has none.
  bool may_restart = call->result <= -ERESTARTSYS && call->result >= -LAST_RESTART_ERROR;
  if (may_restart && !call->is_made) make_other_call(thread, -1, call->args);
  struct user_regs_struct answered = thread->registers;
  answered.orig_rax = may_restart ? call->number : -1;
  answered.rax = call->result;
  set_registers(thread, &answered);
}

// Rewinds the thread so that it traps again in a call that the kernel has already attempted without result.
static void rewind_call(Thread *thread) {
  struct user_regs_struct before = thread->registers;
  before.rip -= SYSCALL_INSTRUCTION_BYTES;
  before.rax = thread->call.number;
  before.orig_rax = -1;
  set_registers(thread, &before);
}

int resume(Thread *thread) {
  if (thread->call.stage == ANSWERED) put_answer(thread);
  else if (thread->call.stage == TRAPPED) rewind_call(thread);
  thread->call.stage = FREE;
  int signal = thread->signal;
  thread->signal = 0;
  return proceed(thread, PTRACE_CONT, signal);
}
