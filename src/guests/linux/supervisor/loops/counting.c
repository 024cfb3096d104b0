// A loop that counts: each round takes the same path, and adds the same amounts to a few words and registers.
//
// Such a loop can be set back to any earlier round. Its first counter gives the rounds a number, on which there is a
// mark about every second. The thread runs on until it has passed the mark after the one nearest to its start, and is
// set back to there. When it started is known only roughly, but that rarely changes the nearest mark.
#include "loops.h"

#include <sys/ptrace.h>

#define STEPS 6000
#define MOST_BLOCKS 8
#define MOST_COUNTERS 16
#define WORDS_IN_BLOCK (BLOCK_BYTES / sizeof(uint64_t))
#define REGISTER_WORDS (sizeof(Registers) / sizeof(uint64_t))
// The work between two marks, in simple instructions.
#define WORK_BETWEEN_MARKS (1L << 32)
// A start this near to the middle between two marks might be estimated for the other one in another run.
#define DOUBTFUL_DISTANCE 0.35
#define PATIENCE_NANOS (8 * SECOND)

// The registers and the blocks that change, as one row of words.
typedef struct {
  uint64_t words[REGISTER_WORDS + MOST_BLOCKS * WORDS_IN_BLOCK];
} Row;

typedef struct {
  Walk *walk;
  Address origin;
  long work;
  Snapshot snapshot;
  Address blocks[MOST_BLOCKS];
  long block_count;
  // The first row that was read, and what a round adds to it.
  Row first, stride;
  size_t counter;
} Counting;

// Steps until the path has shown its period, and on to the lowest place that a round passes only once.
static size_t go_to_origin(Counting *loop) {
  static uint64_t places[STEPS];
  Walk *walk = loop->walk;
  Code code;
  for (size_t at = 0; at < STEPS; at++) {
    if (!step(walk)) return 0;
    places[at] = next_instruction(&walk->registers);
  }
  size_t length = 2;
  while (length <= STEPS / 2 && memcmp(places, places + length, (STEPS - length) * sizeof *places) != 0) length++;
  long origin = length <= STEPS / 2 ? lowest_unique(places, length) : -1;
  if (origin < 0) return 0;
  loop->origin = places[origin];
  loop->work = 0;
  for (size_t at = 0; at < length; at++) {
    peek_code(walk->thread, places[at], code);
    loop->work += cost_of(code);
  }
  return set_breakpoint(walk->thread->id, PROBE, loop->origin) && run_to_probe(walk) ? length : 0;
}

static void read_row(const Counting *loop, Row *row) {
  Registers registers = loop->walk->registers;
  forget_conditions(&registers);
  *row = (Row){0};
  memcpy(row->words, &registers, sizeof registers);
  for (long at = 0; at < loop->block_count; at++) {
    peek(loop->walk->thread, loop->blocks[at], &row->words[REGISTER_WORDS + at * WORDS_IN_BLOCK], BLOCK_BYTES);
  }
}

// The rounds since the first row, or -1 if the state is not what they would lead to.
static int64_t rounds_so_far(const Counting *loop) {
  static Row row;
  read_row(loop, &row);
  size_t counter = loop->counter;
  int64_t rounds = (int64_t)(row.words[counter] - loop->first.words[counter]) / (int64_t)loop->stride.words[counter];
  for (size_t at = 0; at < COUNT(row.words); at++) {
    if (row.words[at] != loop->first.words[at] + rounds * loop->stride.words[at]) return -1;
  }
  return rounds;
}

static bool find_counters(Counting *loop) {
  Walk *walk = loop->walk;
  size_t count = 0;
  read_row(loop, &loop->first);
  if (!run_to_probe(walk)) return false;
  read_row(loop, &loop->stride);
  for (size_t at = COUNT(loop->stride.words); at-- > 0;) {
    if ((loop->stride.words[at] -= loop->first.words[at]) == 0) continue;
    loop->counter = at;
    count++;
  }
  return count <= MOST_COUNTERS && (count == 0 || (run_to_probe(walk) && rounds_so_far(loop) == 2));
}

// The registers come first, because they show at no cost that most loops compute.
static bool counts(Counting *loop) {
  Walk *walk = loop->walk;
  loop->block_count = 0;
  if (!find_counters(loop)) return false;
  take_snapshot(walk->thread, &loop->snapshot);
  if (!run_to_probe(walk)) return false;
  loop->block_count = changed_blocks(walk->thread, &loop->snapshot, loop->blocks, MOST_BLOCKS);
  return loop->block_count >= 0 && find_counters(loop) && loop->stride.words[loop->counter] != 0;
}

// Lets the thread run freely until the watchdog's next look, and then to the origin.
static bool run_for_a_while(Counting *loop) {
  Walk *walk = loop->walk;
  set_breakpoint(walk->thread->id, PROBE, 0);
  probe_soon();
  run_to_probe(walk);
  if (event_of(walk->other_stop) != PTRACE_EVENT_STOP) return false;
  walk->other_stop = NO_STOP;
  return set_breakpoint(walk->thread->id, PROBE, loop->origin) && run_to_probe(walk);
}

static bool has_changed_only_counters(const Counting *loop) {
  Address blocks[MOST_BLOCKS];
  long count = changed_blocks(loop->walk->thread, &loop->snapshot, blocks, MOST_BLOCKS);
  return count == loop->block_count && memcmp(blocks, loop->blocks, count * sizeof *blocks) == 0;
}

static void set_back(const Counting *loop, int64_t rounds) {
  Walk *walk = loop->walk;
  for (size_t at = 0; at < COUNT(loop->stride.words); at++) {
    if (loop->stride.words[at] == 0) continue;
    uint64_t word = loop->first.words[at] + rounds * loop->stride.words[at];
    size_t place = at - REGISTER_WORDS;
    if (at < REGISTER_WORDS) memcpy((char *)&walk->registers + at * sizeof word, &word, sizeof word);
    else
      poke(walk->thread, loop->blocks[place / WORDS_IN_BLOCK] + place % WORDS_IN_BLOCK * sizeof word, &word,
           sizeof word);
  }
  set_registers(walk->thread->id, &walk->registers);
}

// False if the loop stops counting, or is too slow. `before` is the CPU time that it had run before it was looked at.
static bool run_to_mark(Counting *loop, Nanos before, bool *is_in_doubt) {
  int64_t between_marks = WORK_BETWEEN_MARKS / loop->work;
  int64_t number = (int64_t)loop->first.words[loop->counter] / (int64_t)loop->stride.words[loop->counter];
  int64_t since_mark = (number % between_marks + between_marks) % between_marks;
  int64_t rounds = 0;
  for (Nanos began = cpu_since_progress(loop->walk->thread); silent_cpu() < PATIENCE_NANOS && run_for_a_while(loop);) {
    int64_t earlier = rounds;
    rounds = rounds_so_far(loop);
    if (rounds <= earlier) return false;
    double speed = (double)rounds / (double)greatest(1, cpu_since_progress(loop->walk->thread) - began);
    // In marks, from the last one before the first row. The offset keeps it positive.
    double start = 1000 + ((double)since_mark - speed * (double)before) / (double)between_marks;
    int64_t nearest = (int64_t)(start + 0.5);
    int64_t target = (nearest - 1000 + 1) * between_marks - since_mark;
    if (rounds < target || rounds < between_marks / 4) continue;
    if (target < 0 || !has_changed_only_counters(loop)) return false;
    *is_in_doubt = start - (double)nearest > DOUBTFUL_DISTANCE || (double)nearest - start > DOUBTFUL_DISTANCE;
    set_back(loop, target);
    return true;
  }
  return false;
}

Loop find_counting_loop(Walk *walk) {
  static Counting loop;
  Loop found = {0};
  Nanos before = free_cpu();
  loop.walk = walk;
  size_t length = go_to_origin(&loop);
  if (length > 0 && counts(&loop) && run_to_mark(&loop, before, &found.is_in_doubt)) {
    // A whole round sets the conditions as the counters imply.
    found.length = found.to_origin = length;
  }
  set_breakpoint(walk->thread->id, PROBE, 0);
  return found;
}
