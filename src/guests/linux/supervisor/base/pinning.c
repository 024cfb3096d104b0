// Keeps the simulator's thread on one processor. See ../../pinning.ts.
#include "base.h"

#include <sched.h>

// In /proc/THREAD/stat, counted from the end of the name.
#define FIELD_OF_PROCESSOR 37

bool pin(pid_t thread, int processor) {
  cpu_set_t one;
  CPU_ZERO(&one);
  CPU_SET(processor, &one);
  return sched_setaffinity(thread, sizeof one, &one) == 0;
}

// -1 if it is not known.
static int last_processor(int status) {
  char line[1024] = "";
  const char *at = pread(status, line, sizeof line - 1, 0) > 0 ? strrchr(line, ')') : NULL;
  for (int field = 0; at && field < FIELD_OF_PROCESSOR; field++) at = strchr(at + 1, ' ');
  return at ? atoi(at) : -1;
}

int serve_pinning(const char *task) {
  char path[PATH_MAX];
  pid_t process = 0;
  pid_t thread = 0;
  cpu_set_t allowed;
  // /proc may belong to another namespace, and then its numbers would name a stranger here.
  if (sscanf(task, "%d/task/%d", &process, &thread) != 2 || process != getppid()) return 1;
  snprintf(path, sizeof path, "/proc/%s/stat", task);
  int status = open(path, O_RDONLY);
  bool is_pinned = false;
  for (int32_t wants_pin = 0; read(STDIN_FILENO, &wants_pin, sizeof wants_pin) == sizeof wants_pin;) {
    if (is_pinned) sched_setaffinity(thread, sizeof allowed, &allowed);
    int processor = wants_pin ? last_processor(status) : -1;
    is_pinned = processor >= 0 && sched_getaffinity(thread, sizeof allowed, &allowed) == 0 && pin(thread, processor);
    if (write(STDOUT_FILENO, &(int32_t){is_pinned ? processor + 1 : 0}, sizeof(int32_t)) < 0) break;
  }
  return 0;
}
