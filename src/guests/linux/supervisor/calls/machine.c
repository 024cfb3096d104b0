// What a program learns about its machine. ../../machine/machine-files.ts shows the same values.
#include "calls.h"

#include <sys/random.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#define RANDOM_FLAGS 7

HANDLER(getrandom, Address to, size_t wanted, unsigned flags) {
  char bytes[BLOCK_BYTES];
  size_t length = wanted < INT_MAX ? wanted : INT_MAX;
  if (flags & ~RANDOM_FLAGS) return -EINVAL;
  for (size_t done = 0; done < length; done += sizeof bytes) {
    size_t count = least(sizeof bytes, length - done);
    draw_bytes(bytes, count);
    if (!poke(thread, to + done, bytes, count)) return -EFAULT;
  }
  return (long)length;
}

HANDLER(getcpu, Address processor, Address node) {
  unsigned zero = 0;
  return (processor ? give(thread, processor, &zero, sizeof zero) : 0)
             ?: node ? give(thread, node, &zero, sizeof zero)
                     : 0;
}

HANDLER(sysinfo, Address to) {
  struct sysinfo machine;
  memset(&machine, 0, sizeof machine);
  machine.uptime = now() / SECOND;
  machine.totalram = 4UL << 30;
  machine.freeram = 3UL << 30;
  machine.procs = thread_count;
  machine.mem_unit = 1;
  return give(thread, to, &machine, sizeof machine);
}

HANDLER(uname, Address to) {
  struct utsname names = {
      .sysname = "Linux", .release = "5.15.0", .version = "#1 Assay", .machine = MACHINE_NAME, .domainname = "(none)"};
  MUST(gethostname(names.nodename, sizeof names.nodename));
  return give(thread, to, &names, sizeof names);
}
