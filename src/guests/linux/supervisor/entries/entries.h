// Breakpoints in the functions of a program. They tell which functions ran, and hold a thread as it enters one.
//
// The simulator reads the files and chooses the sites. Passing a site takes no virtual time and draws no random number,
// so only a hold changes a run.
#pragma once
#include "../loops/loops.h"

// Until this is set, there are no sites.
extern bool has_sites;

// These plant the sites of a program that has not run yet, and of the code that is mapped in a range. Only during a
// turn.
void plant_new_image(const Thread *thread);
void plant_sites(const Thread *thread, Address from, Address to);
// See `watch` in ../../wire/messages.ts.
void watch_sites(const WatchOrder *order);
// Handles a stop at a site, after which the thread may be held. Returns any other stop, or NO_STOP.
int pass_site(Thread *thread, int status);
// Whether a trap may ever be planted in this range.
bool has_site_within(const Thread *thread, Address first, Address last);
