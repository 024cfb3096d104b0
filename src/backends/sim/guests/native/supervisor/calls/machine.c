// What a program learns about its machine. ../system-files.ts reports the same values.
#include "calls.h"

#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

#define NANOS_PER_TICK (10 * MILLISECOND)

long on_getrandom(Thread *thread, const uint64_t *args) {
  char bytes[PAGE_BYTES];
  size_t length = args[1] < INT_MAX ? args[1] : INT_MAX;
  for (size_t done = 0; done < length; done += sizeof bytes) {
    size_t count = least(sizeof bytes, length - done);
    draw_bytes(bytes, count);
    if (!poke(thread, args[0] + done, bytes, count)) return -EFAULT;
  }
  return (long)length;
}

long on_getcpu(Thread *thread, const uint64_t *args) {
  for (int at = 0; at < 2; at++) {
    if (args[at] && !poke(thread, args[at], &(unsigned){0}, sizeof(unsigned))) return -EFAULT;
  }
  return 0;
}

// With one processor, runtimes do not spin while they wait for another thread.
long on_getaffinity(Thread *thread, const uint64_t *args) {
  uint64_t processors = 1;
  if ((unsigned)args[1] < sizeof processors) return -EINVAL;
  return poke(thread, args[2], &processors, sizeof processors) ? (long)sizeof processors : -EFAULT;
}

long on_getrusage(Thread *thread, const uint64_t *args) {
  return give(thread, args[1], &(struct rusage){0}, sizeof(struct rusage));
}

long on_times(Thread *thread, const uint64_t *args) {
  return args[0] && !poke(thread, args[0], &(struct tms){0}, sizeof(struct tms)) ? -EFAULT : now() / NANOS_PER_TICK;
}

long on_sysinfo(Thread *thread, const uint64_t *args) {
  struct sysinfo machine;
  memset(&machine, 0, sizeof machine);
  machine.uptime = now() / SECOND;
  machine.totalram = 4UL << 30;
  machine.freeram = 3UL << 30;
  machine.procs = 1;
  machine.mem_unit = 1;
  return give(thread, args[0], &machine, sizeof machine);
}

long on_uname(Thread *thread, const uint64_t *args) {
  struct utsname names = {.sysname = "Linux", .release = "5.15.0", .version = "#1 Assay", .machine = "x86_64"};
  MUST(gethostname(names.nodename, sizeof names.nodename));
  return give(thread, args[0], &names, sizeof names);
}
