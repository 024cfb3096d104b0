#include "loops.h"

#include <sys/ptrace.h>

#define LONGEST_ATOMIC_SEQUENCE 16

void look(Walk *walk) {
  get_registers(walk->thread->id, &walk->registers);
  forget_tracing(&walk->registers);
}

bool are_equal(const Registers *one, const Registers *other) {
  return memcmp(one, other, sizeof *one) == 0;
}

bool is_breakpoint(const Thread *thread, int status) {
  return is_trap(thread, status, TRAP_HWBKPT);
}

bool is_where_parked(const Walk *walk) {
  const Spin *spin = &walk->thread->spin;
  return spin->parks_left > 0 && next_instruction(&walk->registers) == next_instruction(&spin->registers);
}

static bool has_arrived(Walk *walk, int status, bool by_step) {
  bool is_ours = is_trap(walk->thread, status, by_step ? TRAP_TRACE : TRAP_HWBKPT);
  if (is_ours) look(walk);
  if (is_ours && (by_step || !is_where_parked(walk))) return true;
  walk->other_stop = status;
  return false;
}

bool pass_breakpoint(Walk *walk, int slot) {
  pid_t id = walk->thread->id;
  Address at = next_instruction(&walk->registers);
  if (!is_caught_by_breakpoint(id, slot, &walk->registers)) return true;
  set_breakpoint(id, slot, 0);
  bool has_passed = step(walk);
  set_breakpoint(id, slot, at);
  return has_passed;
}

bool run_to_probe(Walk *walk) {
  return pass_breakpoint(walk, PROBE) && has_arrived(walk, execute(walk->thread, PTRACE_CONT, 0), false);
}

// An instruction that would see the step runs to a breakpoint behind it instead.
static bool step_once(Walk *walk, const Code code) {
  Thread *thread = walk->thread;
  Address at = next_instruction(&walk->registers);
  size_t length = length_if_unsteppable(code);
  if (length > 0 && !set_breakpoint(thread->id, PROBE, at + length)) return false;
  int status = NO_STOP;
  is_stepping = true;
  do status = execute(thread, length > 0 ? PTRACE_CONT : PTRACE_SINGLESTEP, 0);
  while (event_of(status) == PTRACE_EVENT_STOP);
  is_stepping = false;
  if (length > 0) set_breakpoint(thread->id, PROBE, 0);
  return has_arrived(walk, status, length == 0);
}

// No other thread runs meanwhile. So a sequence that this step has begun may succeed, although it was stopped.
static bool step_through_sequence(Walk *walk, Code code) {
  bool has_begun = begins_atomic_sequence(code);
  for (int done = 0; done < LONGEST_ATOMIC_SEQUENCE; done++) {
    if (has_begun && end_atomic_sequence(walk->thread->id, &walk->registers, code)) break;
    if (!step_once(walk, code)) return false;
    peek_code(walk->thread, next_instruction(&walk->registers), code);
    if (!is_in_atomic_sequence(code)) break;
  }
  return true;
}

bool step(Walk *walk) {
  Code code;
  peek_code(walk->thread, next_instruction(&walk->registers), code);
  return begins_atomic_sequence(code) ? step_through_sequence(walk, code) : step_once(walk, code);
}

bool leave_atomic_sequence(Walk *walk) {
  Code code;
  peek_code(walk->thread, next_instruction(&walk->registers), code);
  return !is_in_atomic_sequence(code) || step_through_sequence(walk, code);
}

static int compare_values(const void *one, const void *other) {
  return (*(const uint64_t *)one > *(const uint64_t *)other) - (*(const uint64_t *)one < *(const uint64_t *)other);
}

long lowest_unique(const uint64_t *values, size_t count) {
  uint64_t *sorted = memcpy(allocate(count * sizeof *values), values, count * sizeof *values);
  qsort(sorted, count, sizeof *sorted, compare_values);
  size_t at = 0;
  while (at < count && ((at > 0 && sorted[at - 1] == sorted[at]) || (at + 1 < count && sorted[at + 1] == sorted[at])))
    at++;
  long place = at < count ? 0 : -1;
  while (place >= 0 && values[place] != sorted[at]) place++;
  free(sorted);
  return place;
}
