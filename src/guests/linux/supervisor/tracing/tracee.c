// Moves one thread from stop to stop.
#include "tracing.h"

#include <sched.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

// With many more turns, two jobs would often wait for one processor while another is idle.
#define TURNS_ON_ONE_PROCESSOR 16

static int processor = -1;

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

Call trapped_call(long number) {
  return (Call){.stage = TRAPPED, .number = number, .name = "", .deadline = NO_DEADLINE, .subject = -1};
}

void begin_call(Thread *thread) {
  get_registers(thread->id, &thread->registers);
  if (!is_for_64_bits(&thread->registers)) unsupported("Build it for 64 bits.", "started a program for 32 bits");
  Call next = trapped_call(call_number(&thread->registers));
  call_arguments(&thread->registers, next.args);
  const Call *last = &thread->call;
  if (last->defers_signals) MUST(ptrace(PTRACE_SETSIGMASK, thread->id, sizeof last->own_mask, &last->own_mask));
  // A repeated call keeps its deadline. A signal's handler may have come between.
  if (last->is_rewound && next.number == last->number && memcmp(next.args, last->args, sizeof next.args) == 0) {
    next.deadline = last->deadline;
    next.is_repeat = true;
  }
  thread->call = next;
}

Address place_of_call(const Thread *thread) {
  Registers registers = thread->registers;
  rewind_call(&registers);
  return next_instruction(&registers);
}

long make_call(Thread *thread) {
  Registers at_exit;
  int status = proceed(thread, PTRACE_SYSCALL, 0);
  if (status == NO_STOP) return WAIT;
  if (WSTOPSIG(status) != (SIGTRAP | 0x80)) fail("call %ld ended in the stop %#x", thread->call.number, status);
  thread->call.is_made = true;
  get_registers(thread->id, &at_exit);
  return call_result(&at_exit);
}

long make_other_call(Thread *thread, long number, const uint64_t args[6]) {
  Registers other = thread->registers;
  replace_call(&other, number, args);
  set_registers(thread->id, &other);
  return make_call(thread);
}

static void put_answer(Thread *thread) {
  Call *call = &thread->call;
  bool may_restart = call->result <= -ERESTARTSYS && call->result >= -LAST_RESTART_ERROR;
  if (may_restart && !call->is_made) make_other_call(thread, -1, call->args);
  Registers answered = thread->registers;
  finish_call(&answered, call->result, may_restart);
  set_registers(thread->id, &answered);
}

// Lets the thread trap again in a call that the kernel has already attempted without result.
static void repeat_call(Thread *thread) {
  Registers before = thread->registers;
  Call *call = &thread->call;
  call->is_rewound = true;
  // A handler that ran now would not interrupt the call. Linux too tries the call first, and then looks for signals.
  if (thread->has_mail) {
    MUST(ptrace(PTRACE_GETSIGMASK, thread->id, sizeof call->own_mask, &call->own_mask));
    MUST(ptrace(PTRACE_SETSIGMASK, thread->id, sizeof(uint64_t), &(uint64_t){UINT64_MAX}));
    call->defers_signals = true;
  }
  rewind_call(&before);
  set_registers(thread->id, &before);
}

int resume(Thread *thread) {
  if (thread->call.stage == ANSWERED) put_answer(thread);
  else if (thread->call.stage == TRAPPED) repeat_call(thread);
  thread->call.stage = FREE;
  int signal = thread->signal;
  thread->signal = 0;
  return execute(thread, PTRACE_CONT, signal);
}

bool is_trap(const Thread *thread, int status, int code) {
  siginfo_t cause = {0};
  return status >> 8 == SIGTRAP && ptrace(PTRACE_GETSIGINFO, thread->id, 0, &cause) == 0 && cause.si_code == code;
}

bool is_interrupt(int status) {
  return event_of(status) == PTRACE_EVENT_STOP && WSTOPSIG(status) == SIGTRAP;
}

bool emulate_trapped_instruction(Thread *thread) {
  siginfo_t cause;
  Registers registers;
  Code code;
  MUST(ptrace(PTRACE_GETSIGINFO, thread->id, 0, &cause));
  if (!may_be_trapped_instruction(&cause)) return false;
  get_registers(thread->id, &registers);
  peek_code(thread, next_instruction(&registers), code);
  if (!emulate_instruction(&registers, code, &thread->counter_readings)) return false;
  set_registers(thread->id, &registers);
  if (clock_page->readings_left < 0) yield(thread, 0);
  return true;
}
