#include "proc.h"

static pid_t *linked;
static size_t count, capacity;

typedef char Path[64];

static const char *link_of(pid_t id, Path path) {
  snprintf(path, sizeof(Path), "/proc/%d", id);
  return path;
}

void drop_stale_links(void) {
  Path path;
  size_t kept = 0;
  for (size_t at = 0; at < count; at++) {
    if (kill(linked[at], 0) == 0) linked[kept++] = linked[at];
    else unlink(link_of(linked[at], path));
  }
  count = kept;
}

void link_process(pid_t id) {
  Path path;
  Path target;
  drop_stale_links();
  snprintf(target, sizeof target, REAL_PROC "/%d", id);
  if (symlink(target, link_of(id, path)) < 0) return;
  linked = grow(linked, &capacity, count + 1, sizeof *linked);
  linked[count++] = id;
}
