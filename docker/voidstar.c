// Takes the place of an image's /usr/lib/libvoidstar.so, to which Antithesis's SDKs give their lines if it exists. It passes
// those on to Assay. Randomness is the kernel's, and coverage is ignored.
#include "sdk-lines.h"

extern char *getenv(const char *name);
extern void exit(int code);

void fuzz_json_data(const char *line, unsigned long size) {
  // An empty value is how a user does without a program's assertions.
  const char *local = getenv("ANTITHESIS_SDK_LOCAL_OUTPUT");
  if (local && !*local) return;
  struct piece pieces[] = {{line, size}, {"\n", 1}};
  append_line(pieces, 2);
}

void fuzz_json_data_unfilterable(const char *line, unsigned long size) { fuzz_json_data(line, size); }

unsigned long fuzz_get_random(void) {
  unsigned long number = 0;
  call(GETRANDOM, (long)&number, sizeof number, 0, 0);
  return number;
}

int fuzz_getchar(void) { return fuzz_get_random() & 0xff; }

void fuzz_exit(int code) { exit(code); }

// Version 1 has no leases of coverage.
unsigned long instrumentation_max_abi_version(void) { return 1; }
unsigned long instrumentation_request_abi_version(void) { return 1; }

const unsigned long *coverage_lease_generation_addr(void) {
  static const unsigned long generation = 0;
  return &generation;
}

// A linked program needs these to start. From `notify_coverage`, 0 means that the edge need not be reported again.
#define IGNORED(name) \
  unsigned long name(void) { return 0; }

IGNORED(fuzz_flush)
IGNORED(fuzz_set_source_name)
IGNORED(fuzz_info_message)
IGNORED(fuzz_error_message)
IGNORED(init_coverage_module)
IGNORED(notify_coverage)
IGNORED(notify_coverage_v2)
IGNORED(__sanitizer_cov_pcs_init)
IGNORED(__sanitizer_cov_trace_pc_guard)
IGNORED(__sanitizer_cov_trace_pc_guard_init)
IGNORED(__sanitizer_cov_trace_pc_guard_internal)
