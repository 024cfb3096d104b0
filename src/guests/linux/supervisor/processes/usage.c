// The CPU time and the memory that processes have used. ../../machine/process-files.ts shows the same values.
#include "processes.h"

#include <sys/resource.h>
#include <sys/times.h>

// The real size would differ between runs.
#define RESIDENT_KIB 32768

typedef struct {
  pid_t id;
  Nanos cpu;
} Zombie;

static Zombie *zombies;
static size_t count, capacity;

static long give_usage(const Thread *thread, Address to, Nanos cpu) {
  struct rusage usage = {.ru_utime = {cpu / SECOND, cpu % SECOND / MICROSECOND}, .ru_maxrss = cpu ? RESIDENT_KIB : 0};
  return give(thread, to, &usage, sizeof usage);
}

void remember_usage(const Process *process) {
  // Forget those that nobody will wait for.
  while (count > 0 && kill(zombies[count - 1].id, 0) < 0) count--;
  zombies = grow(zombies, &capacity, count + 1, sizeof *zombies);
  zombies[count++] = (Zombie){process->id, process->cpu + process->children_cpu};
}

void collect_usage(Thread *parent, pid_t child, bool is_reaped, Address to) {
  Nanos cpu = 0;
  for (size_t at = 0; at < count; at++) cpu = zombies[at].id == child ? zombies[at].cpu : cpu;
  if (is_reaped) parent->process->children_cpu += cpu;
  if (to) give_usage(parent, to, cpu);
}

HANDLER(getrusage, int who, Address to) {
  if (who == RUSAGE_THREAD) return give_usage(thread, to, thread->cpu);
  if (who == RUSAGE_CHILDREN) return give_usage(thread, to, thread->process->children_cpu);
  return who == RUSAGE_SELF ? give_usage(thread, to, thread->process->cpu) : -EINVAL;
}

HANDLER(times, Address to) {
  const Process *process = thread->process;
  struct tms used = {.tms_utime = process->cpu / NANOS_PER_TICK, .tms_cutime = process->children_cpu / NANOS_PER_TICK};
  return to && !poke(thread, to, &used, sizeof used) ? -EFAULT : now() / NANOS_PER_TICK;
}
