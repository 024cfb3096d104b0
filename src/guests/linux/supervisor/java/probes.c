// The native methods of the class `assay.Probe`, which rewritten classes call. It is a shared library of its own,
// without a C library. ../../places/java/README.md has the design.
#include <asm/unistd.h>

#include "vdso.h"

// As in sites.s and ../../places/java/probe-places.ts.
#define SITE_BYTES 4L
// A short spin stays free of system calls.
#define SPINS_FOR_YIELD 256

extern const char sites[] __attribute__((visibility("hidden")));

// The JVM looks for native methods in its agents too, so no class has to load this library.
int Agent_OnLoad(void *machine, char *options, void *reserved) {
  return 0;
}

void Java_assay_Probe_pass(void *environment, void *class, short probe) {
  ((void (*)(void))(sites + SITE_BYTES * (unsigned short)probe))();
}

// Takes the place of `Thread.onSpinWait`. Other threads can run only after a system call.
void Java_assay_Probe_onSpinWait(void *environment, void *class) {
  static unsigned spins;
  if (++spins % SPINS_FOR_YIELD == 0) call_kernel(__NR_sched_yield, 0, 0);
}
