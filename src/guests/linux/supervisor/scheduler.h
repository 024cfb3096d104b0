// Chooses the one thread that runs, and moves the node's time.
#pragma once
#include "calls/calls.h"

void start_scheduler(const StartOrder *order);
// Runs threads until all wait or the turn's time is up, and tells the simulator how it ended.
void take_turn(void);
// See `stall` and `release` in ../wire/messages.ts.
void stall(int64_t points);
void release(pid_t id);
