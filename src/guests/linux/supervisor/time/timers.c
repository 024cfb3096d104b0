// timerfd, POSIX timers and interval timers.
#include "clocks.h"

#include <sys/time.h>
#include <sys/timerfd.h>

// A change of the wall clock's offset is a jump only above this.
#define JUMP_NANOS MILLISECOND
// In place of the id of a POSIX timer.
#define ID_OF_INTERVAL_TIMER(which) (-1 - (which))

// The kernel's struct sigevent.
typedef struct {
  union sigval value;
  int signal, notify;
  pid_t thread;
} Notice;

typedef struct Timer {
  // Only a timerfd has a behaviour.
  Emulated emulated;
  struct Timer *next;
  int clock;
  // For a clock of CPU time, `at` is a time on that clock.
  Deadline deadline;
  Nanos interval;
  // For a timerfd, the unread expirations. Otherwise the expirations covered by the last signal.
  uint64_t expirations;
  // For a timerfd that a jump of the wall clock cancels.
  bool watches_jumps, is_cancelled;
  Nanos wall_offset;
  // For the others.
  pid_t process;
  int id;
  Notice notice;
} Timer;

static Timer *timers;

static Timer *add_timer(Timer *timer, int clock) {
  timer->clock = clock;
  timer->deadline = NO_DEADLINE;
  timer->next = timers;
  return timers = timer;
}

static Timer *add_signalling_timer(const Thread *thread, int clock, int id, Notice notice) {
  Timer *timer = allocate(sizeof *timer);
  *timer = (Timer){.process = thread->process->id, .id = id, .notice = notice};
  return add_timer(timer, absolute_clock(thread, clock));
}

static void unlink_timer(Emulated *emulated) {
  Timer **link = &timers;
  while (&(*link)->emulated != emulated) link = &(*link)->next;
  *link = (*link)->next;
}

void drop_timers(pid_t process, bool has_died) {
  for (Timer **link = &timers; *link;) {
    Timer *timer = *link;
    if (timer->process != process || (timer->id < 0 && !has_died)) {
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

static bool counts_cpu(const Timer *timer) {
  return timer->clock < 0;
}

// Not positive once the timer is due.
static Nanos time_until(const Timer *timer) {
  if (timer->deadline.at == NEVER) return NEVER;
  return counts_cpu(timer) ? timer->deadline.at - cpu_time(timer->clock) : due(timer->deadline) - now();
}

static void send_signal(const Timer *timer) {
  const Notice *notice = &timer->notice;
  siginfo_t info = {.si_signo = notice->signal, .si_code = SI_TIMER};
  info.si_timerid = timer->id;
  info.si_overrun = (int)timer->expirations - 1;
  info.si_value = notice->value;
  if (notice->notify == SIGEV_NONE) return;
  if (timer->id < 0) kill(timer->process, notice->signal);
  else if (notice->notify == SIGEV_THREAD_ID)
    syscall(SYS_rt_tgsigqueueinfo, timer->process, notice->thread, notice->signal, &info);
  else syscall(SYS_rt_sigqueueinfo, timer->process, notice->signal, &info);
  const Thread *first = thread_with(timer->process);
  if (first) announce_signal(first->process);
}

static void notice_jump(Timer *timer) {
  bool has_jumped = labs(clock_page->wall_offset - timer->wall_offset) > JUMP_NANOS;
  timer->wall_offset = clock_page->wall_offset;
  timer->is_cancelled |= has_jumped;
  if (has_jumped) announce(&timer->emulated, POLLIN);
}

void fire_timers(void) {
  for (Timer *timer = timers; timer; timer = timer->next) {
    if (timer->watches_jumps) notice_jump(timer);
    Nanos late = -time_until(timer);
    if (late < 0) continue;
    Nanos count = timer->interval ? 1 + late / timer->interval : 1;
    timer->deadline.at = timer->interval ? later(timer->deadline.at, count * timer->interval) : NEVER;
    timer->expirations = count + (timer->emulated.behaviour ? timer->expirations : 0);
    if (timer->emulated.behaviour) announce(&timer->emulated, POLLIN);
    else send_signal(timer);
  }
}

Nanos next_timer(bool *any_on_wall) {
  Nanos next = NEVER;
  for (const Timer *timer = timers; timer; timer = timer->next) {
    if (!counts_cpu(timer)) next = least(next, due(timer->deadline));
    *any_on_wall |= timer->deadline.is_wall || timer->watches_jumps;
  }
  return next;
}

Nanos earliest_expiry(void) {
  Nanos earliest = NEVER;
  for (const Timer *timer = timers; timer; timer = timer->next)
    earliest = least(earliest, later(now(), time_until(timer)));
  return earliest;
}

static Nanos time_left(const Timer *timer) {
  return timer->deadline.at == NEVER ? 0 : greatest(MICROSECOND, time_until(timer));
}

// An itimerspec and an itimerval both have the interval first, and then the value.
static long give_setting(const Thread *thread, const Timer *timer, Address to, Nanos unit) {
  long error = give_duration(thread, to, timer->interval, unit);
  return error ? error : give_duration(thread, to + sizeof(struct timespec), time_left(timer), unit);
}

static void start(Timer *timer, bool is_absolute, Nanos value, Nanos interval) {
  timer->interval = interval;
  timer->expirations = 0;
  if (value == 0) timer->deadline = NO_DEADLINE;
  else if (is_absolute) timer->deadline = (Deadline){value, is_wall_clock(timer->clock)};
  else timer->deadline = (Deadline){later(counts_cpu(timer) ? cpu_time(timer->clock) : now(), value), false};
}

static long set_timer(const Thread *thread, Timer *timer, bool is_absolute, Address setting, Address old, Nanos unit) {
  if (!setting) return -EFAULT;
  Nanos interval = peek_duration(thread, setting, unit);
  Nanos value = peek_duration(thread, setting + sizeof(struct timespec), unit);
  if (interval < 0 || value < 0) return least(interval, value);
  if (old && give_setting(thread, timer, old, unit)) return -EFAULT;
  start(timer, is_absolute, value, interval);
  fire_timers();
  return 0;
}

static unsigned timer_events(Thread *thread, Emulated *emulated) {
  const Timer *timer = (Timer *)emulated;
  return timer->expirations > 0 || timer->is_cancelled ? POLLIN : 0;
}

static long read_timer(Thread *thread, const Transfer *transfer) {
  Timer *timer = (Timer *)transfer->descriptor.emulated;
  uint64_t count = timer->expirations;
  bool was_cancelled = timer->is_cancelled;
  if (transfer->length < sizeof count) return -EINVAL;
  if (count == 0 && !was_cancelled) return may_wait(transfer) ? await_change(thread) : -EAGAIN;
  timer->expirations = 0;
  timer->is_cancelled = false;
  return was_cancelled ? -ECANCELED : scatter(thread, transfer, &count, sizeof count) ? (long)sizeof count : -EFAULT;
}

static const Behaviour TIMERFD = {.name = "timerfd", .events = timer_events, .read = read_timer, .close = unlink_timer};

HANDLER(timerfd_create, int clock, int flags) {
  Timer *timer = NULL;
  if (flags & ~(TFD_NONBLOCK | TFD_CLOEXEC)) return -EINVAL;
  if (clock == CLOCK_REALTIME_ALARM || clock == CLOCK_BOOTTIME_ALARM) return -EPERM;
  if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC && clock != CLOCK_BOOTTIME) return -EINVAL;
  long number = create_emulated(thread, flags, &TIMERFD, sizeof *timer, (void **)&timer);
  if (timer) add_timer(timer, clock);
  return number;
}

HANDLER(timerfd_settime, int number, int flags, Address setting, Address old) {
  const int WATCHING = TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET;
  Descriptor descriptor = borrow(thread, number);
  Timer *timer = emulated_as(&descriptor, &TIMERFD);
  if (flags & ~WATCHING) return -EINVAL;
  if (!timer) return wrong_kind(&descriptor);
  timer->watches_jumps = flags == WATCHING && timer->clock == CLOCK_REALTIME;
  timer->wall_offset = clock_page->wall_offset;
  timer->is_cancelled = false;
  return set_timer(thread, timer, flags & TFD_TIMER_ABSTIME, setting, old, 1);
}

HANDLER(timerfd_gettime, int number, Address to) {
  Descriptor descriptor = borrow(thread, number);
  const Timer *timer = emulated_as(&descriptor, &TIMERFD);
  return timer ? give_setting(thread, timer, to, 1) : wrong_kind(&descriptor);
}

HANDLER(timer_create, int clock, Address notice_at, Address id_at) {
  int id = 0;
  while (timer_of(thread, id)) id++;
  Notice notice = {.value.sival_int = id, .signal = SIGALRM, .notify = SIGEV_SIGNAL};
  if (notice_at && !peek(thread, notice_at, &notice, sizeof notice)) return -EFAULT;
  if (!is_machine_clock(clock) && cpu_time(absolute_clock(thread, clock)) < 0) return -EINVAL;
  if (notice.notify != SIGEV_NONE && (notice.signal <= 0 || notice.signal >= NSIG)) return -EINVAL;
  if (notice.notify != SIGEV_NONE && (notice.signal == SIGKILL || notice.signal == SIGSTOP)) {
    unsupported("Let the timer send another signal.", "set a timer that kills or stops it");
  }
  if (!poke(thread, id_at, &id, sizeof id)) return -EFAULT;
  add_signalling_timer(thread, clock, id, notice);
  return 0;
}

static Timer *posix_timer(const Thread *thread, int id) {
  return id < 0 ? NULL : timer_of(thread, id);
}

HANDLER(timer_settime, int id, int flags, Address setting, Address old) {
  Timer *timer = posix_timer(thread, id);
  return timer && setting ? set_timer(thread, timer, flags & TIMER_ABSTIME, setting, old, 1) : -EINVAL;
}

HANDLER(timer_gettime, int id, Address to) {
  const Timer *timer = posix_timer(thread, id);
  return timer ? give_setting(thread, timer, to, 1) : -EINVAL;
}

HANDLER(timer_getoverrun, int id) {
  const Timer *timer = posix_timer(thread, id);
  return timer ? greatest(0, (long)timer->expirations - 1) : -EINVAL;
}

HANDLER(timer_delete, int id) {
  Timer *timer = posix_timer(thread, id);
  if (!timer) return -EINVAL;
  unlink_timer(&timer->emulated);
  free(timer);
  return 0;
}

// NULL if `which` names none.
static Timer *interval_timer(const Thread *thread, int which) {
  static const int SIGNALS[] = {[ITIMER_REAL] = SIGALRM, [ITIMER_VIRTUAL] = SIGVTALRM, [ITIMER_PROF] = SIGPROF};
  if ((size_t)which >= COUNT(SIGNALS)) return NULL;
  int clock = which == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID;
  int id = ID_OF_INTERVAL_TIMER(which);
  return timer_of(thread, id) ?: add_signalling_timer(thread, clock, id, (Notice){.signal = SIGNALS[which]});
}

HANDLER(setitimer, int which, Address setting, Address old) {
  Timer *timer = interval_timer(thread, which);
  return timer ? set_timer(thread, timer, false, setting, old, MICROSECOND) : -EINVAL;
}

HANDLER(getitimer, int which, Address to) {
  const Timer *timer = interval_timer(thread, which);
  return timer ? give_setting(thread, timer, to, MICROSECOND) : -EINVAL;
}

Nanos set_alarm(const Thread *thread, Nanos duration) {
  Timer *timer = interval_timer(thread, ITIMER_REAL);
  Nanos left = time_left(timer);
  start(timer, false, duration, 0);
  return left;
}
