// What the supervisor shares with the vDSO. Only one of them runs at a time, so there is no lock.
#pragma once
#include <vdso.h>

#include "mix.h"

#define CLOCK_PAGE_OFFSET 0x4000
#define CLOCK_PAGE_BYTES 4096

// Each clock reading takes this long, so that a loop on the clock ends.
#define READING_NANOS 100
#define READINGS_BETWEEN_CALLS 2000
#define QUICK_READINGS 100

typedef struct {
  long now;
  long wall_offset;
  // When they are used up, the thread yields.
  long readings_left;
  // So many more readings take only a nanosecond each. The next call evens that out.
  long quick_readings;
} ClockPage;

// False for the clocks of CPU time, and for numbers that name no clock.
static inline int is_machine_clock(int clock) {
  return clock >= 0 && clock <= 11 && clock != 2 && clock != 3 && clock != 10;
}

// CLOCK_REALTIME, its coarse and alarm forms, and CLOCK_TAI. The machine's other clocks show the monotonic time.
static inline int is_wall_clock(int clock) {
  return clock == 0 || clock == 5 || clock == 8 || clock == 11;
}

static inline long read_clock(volatile ClockPage *page, int clock) {
  page->now += --page->quick_readings >= 0 ? 1 : READING_NANOS;
  return page->now + (is_wall_clock(clock) ? page->wall_offset : 0);
}

static inline void allow_readings(volatile ClockPage *page, int are_hidden) {
  page->readings_left = READINGS_BETWEEN_CALLS;
  page->quick_readings = are_hidden ? QUICK_READINGS : 0;
}

// The last digits of a rounded time still vary, because some programs take them for random.
static inline long end_of_call(long start, long duration, int is_rounded) {
  if (!is_rounded) return start + duration;
  long whole = start / 1000 * 1000 + duration;
  return whole + READING_NANOS * (long)(1 + mix(0, whole) % 7);
}
