// Errors and memory.
#include "base.h"

#include <stdarg.h>
#include <sys/wait.h>

#include "wire.h"

#define MOST_TEXT 2048

void fail(const char *format, ...) {
  const char *cause = strerror(errno);
  char what[MOST_TEXT];
  char text[2 * MOST_TEXT];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(what, sizeof what, format, arguments);
  va_end(arguments);
  int length = snprintf(text, sizeof text, "%s: %s", what, cause);
  tell((Message){.kind = FAILED, .length = length}, text);
  flush_wire();
  leave();
}

void unsupported(const char *way_out, const char *format, ...) {
  char what[MOST_TEXT];
  char text[2 * MOST_TEXT];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(what, sizeof what, format, arguments);
  va_end(arguments);
  int length = snprintf(text, sizeof text, "%s%c%s", what, 0, way_out);
  tell((Message){.kind = UNSUPPORTED, .length = length}, text);
  flush_wire();
  leave();
}

void leave(void) {
  // kill(-1) is safe only in our own PID namespace, where it reaches just the program's processes. Waiting for them
  // adds their CPU time to ours.
  if (getpid() == 1) {
    kill(-1, SIGKILL);
    while (waitpid(-1, NULL, __WALL) > 0 || errno == EINTR) continue;
  }
  _exit(0);
}

long must(long result, const char *what) {
  if (result < 0) fail("%s", what);
  return result;
}

void *allocate(size_t bytes) {
  void *memory = calloc(1, bytes);
  if (!memory) fail("allocating %zu bytes", bytes);
  return memory;
}

void *grow(void *items, size_t *capacity, size_t wanted, size_t item_bytes) {
  if (items && wanted <= *capacity) return items;
  size_t larger = wanted > 2 * *capacity ? wanted : 2 * *capacity + 1;
  char *grown = allocate(larger * item_bytes);
  if (items) memcpy(grown, items, *capacity * item_bytes);
  free(items);
  *capacity = larger;
  return grown;
}

FILE *open_about(pid_t thread, const char *name) {
  char path[64];
  snprintf(path, sizeof path, REAL_PROC "/%d/%s", thread, name);
  FILE *file = fopen(path, "re");
  if (!file) fail("opening %s", path);
  return file;
}
