// Calls that the vDSO answers without a trap. See README.md.
#pragma once
#include "../entries/entries.h"
#include "../sockets/sockets.h"

// detours.c

// Call it at each trap. A place in the code that traps often gets a detour through the vDSO.
void consider_detour(const Thread *thread);

// journal.c

// In place of a status of waitpid: the thread's call is now the next one that the vDSO has answered.
#define SHORTCUT_TAKEN (-2)

// Whether the offers would hold once the thread goes on.
bool may_take_shortcuts(const Thread *thread);
// Like resume, but also returns SHORTCUT_TAKEN.
int resume_with_shortcuts(Thread *thread, Forecast forecast);
// Whether a thread has come further than the scheduler knows. Then only `follow_journal` may move it, and no other.
bool is_behind_journal(void);
// Returns SHORTCUT_TAKEN, or at last the thread's real stop.
int follow_journal(Thread *thread);
