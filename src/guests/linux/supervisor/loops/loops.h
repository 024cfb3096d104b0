// Preempts a thread that runs in a loop without a call, such as one that waits for another thread.
//
// The watchdog stops the thread at a moment that differs between runs. So the thread is first brought to a state that
// is the same in every run: repeating.c does that if the rounds have no effect, and counting.c if they only count.
#pragma once
#include "../tracing/tracing.h"

// spin.c

// Handles a stop that the watchdog or a breakpoint has caused. Returns any other stop, also one met meanwhile, or
// NO_STOP.
int preempt_if_spinning(Thread *thread, int status);
// Call it when the thread has reached a call.
void leave_spin(Thread *thread);

// walk.c

// The hardware breakpoints: one looks at a loop, and one lies where the thread was last parked.
enum { PROBE, KNOWN };

// A thread that is moved through its code. It cannot tell.
typedef struct {
  Thread *thread;
  Registers registers;
  // A stop that the walk has not caused.
  int other_stop;
} Walk;

void look(Walk *walk);
bool are_equal(const Registers *one, const Registers *other);
bool is_breakpoint(const Thread *thread, int status);
bool is_where_parked(const Walk *walk);
// These are false if the thread stops for another reason.
bool run_to_probe(Walk *walk);
// Executes one instruction, or one atomic sequence.
bool step(Walk *walk);
// A breakpoint inside a sequence would make it fail for ever.
bool leave_atomic_sequence(Walk *walk);
// Lets the thread leave the breakpoint at which it stands, which stays set.
bool pass_breakpoint(Walk *walk, int slot);
// The place in this list of the lowest value that occurs only once. -1 if there is none.
long lowest_unique(const uint64_t *values, size_t count);

// snapshot.c

// The hashes of a process's blocks of writable memory, and of its thread's vector registers.
typedef struct {
  struct {
    Address at;
    uint64_t hash;
  } * blocks;
  size_t count, capacity;
  uint64_t vectors;
} Snapshot;

void take_snapshot(const Thread *thread, Snapshot *snapshot);
// Finds the blocks that have changed. Returns their number, or -1 if there are more than `most`, or other changes.
long changed_blocks(const Thread *thread, const Snapshot *before, Address *blocks, long most);

// A loop that a thread is in. All counts are in instructions.
typedef struct {
  // 0 if none was found.
  size_t length;
  // From the thread's place to one that is the same in every run.
  size_t to_origin;
  // Whether another run might come to another state.
  bool is_in_doubt;
} Loop;

// repeating.c
Loop find_repeating_loop(Walk *walk);

// counting.c
Loop find_counting_loop(Walk *walk);
