// Parks a thread that is in a loop, at a place that the seed chooses. From there on, a breakpoint counts its rounds.
//
// Any other loop cannot be told from a long computation. After seconds, it is preempted wherever it is, and the
// simulator learns that the run may not replay.
#include "loops.h"

#include <sys/ptrace.h>
#include <sys/wait.h>

// A parked thread is parked again once it has come back so often. The loop is forgotten after so many parks, because it
// may do work that only memory shows.
#define RETURNS_TO_PARK 2
#define MOST_PARKS 256
#define MOST_FURTHER_STEPS 64

// When a loop is searched for counters: once after the first time, and once after the second.
static const Nanos COUNTING_NANOS[] = {80 * MILLISECOND, 300 * MILLISECOND};
#define PATIENCE_NANOS (3 * SECOND)
#define PATIENCE_IN_DOUBT_NANOS (500 * MILLISECOND)

#define FIRST_PARK_NANOS (250 * MICROSECOND)
#define LONGEST_PARK_NANOS (4 * MILLISECOND)
#define LONGEST_PARK_IN_DOUBT_NANOS (20 * MILLISECOND)

static bool is_in_doubt;

static void doubt(const Thread *thread) {
  if (!is_in_doubt) TELL(Preempted, .stack = stack_of(thread));
  is_in_doubt = true;
}

static void rest(Thread *thread, Nanos longest) {
  Nanos duration = least(FIRST_PARK_NANOS << least(thread->spin.parks++, 16), longest);
  thread->spin.searches = 0;
  charge(thread, duration);
  park(thread, after(duration), 0);
}

static void forget_loop(Thread *thread) {
  if (thread->spin.parks_left > 0) set_breakpoint(thread->id, KNOWN, 0);
  thread->spin.parks_left = 0;
}

static bool is_in_repeated_instruction(const Walk *walk) {
  Code code;
  peek_code(walk->thread, next_instruction(&walk->registers), code);
  return is_repeated(code);
}

// The place changes from park to park, because the thread may hold a lock in a part of its loop.
static void park_after(Walk *walk, size_t steps, int parks_left) {
  Thread *thread = walk->thread;
  Spin *spin = &thread->spin;
  forget_loop(thread);
  for (size_t done = 0; done < steps || is_in_repeated_instruction(walk); done++) {
    if (!step(walk)) return;
  }
  set_registers(thread->id, &walk->registers);
  spin->registers = walk->registers;
  spin->returns = spin->misses = 0;
  if (parks_left > 0 && set_breakpoint(thread->id, KNOWN, next_instruction(&walk->registers))) {
    spin->parks_left = parks_left;
  }
  rest(thread, LONGEST_PARK_NANOS);
}

static void pass_known_place(Walk *walk) {
  Spin *spin = &walk->thread->spin;
  bool is_back = spin->counts ? stack_pointer(&walk->registers) == stack_pointer(&spin->registers)
                              : are_equal(&walk->registers, &spin->registers);
  spin->misses = is_back ? 0 : spin->misses + 1;
  if (spin->misses > spin->length) {
    forget_loop(walk->thread);
  } else if (is_back && spin->returns++ == RETURNS_TO_PARK) {
    park_after(walk, draw(FOR_SCHEDULE) % least(spin->length, MOST_FURTHER_STEPS), spin->parks_left - 1);
  } else {
    pass_breakpoint(walk, KNOWN);
  }
}

static void preempt_by_real_time(Thread *thread) {
  doubt(thread);
  quicken_watchdog();
  thread->spin.is_timed = true;
  rest(thread, LONGEST_PARK_IN_DOUBT_NANOS);
}

static void examine(Walk *walk) {
  Thread *thread = walk->thread;
  Spin *spin = &thread->spin;
  if (spin->is_timed || silent_cpu() > (is_in_doubt ? PATIENCE_IN_DOUBT_NANOS : PATIENCE_NANOS)) {
    return preempt_by_real_time(thread);
  }
  // The kernel may be about to restart the call.
  if (call_number(&walk->registers) >= 0 && call_result(&walk->registers) <= -ERESTARTSYS) return;
  if (!leave_atomic_sequence(walk)) return;
  bool counts = spin->searches < COUNT(COUNTING_NANOS) && free_cpu() >= COUNTING_NANOS[spin->searches];
  spin->searches += counts;
  begin_probe(thread);
  Loop loop = counts ? find_counting_loop(walk) : find_repeating_loop(walk);
  end_probe(thread);
  if (loop.length == 0) return;
  if (loop.is_in_doubt) doubt(thread);
  spin->length = loop.length;
  spin->counts = counts;
  size_t further = draw(FOR_SCHEDULE) % loop.length;
  park_after(walk, counts ? loop.to_origin + further : (loop.to_origin + further) % loop.length, MOST_PARKS);
}

int preempt_if_spinning(Thread *thread, int status) {
  for (;;) {
    if (!is_interrupt(status) && !is_breakpoint(thread, status)) return status;
    Walk walk = {.thread = thread, .other_stop = NO_STOP};
    look(&walk);
    if (is_interrupt(status)) examine(&walk);
    else if (is_where_parked(&walk)) pass_known_place(&walk);
    status = walk.other_stop;
  }
}

void leave_spin(Thread *thread) {
  forget_loop(thread);
  thread->spin.parks = 0;
  thread->spin.searches = 0;
  thread->spin.is_timed = false;
}
