// Leads each system call to the part that handles it.
#pragma once
#include "../sockets/sockets.h"
#include "../time/clocks.h"

#include <own-calls.h>

// table.c

#define CALL_NUMBERS 480

void fill_table(void);
// Whether the kernel makes this call without a trap.
bool is_left_to_kernel(long number);
const char *name_of_call(long number);
// Takes a thread in the stage TRAPPED.
void handle_call(Thread *thread);

// older.c

// Turns the call into its newer form, if it has one.
void modernize(Call *call);

// filter.c

// Makes all calls trap that are not left to the kernel.
void install_filter(void);
