// Limits of resources, priorities and processors, as an unprivileged user may set them.
#include "processes.h"

#include <sched.h>
#include <sys/resource.h>

#define MOST_NICE 19
#define IO_CLASS(priority) ((priority) >> 13)
#define IO_REAL_TIME 1
#define IO_IDLE 3
#define IO_OF_PROCESS 1

static bool has_size_limit;

// The kernel keeps the limits. But the supervisor writes the files, so it must apply that of their size.
HANDLER(prlimit64, pid_t id, int resource, Address wanted) {
  has_size_limit |= resource == RLIMIT_FSIZE && wanted;
  return id == 1 ? -EPERM : PASS;
}

HANDLER(setrlimit, int resource) {
  has_size_limit |= resource == RLIMIT_FSIZE;
  return PASS;
}

long within_size_limit(const Thread *thread, off_t offset, size_t length) {
  struct rlimit limit = {RLIM_INFINITY, RLIM_INFINITY};
  if (has_size_limit) prlimit(thread->process->id, RLIMIT_FSIZE, NULL, &limit);
  if (limit.rlim_cur > INT64_MAX) return (long)length;
  if ((rlim_t)offset < limit.rlim_cur) return least((long)length, (long)limit.rlim_cur - offset);
  raise_in(thread, SIGXFSZ);
  return -EFBIG;
}

static Thread *target_of(Thread *thread, pid_t id) {
  return id == 0 ? thread : thread_with(id);
}

static bool is_named(const Thread *caller, const Thread *other, int which, pid_t who) {
  if (other->state == GONE) return false;
  if (which == PRIO_PROCESS) return other->id == (who ?: caller->id);
  return which == PRIO_USER ? who == 0 || who == GUEST_ID : getpgid(other->id) == (who ?: getpgid(caller->id));
}

HANDLER(setpriority, int which, pid_t who, int nice) {
  long result = which < PRIO_PROCESS || which > PRIO_USER ? -EINVAL : -ESRCH;
  for (size_t at = 0; at < thread_count && result != -EINVAL; at++) {
    if (!is_named(thread, threads[at], which, who)) continue;
    bool is_allowed = nice >= threads[at]->priority.nice;
    if (is_allowed) threads[at]->priority.nice = (int)least(nice, MOST_NICE);
    result = !is_allowed ? -EACCES : result == -ESRCH ? 0 : result;
  }
  return result;
}

HANDLER(getpriority, int which, pid_t who) {
  long result = -ESRCH;
  if (which < PRIO_PROCESS || which > PRIO_USER) return -EINVAL;
  for (size_t at = 0; at < thread_count; at++) {
    if (is_named(thread, threads[at], which, who))
      result = greatest(result, MOST_NICE + 1 - threads[at]->priority.nice);
  }
  return result;
}

static long set_policy(Thread *thread, pid_t id, int policy, Address parameter) {
  int level = 0;
  if (id < 0 || !parameter) return -EINVAL;
  if (!peek(thread, parameter, &level, sizeof level)) return -EFAULT;
  Thread *target = target_of(thread, id);
  if (!target) return -ESRCH;
  if (policy < 0) policy = target->priority.policy;
  int kind = policy & ~SCHED_RESET_ON_FORK;
  if (kind == SCHED_FIFO || kind == SCHED_RR) return level >= 1 && level <= 99 ? -EPERM : -EINVAL;
  if (level != 0 || (kind != SCHED_OTHER && kind != SCHED_BATCH && kind != SCHED_IDLE)) return -EINVAL;
  target->priority.policy = policy;
  return 0;
}

HANDLER(sched_setscheduler, pid_t id, int policy, Address parameter) {
  return policy < 0 ? -EINVAL : set_policy(thread, id, policy, parameter);
}

HANDLER(sched_setparam, pid_t id, Address parameter) {
  return set_policy(thread, id, -1, parameter);
}

HANDLER(sched_getscheduler, pid_t id) {
  const Thread *target = target_of(thread, id);
  return id < 0 ? -EINVAL : target ? target->priority.policy : -ESRCH;
}

HANDLER(sched_rr_get_interval, pid_t id, Address to) {
  return id < 0 ? -EINVAL : target_of(thread, id) ? give_duration(thread, to, 0, 1) : -ESRCH;
}

HANDLER(ioprio_set, int which, pid_t who, int priority) {
  Thread *target = target_of(thread, who);
  if (which != IO_OF_PROCESS) return refuse(EINVAL, "ioprio_set for a group or a user");
  if (IO_CLASS(priority) == IO_REAL_TIME) return -EPERM;
  if (priority < 0 || IO_CLASS(priority) > IO_IDLE) return -EINVAL;
  if (target) target->priority.io = priority;
  return target ? 0 : -ESRCH;
}

HANDLER(ioprio_get, int which, pid_t who) {
  const Thread *target = target_of(thread, who);
  if (which != IO_OF_PROCESS) return refuse(EINVAL, "ioprio_get for a group or a user");
  return target ? target->priority.io : -ESRCH;
}

static uint64_t all_processors(void) {
  return (1UL << processor_count) - 1;
}

HANDLER(sched_getaffinity, pid_t id, unsigned size, Address to) {
  if (size < sizeof(uint64_t) || size % sizeof(uint64_t) != 0) return -EINVAL;
  const Thread *target = target_of(thread, id);
  if (!target) return -ESRCH;
  uint64_t allowed = all_processors() & ~target->priority.barred_processors;
  return give(thread, to, &allowed, sizeof allowed) ?: (long)sizeof allowed;
}

HANDLER(sched_setaffinity, pid_t id, unsigned size, Address from) {
  uint64_t wanted = 0;
  if (!peek(thread, from, &wanted, least(size, sizeof wanted))) return -EFAULT;
  Thread *target = target_of(thread, id);
  if (!target) return -ESRCH;
  if (!(wanted & all_processors())) return -EINVAL;
  target->priority.barred_processors = ~wanted;
  return 0;
}
