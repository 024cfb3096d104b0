// Monitors, in real time, memory usage and any thread that does not reach its next stop. It interrupts a thread that
// computes for long, so that ../loops can look at it.
#include "tracing.h"

#include <sys/ptrace.h>
#include <sys/time.h>
#include <time.h>

#define TICK_MICROS 20000
#define QUICK_TICK_MICROS 4000
// A busy machine can delay any thread, so only CPU time proves a loop, and only sleep proves a wait.
#define FIRST_PROBE_NANOS (10 * MILLISECOND)
#define LONGEST_PROBE_PAUSE_NANOS (100 * MILLISECOND)
#define LONGEST_COMPUTATION_NANOS (120 * SECOND)
#define LONGEST_SLEEP_MICROS 2000000
#define TICKS_BETWEEN_WEIGHINGS 5

bool is_stepping, only_computes;

static Nanos probe_began;
static long tick_micros = TICK_MICROS;
static volatile sig_atomic_t has_ticked;

// Since the last progress.
static struct {
  bool has_begun;
  Nanos first_cpu, used, probed, next_probe;
  long sleeping_micros;
} silence;

static void tick(int signal) {
  (void)signal;
  has_ticked = true;
}

void start_watchdog(void) {
  struct timeval period = {.tv_usec = tick_micros};
  MUST(sigaction(SIGALRM, &(struct sigaction){.sa_handler = tick}, NULL));
  MUST(setitimer(ITIMER_REAL, &(struct itimerval){period, period}, NULL));
}

void quicken_watchdog(void) {
  if (tick_micros == QUICK_TICK_MICROS) return;
  tick_micros = QUICK_TICK_MICROS;
  start_watchdog();
}

void note_progress(void) {
  silence.has_begun = false;
  silence.used = silence.probed = 0;
}

Nanos silent_cpu(void) {
  return silence.used;
}

static Nanos cpu_time_of(const Process *process) {
  clockid_t clock = 0;
  struct timespec used = {0};
  if (clock_getcpuclockid(process->id, &clock) == 0) syscall(SYS_clock_gettime, clock, &used);
  return used.tv_sec * SECOND + used.tv_nsec;
}

Nanos cpu_since_progress(const Thread *thread) {
  return cpu_time_of(thread->process) - silence.first_cpu;
}

// On average, the thread had run for half a tick when the watchdog first saw it.
Nanos free_cpu(void) {
  return silence.used - silence.probed + tick_micros * MICROSECOND / 2;
}

void begin_probe(const Thread *thread) {
  probe_began = cpu_since_progress(thread);
}

void end_probe(const Thread *thread) {
  if (thread->state != GONE) silence.probed += cpu_since_progress(thread) - probe_began;
}

void probe_soon(void) {
  silence.next_probe = 0;
}

static bool is_asleep(const Thread *thread) {
  char line[128] = "";
  FILE *file = try_open_about(thread->id, "stat");
  if (!file) return false;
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
    FILE *file = try_open_about(thread->id, "statm");
    if (!file) continue;
    if (fscanf(file, "%*u %lu %lu", &resident, &of_files) == 2) pages += resident - of_files;
    fclose(file);
  }
  if (pages * PAGE_BYTES >> 20 < node_limits.memory_mib) return;
  unsupported("Give it a smaller heap or cache" OR_RAISE("ASSAY_NODE_MEMORY"), "uses more than %zu MiB of memory",
              node_limits.memory_mib);
}

// The kernel would restart a fork that is interrupted, and that would be one more trap.
static bool may_interrupt(const Thread *thread) {
  const Call *call = &thread->call;
  return !is_stepping && call->stage == FREE && (call->number != SYS_clone || call->is_made);
}

static void look_at(Thread *thread) {
  Nanos cpu = cpu_time_of(thread->process);
  if (!silence.has_begun) {
    silence.has_begun = true;
    silence.first_cpu = cpu;
    silence.next_probe = thread->spin.is_timed ? 0 : only_computes ? LONGEST_COMPUTATION_NANOS : FIRST_PROBE_NANOS;
    silence.sleeping_micros = 0;
  }
  silence.used = cpu - silence.first_cpu;
  if (is_asleep(thread)) {
    if ((silence.sleeping_micros += tick_micros) < LONGEST_SLEEP_MICROS) return;
    unsupported(TRY_OTHER_BACKEND, "waits inside the call %s, where the simulator cannot wake it", thread->call.name);
  }
  if (silence.used < silence.next_probe || !may_interrupt(thread)) return;
  silence.next_probe = silence.used + least(silence.used, LONGEST_PROBE_PAUSE_NANOS);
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
