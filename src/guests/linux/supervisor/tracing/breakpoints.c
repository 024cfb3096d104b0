// A debugger's breakpoints. They lie on top of all other traps, in one process at a time: the one that ran last.
//
// Whoever changes code lifts them first. They are planted again when a thread goes on.
#include "tracing.h"

typedef struct {
  Address at;
  // Of the file that must be mapped there. A replay may not have loaded it yet.
  char *path;
  bool is_mapped, is_planted;
  Trap original;
} Breakpoint;

static char *program;
static Breakpoint *breakpoints;
static size_t count, capacity;

// The process that `is_mapped` is about. Its memory is open if it runs the program.
static pid_t surveyed;
static int memory = -1;

static bool put_trap(Address at, Trap trap) {
  return pwrite(memory, &trap, sizeof trap, (off_t)at) == sizeof trap;
}

static bool get_trap(Address at, Trap *trap) {
  return pread(memory, trap, sizeof *trap, (off_t)at) == sizeof *trap;
}

// The process may have ended, or dropped a library.
static void lift(Breakpoint *breakpoint) {
  Trap found = 0;
  if (breakpoint->is_planted && get_trap(breakpoint->at, &found) && found == TRAP) {
    put_trap(breakpoint->at, breakpoint->original);
  }
  breakpoint->is_planted = false;
}

void lift_breakpoints(void) {
  for (size_t at = 0; at < count; at++) lift(&breakpoints[at]);
}

void lift_breakpoint_at(Address address) {
  for (size_t at = 0; at < count; at++) {
    if (breakpoints[at].at == address) lift(&breakpoints[at]);
  }
}

void forget_mappings(void) {
  lift_breakpoints();
  if (memory >= 0) close(memory);
  memory = -1;
  surveyed = 0;
}

void debug_program(const char *path) {
  forget_mappings();
  while (count > 0) free(breakpoints[--count].path);
  free(program);
  program = *path ? strdup(path) : NULL;
}

void add_breakpoint(const BreakpointOrder *order) {
  breakpoints = grow(breakpoints, &capacity, count + 1, sizeof *breakpoints);
  breakpoints[count++] = (Breakpoint){.at = order->address, .path = strdup(order->path)};
}

int open_memory(const Thread *thread) {
  char path[64];
  snprintf(path, sizeof path, REAL_PROC "/%d/mem", thread->id);
  return open(path, O_RDWR | O_CLOEXEC);
}

static bool runs_program(const Thread *thread) {
  char link[64];
  char path[PATH_MAX] = "";
  snprintf(link, sizeof link, REAL_PROC "/%d/exe", thread->id);
  return !thread->process->origin && readlink(link, path, sizeof path - 1) > 0 && strcmp(path, program) == 0;
}

static void survey(const Thread *thread) {
  forget_mappings();
  surveyed = thread->process->id;
  if (!runs_program(thread)) return;
  memory = (int)MUST(open_memory(thread));
  for (size_t at = 0; at < count; at++) breakpoints[at].is_mapped = false;
  FILE *maps = open_about(thread->id, "maps");
  for (Region region; count > 0 && next_region(maps, &region);) {
    for (Breakpoint *each = breakpoints; region.is_executable && each < breakpoints + count; each++) {
      each->is_mapped |= region.from <= each->at && each->at < region.to && strcmp(each->path, region.path) == 0;
    }
  }
  fclose(maps);
}

bool is_debugged(const Thread *thread) {
  if (!program) return false;
  if (surveyed != thread->process->id) survey(thread);
  return memory >= 0;
}

void plant_breakpoints(void) {
  for (size_t at = 0; at < count; at++) {
    Breakpoint *each = &breakpoints[at];
    if (!each->is_mapped || each->is_planted) continue;
    each->is_planted = get_trap(each->at, &each->original) && put_trap(each->at, TRAP);
  }
}

bool has_breakpoint_at(Address address) {
  for (size_t at = 0; at < count; at++) {
    if (breakpoints[at].at == address && breakpoints[at].is_mapped) return true;
  }
  return false;
}

void hide_breakpoints(Address from, Code code) {
  for (size_t at = 0; at < count; at++) {
    const Breakpoint *each = &breakpoints[at];
    if (each->is_planted && each->at - from <= sizeof(Code) - sizeof(Trap)) {
      memcpy(code + (each->at - from), &each->original, sizeof(Trap));
    }
  }
}

bool overwrite(const Thread *thread, Address to, Bytes bytes) {
  lift_breakpoints();
  int file = open_memory(thread);
  bool is_written = pwrite(file, bytes.at, bytes.length, (off_t)to) == (ssize_t)bytes.length;
  close(file);
  return is_written;
}
