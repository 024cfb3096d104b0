// Clocks, sleeps and timers.
#pragma once
#include "../descriptors/descriptors.h"

// clocks.c

// The same clock, under a number that means it for all threads.
int absolute_clock(const Thread *thread, int clock);
// The time on a clock of CPU time that has such a number. -EINVAL if there is no such clock.
Nanos cpu_time(int clock);

// timers.c

void fire_timers(void);
Nanos next_timer(bool *any_on_wall);
// It also counts the timers of CPU time, as if their threads ran from now on.
Nanos earliest_expiry(void);
// Drops a process's POSIX timers after an exec, and also its interval timers if it has died.
void drop_timers(pid_t process, bool has_died);
// Sets the timer of `alarm`, and returns the time that it had left.
Nanos set_alarm(const Thread *thread, Nanos duration);
