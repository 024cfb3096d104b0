// Monitors, in real time, memory usage and any thread that does not reach its next stop. What it sees may end the run
// as unsupported, but never changes what the program does.
#include "tracing.h"

#include <sys/ptrace.h>
#include <sys/time.h>
#include <time.h>

#include "../calls/calls.h"
#include "../wire.h"

#define TICK_MICROS 20000
// A busy machine can delay any thread, so only CPU time proves a loop, and only sleep proves a wait.
#define FIRST_PROBE_NANOS (10 * MILLISECOND)
#define MOST_CPU_SECONDS 5
#define MOST_SLEEPING_TICKS 100
#define MOST_MEMORY_GIB 2
#define TICKS_BETWEEN_WEIGHINGS 5

uint64_t stop_count;

static volatile sig_atomic_t has_ticked;

// Since the last stop.
static struct {
  uint64_t stop_count;
  Nanos first_cpu, next_probe;
  int sleeping_ticks;
} silence;

static void tick(int signal) {
  (void)signal;
  has_ticked = true;
}

void start_watchdog(void) {
  struct timeval period = {.tv_usec = TICK_MICROS};
  MUST(sigaction(SIGALRM, &(struct sigaction){.sa_handler = tick}, NULL));
  MUST(setitimer(ITIMER_REAL, &(struct itimerval){period, period}, NULL));
}

static Nanos cpu_time_of(const Process *process) {
  clockid_t clock = 0;
  struct timespec used = {0};
  if (clock_getcpuclockid(process->id, &clock) == 0) syscall(SYS_clock_gettime, clock, &used);
  return used.tv_sec * SECOND + used.tv_nsec;
}

static bool is_asleep(const Thread *thread) {
  char line[128] = "";
  FILE *file = open_about(thread->id, "stat");
  const char *name_end = fgets(line, sizeof line, file) ? strrchr(line, ')') : NULL;
  fclose(file);
  return name_end && name_end[2] == 'S';
}

static void weigh(void) {
  uint64_t pages = 0;
  for (size_t at = 0; at < thread_count; at++) {
    const Thread *thread = threads[at];
    if (thread->state == GONE || thread->id != thread->process->id) continue;
    uint64_t resident = 0;
    uint64_t of_files = 0;
    FILE *file = open_about(thread->id, "statm");
    if (fscanf(file, "%*u %lu %lu", &resident, &of_files) == 2) pages += resident - of_files;
    fclose(file);
  }
  if (pages * PAGE_BYTES >> 30 < MOST_MEMORY_GIB) return;
  unsupported("Give it a smaller heap or cache.", "uses more than %d GiB of memory", MOST_MEMORY_GIB);
}

static _Noreturn void give_up_on_loop(Thread *thread) {
  char place[320] = "its end";
  ptrace(PTRACE_INTERRUPT, thread->id, 0, 0);
  signal(SIGALRM, SIG_IGN);
  if (await_stop(thread) != NO_STOP) describe_place(thread, place, sizeof place);
  tell_texts((Message){.kind = SPUN}, place, "");
  flush_wire();
  leave();
}

static void look_at(Thread *thread) {
  Nanos cpu = cpu_time_of(thread->process);
  if (silence.stop_count != stop_count) {
    silence.stop_count = stop_count;
    silence.first_cpu = cpu;
    silence.next_probe = FIRST_PROBE_NANOS;
    silence.sleeping_ticks = 0;
  }
  Nanos used = cpu - silence.first_cpu;
  if (used > MOST_CPU_SECONDS * SECOND) give_up_on_loop(thread);
  if (is_asleep(thread)) {
    if (++silence.sleeping_ticks < MOST_SLEEPING_TICKS) return;
    unsupported("Try --backend process or docker.", "waits inside the call %s, where the simulator cannot wake it",
                name_of_call(thread->call.number));
  }
  // The kernel would restart a fork that is interrupted, and that would be one more trap.
  long call = thread->call.number;
  bool may_fork = call == SYS_clone || call == SYS_fork || call == SYS_vfork;
  if (used < silence.next_probe || thread->call.stage != FREE || (may_fork && !thread->call.is_made)) return;
  silence.next_probe = 2 * used;
  ptrace(PTRACE_INTERRUPT, thread->id, 0, 0);
}

void watch(Thread *running) {
  static uint64_t ticks;
  if (!has_ticked) return;
  has_ticked = false;
  leave_if_abandoned();
  if (!running) return;
  if (++ticks % TICKS_BETWEEN_WEIGHINGS == 0) weigh();
  look_at(running);
}
