// What threads and processes do to each other.
#pragma once
#include "../descriptors/descriptors.h"

// futex.c

long wake_futex(const Thread *waker, Address address, bool is_shared, long most, uint32_t bits);
// Call it when a thread has died. Wakes those that wait for a robust mutex that it held.
void wake_bereaved(void);

// usage.c

#define NANOS_PER_TICK (10 * MILLISECOND)

// Keeps the CPU time of a process that has ended, until its parent waits for it.
void remember_usage(const Process *process);
// The parent has waited for this child, and may want its rusage.
void collect_usage(Thread *parent, pid_t child, bool is_reaped, Address to);

// limits.c

// How many of these bytes the thread may write at this offset of a file. -EFBIG, with its signal, if none.
long within_size_limit(const Thread *thread, off_t offset, size_t length);

// segments.c

// Whether the program has shared memory of System V.
bool has_segments(void);
void restore_segment(const PutSegmentOrder *segment);
void report_segments(void);
