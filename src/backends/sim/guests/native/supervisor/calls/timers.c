// timerfd, POSIX timers, setitimer and alarm. Timers on CPU time never expire.
#include "calls.h"

#include <sys/socket.h>
#include <sys/time.h>
#include <sys/timerfd.h>

// In place of the id of a POSIX timer.
#define ALARM (-1)

// The kernel's struct sigevent.
typedef struct {
  union sigval value;
  int signal, notify;
  pid_t thread;
} Notice;

struct Timer {
  Timer *next;
  int clock;
  Deadline deadline;
  Nanos interval;
  // For a timerfd, the unread expirations. Otherwise the expirations covered by the last signal.
  uint64_t expirations;
  // A timerfd has `bell`. Other timers use the fields after it.
  Doorbell *bell;
  pid_t process;
  int id;
  Notice notice;
};

static Timer *timers;

static Timer *add_timer(Timer fields) {
  Timer *timer = allocate(sizeof *timer);
  *timer = fields;
  timer->deadline = NO_DEADLINE;
  timer->next = timers;
  timers = timer;
  return timer;
}

void drop_timer(Timer *timer) {
  Timer **link = &timers;
  while (*link != timer) link = &(*link)->next;
  *link = timer->next;
  free(timer);
}

void drop_timers(pid_t process, bool has_died) {
  for (Timer **link = &timers; *link;) {
    Timer *timer = *link;
    if (timer->process != process || (timer->id == ALARM && !has_died)) {
      link = &timer->next;
      continue;
    }
    *link = timer->next;
    free(timer);
  }
}

static Timer *timer_of(const Thread *thread, int id) {
  Timer *timer = timers;
  while (timer && (timer->process != thread->process->id || timer->id != id)) timer = timer->next;
  return timer;
}

static void send_signal(const Timer *timer) {
  const Notice *notice = &timer->notice;
  siginfo_t info = {.si_signo = notice->signal, .si_code = SI_TIMER};
  info.si_timerid = timer->id;
  info.si_overrun = (int)timer->expirations - 1;
  info.si_value = notice->value;
  if (notice->notify == SIGEV_NONE) return;
  if (timer->id == ALARM) kill(timer->process, SIGALRM);
  else if (notice->notify == SIGEV_THREAD_ID)
    syscall(SYS_rt_tgsigqueueinfo, timer->process, notice->thread, notice->signal, &info);
  else syscall(SYS_rt_sigqueueinfo, timer->process, notice->signal, &info);
  const Thread *first = thread_with(timer->process);
  if (first) announce_signal(first->process);
}

void fire_timers(void) {
  for (Timer *timer = timers; timer; timer = timer->next) {
    if (due(timer->deadline) > now()) continue;
    Nanos count = timer->interval ? 1 + (now() - due(timer->deadline)) / timer->interval : 1;
    timer->deadline.at = timer->interval ? later(timer->deadline.at, count * timer->interval) : NEVER;
    timer->expirations = count + (timer->bell ? timer->expirations : 0);
    if (timer->bell) set_readiness(timer->bell, READABLE);
    else send_signal(timer);
  }
}

Nanos next_timer(bool *any_on_wall) {
  Nanos next = NEVER;
  for (const Timer *timer = timers; timer; timer = timer->next) {
    next = least(next, due(timer->deadline));
    *any_on_wall |= timer->deadline.is_wall;
  }
  return next;
}

static Nanos time_left(const Timer *timer) {
  if (timer->deadline.at == NEVER) return 0;
  return due(timer->deadline) > now() + MICROSECOND ? due(timer->deadline) - now() : MICROSECOND;
}

// An itimerspec and an itimerval both have the interval first, and then the value.
static long give_setting(const Thread *thread, const Timer *timer, Address to, Nanos unit) {
  long error = give_duration(thread, to, timer->interval, unit);
  return error ? error : give_duration(thread, to + sizeof(struct timespec), time_left(timer), unit);
}

static bool counts_cpu_time(int clock) {
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

static long set_timer(const Thread *thread, Timer *timer, bool is_absolute, Address setting, Address old, Nanos unit) {
  if (!setting) return -EFAULT;
  Nanos interval = peek_duration(thread, setting, unit);
  Nanos value = peek_duration(thread, setting + sizeof(struct timespec), unit);
  if (interval < 0 || value < 0) return least(interval, value);
  if (old && give_setting(thread, timer, old, unit)) return -EFAULT;
  timer->interval = interval;
  timer->expirations = 0;
  if (value == 0 || counts_cpu_time(timer->clock)) timer->deadline = NO_DEADLINE;
  else timer->deadline = is_absolute ? (Deadline){value, is_wall_clock(timer->clock)} : after(value);
  return 0;
}

long on_timerfd_create(Thread *thread, const uint64_t *args) {
  Doorbell *bell = NULL;
  if (args[1] & ~(TFD_NONBLOCK | TFD_CLOEXEC) || counts_cpu_time((int)args[0])) return -EINVAL;
  long number = create_doorbell(thread, (int)args[1], &bell);
  if (!bell) return number;
  bell->timer = add_timer((Timer){.clock = (int)args[0], .bell = bell});
  bell->readiness = 0;
  lower_readiness(bell, borrow(thread, number).copy);
  return number;
}

static void silence(const Descriptor *descriptor) {
  descriptor->bell->timer->expirations = 0;
  descriptor->bell->readiness = 0;
  lower_readiness(descriptor->bell, descriptor->copy);
}

long on_timerfd(Thread *thread, const uint64_t *args) {
  Descriptor descriptor = borrow(thread, args[0]);
  if (descriptor.kind != TIMER) return descriptor.kind == INVALID ? -EBADF : -EINVAL;
  Timer *timer = descriptor.bell->timer;
  if (thread->call.number == SYS_timerfd_gettime) return give_setting(thread, timer, args[1], 1);
  long error = set_timer(thread, timer, args[1] & TFD_TIMER_ABSTIME, args[2], args[3], 1);
  if (!error) silence(&descriptor);
  return error;
}

long read_timer(Thread *thread, const Transfer *transfer) {
  uint64_t count = transfer->descriptor.bell->timer->expirations;
  if (transfer->length < sizeof count) return -EINVAL;
  if (count == 0) return may_wait(transfer) ? await_change(thread) : -EAGAIN;
  silence(&transfer->descriptor);
  return scatter(thread, transfer, &count, sizeof count) ? (long)sizeof count : -EFAULT;
}

long on_timer_create(Thread *thread, const uint64_t *args) {
  int id = 0;
  while (timer_of(thread, id)) id++;
  Notice notice = {.value.sival_int = id, .signal = SIGALRM, .notify = SIGEV_SIGNAL};
  if (args[1] && !peek(thread, args[1], &notice, sizeof notice)) return -EFAULT;
  if (notice.notify != SIGEV_NONE && (notice.signal == SIGKILL || notice.signal == SIGSTOP)) {
    unsupported("Let the timer send another signal.", "set a timer that kills or stops it");
  }
  if (!poke(thread, args[2], &id, sizeof id)) return -EFAULT;
  add_timer((Timer){.clock = (int)args[0], .process = thread->process->id, .id = id, .notice = notice});
  return 0;
}

long on_timer(Thread *thread, const uint64_t *args) {
  Timer *timer = (int)args[0] < 0 ? NULL : timer_of(thread, (int)args[0]);
  if (!timer) return -EINVAL;
  switch (thread->call.number) {
    case SYS_timer_settime:
      return set_timer(thread, timer, args[1] & TIMER_ABSTIME, args[2], args[3], 1);
    case SYS_timer_gettime:
      return give_setting(thread, timer, args[1], 1);
    case SYS_timer_getoverrun:
      return timer->expirations > 0 ? (long)timer->expirations - 1 : 0;
    default:
      drop_timer(timer);
      return 0;
  }
}

static Timer *alarm_of(const Thread *thread) {
  Timer *timer = timer_of(thread, ALARM);
  return timer ? timer : add_timer((Timer){.clock = CLOCK_MONOTONIC, .process = thread->process->id, .id = ALARM});
}

long on_itimer(Thread *thread, const uint64_t *args) {
  Timer on_cpu_time = {.clock = CLOCK_PROCESS_CPUTIME_ID, .deadline = NO_DEADLINE};
  Timer *timer = (int)args[0] == ITIMER_REAL ? alarm_of(thread) : &on_cpu_time;
  if (thread->call.number == SYS_getitimer) return give_setting(thread, timer, args[1], MICROSECOND);
  return set_timer(thread, timer, false, args[1], args[2], MICROSECOND);
}

long on_alarm(Thread *thread, const uint64_t *args) {
  Timer *timer = alarm_of(thread);
  Nanos left = time_left(timer);
  unsigned seconds = args[0];
  timer->interval = 0;
  timer->deadline = seconds ? after(seconds * SECOND) : NO_DEADLINE;
  return left > 0 && left < SECOND ? 1 : (left + SECOND / 2) / SECOND;
}
