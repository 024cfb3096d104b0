// If a thread's registers and memory repeat, the number of rounds has had no effect.
#include "loops.h"

#define LONGEST_LOOP 200000
// A probe may pass its breakpoint once for each so much CPU time. So it slows a computation by about a tenth.
#define CPU_NANOS_PER_PASS (200 * MICROSECOND)
#define FEWEST_PASSES 16
#define STACK_BYTES 2048

static uint64_t hash_of_stack(const Walk *walk) {
  char top[STACK_BYTES] = {0};
  peek(walk->thread, stack_pointer(&walk->registers), top, sizeof top);
  return hash_bytes(0, top, sizeof top);
}

// Runs until the registers are the same again. False also if the top of the stack has changed: an interpreter counts
// there, and it costs far less to compare than all memory.
static bool come_back(Walk *walk) {
  Registers first = walk->registers;
  uint64_t stack = hash_of_stack(walk);
  for (long passes = FEWEST_PASSES + least(silent_cpu(), SECOND / 10) / CPU_NANOS_PER_PASS;
       passes > 0 && run_to_probe(walk); passes--) {
    if (are_equal(&walk->registers, &first)) return hash_of_stack(walk) == stack;
  }
  return false;
}

static bool repeats(Walk *walk) {
  static Snapshot before;
  Thread *thread = walk->thread;
  if (!set_breakpoint(thread->id, PROBE, next_instruction(&walk->registers))) return false;
  bool does = run_to_probe(walk) && come_back(walk);
  if (does) take_snapshot(thread, &before);
  does = does && come_back(walk) && changed_blocks(thread, &before, NULL, 0) == 0;
  set_breakpoint(thread->id, PROBE, 0);
  return does;
}

// The origin has the lowest registers among those that occur only once in a round.
Loop find_repeating_loop(Walk *walk) {
  static uint64_t states[LONGEST_LOOP];
  if (!repeats(walk)) return (Loop){0};
  Registers first = walk->registers;
  size_t length = 0;
  do {
    if (length == LONGEST_LOOP) return (Loop){0};
    states[length++] = hash_bytes(0, &walk->registers, sizeof(Registers));
    if (!step(walk)) return (Loop){0};
  } while (!are_equal(&walk->registers, &first));
  long origin = lowest_unique(states, length);
  return origin < 0 ? (Loop){0} : (Loop){.length = length, .to_origin = origin};
}
