// The two ways to meet what the simulator lacks. A call never succeeds without its effect.
#include "wire.h"

#include <stdarg.h>

#define MOST_TEXT 2048
#define MOST_REFUSALS 256

void unsupported(const char *way_out, const char *format, ...) {
  char what[MOST_TEXT];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(what, sizeof what, format, arguments);
  va_end(arguments);
  TELL(Unsupported, .what = what, .way_out = way_out);
  flush_wire();
  leave(0);
}

static bool is_news(const char *what) {
  static uint64_t told[MOST_REFUSALS];
  static size_t count;
  uint64_t hash = hash_bytes(0, what, strlen(what));
  for (size_t at = 0; at < COUNT(told); at++) {
    if (told[at] == hash) return false;
  }
  told[count++ % COUNT(told)] = hash;
  return true;
}

long refuse(int error, const char *format, ...) {
  char what[MOST_TEXT];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(what, sizeof what, format, arguments);
  va_end(arguments);
  if (is_news(what)) TELL(Refused, .what = what, .error = error);
  return -error;
}
