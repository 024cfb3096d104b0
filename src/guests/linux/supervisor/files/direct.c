// A tmpfs may lack O_DIRECT, so the supervisor keeps that flag for each open file.
#include "files.h"

// F_SETSIG stores a number with an open file, and has no other effect on a regular one.
#define MARK_OF_DIRECT 63

static bool has_direct;

bool is_direct(const Descriptor *file) {
  return has_direct && file->kind == STORED && fcntl(file->copy, F_GETSIG) == MARK_OF_DIRECT;
}

void set_direct(const Descriptor *file, bool is_on) {
  if (is_on != is_direct(file)) fcntl(file->copy, F_SETSIG, is_on ? MARK_OF_DIRECT : 0);
  has_direct |= is_on;
}
