// Pauses a thread for a debugger: at a breakpoint, a watchpoint, a signal or after a step. See ../../gdb/README.md.
//
// It lies below everything else that moves a thread, and returns only the stops that would have come without it.
#include "tracing.h"

#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>

static Watchpoint watchpoints[WATCHPOINTS];
static uint32_t watchpoints_version;
static DriveOrder course;
static int64_t slice, slice_of_course;
static int exit_code;

void set_traps(const TrapsOrder *order) {
  debug_program(order->program);
  memset(watchpoints, 0, sizeof watchpoints);
  memcpy(watchpoints, order->watchpoints.at, least(sizeof watchpoints, order->watchpoints.length));
  watchpoints_version++;
}

static Address place_of(const Thread *thread) {
  Registers registers;
  get_registers(thread->id, &registers);
  return next_instruction(&registers);
}

// Whether the kernel has yet to finish the thread's call.
static bool is_in_call(const Thread *thread) {
  siginfo_t cause = {0};
  if (ptrace(PTRACE_GETSIGINFO, thread->id, 0, &cause) < 0 || cause.si_signo != SIGTRAP) return false;
  int event = cause.si_code >> 8;
  return event > 0 && event != PTRACE_EVENT_STOP;
}

void drive(const DriveOrder *order) {
  course = *order;
  slice_of_course = slice;
  Thread *stepped = thread_with((pid_t)order->stepped);
  if (!stepped || stepped->state == HAS_LEFT) return;
  stepped->passing = stepped->call.stage != FREE || is_in_call(stepped) ? place_of_call(stepped) : place_of(stepped);
}

// As in ../../gdb/driver.ts.
static void pause_at(Thread *thread, const char *cause, int detail, int touched) {
  ASK(Paused, .thread = thread->id, .process = thread->process->id, .address = (int64_t)place_of(thread),
      .cause = cause, .detail = detail, .touched = touched, .slice = slice, .is_new_slice = slice != slice_of_course);
  // The time that pauses cost the thread is no computation of its own.
  note_progress();
}

static void arrive(Thread *thread, const char *cause, int touched) {
  thread->passing = place_of(thread);
  pause_at(thread, cause, 0, touched);
}

void announce_exit(int code) {
  exit_code = code;
}

void begin_slice(Thread *thread) {
  int code = thread->call.number == SYS_exit_group ? exit_code : 0;
  slice++;
  if (thread->call.number == SYS_mmap) forget_mappings();
  if (!is_debugged(thread)) return;
  const Thread *stepped = thread_with((pid_t)course.stepped);
  bool is_step_lost = course.stepped && (!stepped || stepped->state == HAS_LEFT);
  if (code != 0) pause_at(thread, "exit", code, 0);
  else if (is_step_lost || (course.slice > 0 && slice >= course.slice)) pause_at(thread, "slice", 0, 0);
}

// An interrupt of the watchdog is dropped. It could come between the instruction and the stop that ends the step.
static int advance(Thread *thread, int request, int signal) {
  bool was_stepping = is_stepping;
  is_stepping = true;
  int status = proceed(thread, request, signal);
  while (is_interrupt(status)) status = proceed(thread, request, 0);
  is_stepping = was_stepping;
  return status;
}

static bool is_edge_of_call(int status) {
  return status != NO_STOP && WSTOPSIG(status) == (SIGTRAP | 0x80);
}

// What a move of the thread has led to.
typedef struct {
  int status;
  // Whether that is the end of a step.
  bool has_stepped;
} Move;

// A single step would leave its flag in the registers of a call. A child must not inherit breakpoints.
static Move step_through_call(Thread *thread, bool has_entered) {
  lift_breakpoints();
  int status = advance(thread, PTRACE_SYSCALL, 0);
  if (!has_entered && is_edge_of_call(status)) status = advance(thread, PTRACE_SYSCALL, 0);
  return (Move){status, is_edge_of_call(status)};
}

// With a signal, the step ends at the beginning of its handler.
static Move step_instruction(Thread *thread, int request, int signal) {
  Registers registers;
  Code code;
  if (is_in_call(thread)) return step_through_call(thread, true);
  get_registers(thread->id, &registers);
  peek_code(thread, next_instruction(&registers), code);
  if (!signal && is_call_instruction(code)) return step_through_call(thread, false);
  if (!signal && request == PTRACE_CONT && end_atomic_sequence(thread->id, &registers, code)) {
    return (Move){NO_STOP, true};
  }
  lift_breakpoint_at(next_instruction(&registers));
  int status = advance(thread, PTRACE_SINGLESTEP, signal);
  if (!is_trap(thread, status, TRAP_TRACE)) {
    return (Move){status, signal && status >> 8 == SIGTRAP && !is_trap(thread, status, CODE_OF_TRAP) &&
                              !is_trap(thread, status, TRAP_HWBKPT)};
  }
  hide_step(thread->id, code);
  return (Move){status, true};
}

static void arm_watchpoints(Thread *thread) {
  while (thread->watchpoints_version != watchpoints_version) {
    thread->watchpoints_version = watchpoints_version;
    bool is_armed = set_watchpoints(thread->id, watchpoints);
    if (!is_armed && watchpoints[0].at) pause_at(thread, "unwatched", 0, 0);
  }
}

// Forgets the instruction that the thread was passing if the supervisor has done it, or if it needs no step.
static void settle(Thread *thread) {
  if (thread->passing && thread->id == course.stepped && !is_in_call(thread) && place_of(thread) != thread->passing) {
    arrive(thread, "step", 0);
  }
  if (thread->id == course.stepped) thread->passing = thread->passing ?: place_of(thread);
  else if (thread->passing && (place_of(thread) != thread->passing || !has_breakpoint_at(thread->passing))) {
    thread->passing = 0;
  }
}

static bool is_forking(const Thread *thread) {
  return thread->call.number == SYS_clone && !thread->call.is_made && is_in_call(thread);
}

// Sets the thread back to the breakpoint, if it has run into one.
static bool has_hit_breakpoint(Thread *thread, int status) {
  Registers registers;
  if (!is_trap(thread, status, CODE_OF_TRAP)) return false;
  get_registers(thread->id, &registers);
  return_to_trap(&registers);
  if (!has_breakpoint_at(next_instruction(&registers))) return false;
  set_registers(thread->id, &registers);
  return true;
}

// True if the move ends in no stop for the caller, so that the thread moves on.
static bool move_once(Thread *thread, int request, int signal, int *status) {
  bool steps = thread->passing || is_forking(thread);
  if (!steps) plant_breakpoints();
  Move move = steps ? step_instruction(thread, request, signal) : (Move){proceed(thread, request, signal), false};
  *status = move.status;
  if (!steps && has_hit_breakpoint(thread, move.status)) {
    // The program makes a call once, however often the supervisor lets it try.
    if (thread->call.is_rewound && place_of(thread) == place_of_call(thread)) thread->passing = place_of(thread);
    else arrive(thread, "breakpoint", 0);
    return true;
  }
  bool is_of_hardware = is_trap(thread, move.status, TRAP_HWBKPT);
  bool may_touch = watchpoints[0].at && (is_of_hardware || is_trap(thread, move.status, TRAP_TRACE));
  int touched = may_touch ? touched_watchpoints(thread->id, watchpoints) : 0;
  if (touched && WATCHPOINTS_COME_EARLY) {
    set_watchpoints(thread->id, (Watchpoint[WATCHPOINTS]){0});
    thread->watchpoints_version = 0;
    move = step_instruction(thread, request, 0);
    *status = move.status;
    if (!move.has_stepped) return false;
  }
  if (move.has_stepped) thread->passing = 0;
  if (move.has_stepped && thread->id == course.stepped) arrive(thread, "step", touched);
  else if (touched) arrive(thread, "watchpoint", touched);
  return move.has_stepped ? request == PTRACE_CONT : touched && is_of_hardware;
}

static int move_thread(Thread *thread, int request, int signal) {
  if (signal && is_debugged(thread)) {
    thread->passing = 0;
    pause_at(thread, is_fatal(thread, signal) ? "fatal" : "signal", signal, 0);
    if (course.drops_signal) signal = 0;
  }
  // Any pause may end the debugging.
  for (int status = NO_STOP; is_debugged(thread); signal = 0) {
    settle(thread);
    arm_watchpoints(thread);
    if (!is_debugged(thread)) break;
    if (!move_once(thread, request, signal, &status)) return status;
  }
  if (thread->watchpoints_version) set_watchpoints(thread->id, (Watchpoint[WATCHPOINTS]){0});
  thread->watchpoints_version = 0;
  thread->passing = 0;
  return proceed(thread, request, signal);
}

int execute(Thread *thread, int request, int signal) {
  int status = move_thread(thread, request, signal);
  if (event_of(status) != PTRACE_EVENT_EXEC) return status;
  forget_mappings();
  thread->watchpoints_version = 0;
  return status;
}

void write_memory(const WriteMemoryOrder *order) {
  const Thread *thread = thread_with((pid_t)order->thread);
  TELL(Seen, .bytes = {"1", thread && overwrite(thread, order->address, order->bytes)});
}

// The supervisor keeps the registers of a thread in a call, and would put them back.
void write_registers(const WriteRegistersOrder *order) {
  Thread *thread = thread_with((pid_t)order->thread);
  struct iovec place = {(void *)order->bytes.at, order->bytes.length};
  bool is_free = thread && thread->call.stage == FREE && !is_in_call(thread);
  if (is_free) thread->passing = 0;
  TELL(Seen, .bytes = {"1", is_free && ptrace(PTRACE_SETREGSET, thread->id, order->set, &place) == 0});
}
