// Shows a stopped process as its program would see it, without any change to it. See ../../inspect/README.md.
#pragma once
#include "../tracing/tracing.h"

// orders.c

// These carry out the orders of the same names in ../../wire/messages.ts.
void read_threads(void);
void read_registers(const ReadRegistersOrder *order);
void read_memory(const ReadMemoryOrder *order);
void read_about(const ReadAboutOrder *order);
void read_extent(const ReadExtentOrder *order);
// The general registers, without what the supervisor has put there to make another call.
void registers_as_seen(const Thread *thread, Registers *registers);

// dumps.c, whose orders do change the process

void hold(pid_t id);
void raise_for_dump(const RaiseOrder *order);
void divert(const DivertOrder *order);

// contents.c

// Copies memory up to the first byte that is not there, and returns the count. It hides the traps in the code of files.
size_t memory_as_seen(const Thread *thread, Address from, char *to, size_t length);
