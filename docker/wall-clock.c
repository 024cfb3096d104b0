// Moves the wall clock of the processes that load this library (LD_PRELOAD). OFFSET_FILE contains the offset in seconds,
// such as "-30.000", and can change at any time. Only the time of day changes, as if an administrator set it. Monotonic
// clocks, timeouts, timers and file times do not.
//
// For 64-bit Linux with glibc or musl. The image's compiler has no headers, so this file declares what it uses. To build it:
//   tcc -shared -nostdlib -o wall-clock.so wall-clock.c
//
// With FILES_FROM_ENVIRONMENT, $ASSAY_CLOCK_OFFSET names the file. A process that reads the time of day then copies each new
// offset to the file $ASSAY_CLOCK_SEEN, which shows that the jump has reached it.
#ifdef FILES_FROM_ENVIRONMENT
extern char *getenv(const char *name);
extern long write(int file, const void *buffer, unsigned long size);
#define OFFSET_FILE (getenv("ASSAY_CLOCK_OFFSET") ?: "")
#define SEEN_FILE (getenv("ASSAY_CLOCK_SEEN") ?: "")
#endif
#ifndef OFFSET_FILE
#define OFFSET_FILE "/assay/clock/offset"
#endif

typedef struct { long sec, nsec; } Time;         // struct timespec
typedef struct { Time interval, value; } Timer;  // struct itimerspec

extern void *dlsym(void *handle, const char *name);
extern int *__errno_location(void);
extern int open(const char *path, int flags, ...);
extern long read(int file, void *buffer, unsigned long size);
extern int close(int file);

enum { REALTIME = 0, REALTIME_COARSE = 5, MONOTONIC_COARSE = 6, TAI = 11 };
enum { ABSOLUTE = 1 }; // TIMER_ABSTIME, TFD_TIMER_ABSTIME
enum { WRITE_ONLY = 1, CLOSE_ON_EXEC = 02000000 };
static const long SECOND = 1000000000;

// The glibc of the machine or of an image may be older than 2.36. Its `dlsym` then finds the oldest version of a function, and that of these two
// does not work with the objects of today's programs.
extern int strcmp(const char *left, const char *right);
extern void *dlvsym(void *handle, const char *name, const char *version) __attribute__((weak));
static void *newest(void *handle, const char *name) {
  void *found = 0;
  if (dlvsym && !strcmp(name, "pthread_cond_timedwait")) found = dlvsym(handle, name, "GLIBC_2.3.2");
  if (dlvsym && !strcmp(name, "timer_settime")) found = dlvsym(handle, name, "GLIBC_2.3.3");
  return found ?: dlsym(handle, name);
}
#define dlsym newest

// The original function of this name.
#define NEXT(name) ({ \
    static int (*volatile next)(); \
    if (!next) next = (int (*)())dlsym((void *)-1, #name); \
    next; \
  })

// --- The offset

static long parse(const char *text) {
  long sign = *text == '-' ? -1 : 1, value = 0, unit = SECOND;
  if (*text == '-' || *text == '+') text++;
  for (; *text >= '0' && *text <= '9'; text++) value = value * 10 + (*text - '0') * SECOND;
  if (*text == '.') {
    for (text++; *text >= '0' && *text <= '9' && unit > 1; text++) value += (*text - '0') * (unit /= 10);
  }
  return sign * value;
}

// The offset in nanoseconds. Servers ask for the time very often, so the file is read at most 100 times a second.
static long offset(void) {
  static volatile long latest, readAt = -1;
  Time now;
  NEXT(clock_gettime)(MONOTONIC_COARSE, &now);
  long hundredths = now.sec * 100 + now.nsec / (SECOND / 100);
  if (hundredths == readAt) return latest;
  int error = *__errno_location();
  char text[32];
  int file = open(OFFSET_FILE, CLOSE_ON_EXEC);
  long size = file < 0 ? 0 : read(file, text, sizeof text - 1);
  if (file >= 0) close(file);
  if (size > 0) {
    text[size] = 0;
    long next = parse(text);
#ifdef SEEN_FILE
    if (next != latest && (file = open(SEEN_FILE, WRITE_ONLY | CLOSE_ON_EXEC)) >= 0) {
      write(file, text, size);
      close(file);
    }
#endif
    latest = next;
  }
  readAt = hundredths;
  *__errno_location() = error;
  return latest;
}

static Time moved(Time time, long by) {
  long nsec = time.nsec + by % SECOND;
  Time result = { time.sec + by / SECOND, nsec };
  if (nsec < 0) result.sec--, result.nsec += SECOND;
  if (nsec >= SECOND) result.sec++, result.nsec -= SECOND;
  return result;
}

// --- Functions that return the time

int clock_gettime(int clock, Time *time) {
  int failed = NEXT(clock_gettime)(clock, time);
  if (!failed && (clock == REALTIME || clock == REALTIME_COARSE || clock == TAI)) *time = moved(*time, offset());
  return failed;
}

int gettimeofday(Time *time, void *zone) {
  if (zone) NEXT(gettimeofday)(time, zone);
  if (time) {
    clock_gettime(REALTIME, time);
    time->nsec /= 1000; // struct timeval
  }
  return 0;
}

long time(long *seconds) {
  Time now;
  clock_gettime(REALTIME_COARSE, &now);
  if (seconds) *seconds = now.sec;
  return now.sec;
}

int timespec_get(Time *time, int base) {
  return base == 1 && clock_gettime(REALTIME, time) == 0 ? base : 0;
}

// --- Functions that wait until a deadline

// Converts a deadline to the kernel's wall clock, which has no offset. A wait that has begun keeps its length, even if
// the offset changes. Deadlines of monotonic clocks stay as they are: they count from the boot, so they are small.
static const Time *kernels(const Time *deadline, Time *place) {
  if (!deadline || deadline->sec < SECOND || deadline->sec > 1000 * SECOND) return deadline;
  if (deadline->nsec < 0 || deadline->nsec >= SECOND) return deadline;
  *place = moved(*deadline, -offset());
  return place;
}

#define WAIT(name, parameters, ...) \
  int name parameters { \
    Time place; \
    return NEXT(name)(__VA_ARGS__, kernels(deadline, &place)); \
  }

WAIT(pthread_cond_timedwait, (void *condition, void *mutex, const Time *deadline), condition, mutex)
WAIT(pthread_cond_clockwait, (void *condition, void *mutex, int clock, const Time *deadline), condition, mutex, clock)
WAIT(pthread_mutex_timedlock, (void *mutex, const Time *deadline), mutex)
WAIT(pthread_mutex_clocklock, (void *mutex, int clock, const Time *deadline), mutex, clock)
WAIT(pthread_rwlock_timedrdlock, (void *lock, const Time *deadline), lock)
WAIT(pthread_rwlock_timedwrlock, (void *lock, const Time *deadline), lock)
WAIT(pthread_rwlock_clockrdlock, (void *lock, int clock, const Time *deadline), lock, clock)
WAIT(pthread_rwlock_clockwrlock, (void *lock, int clock, const Time *deadline), lock, clock)
WAIT(pthread_timedjoin_np, (unsigned long thread, void **result, const Time *deadline), thread, result)
WAIT(sem_timedwait, (void *semaphore, const Time *deadline), semaphore)
WAIT(sem_clockwait, (void *semaphore, int clock, const Time *deadline), semaphore, clock)
WAIT(cnd_timedwait, (void *condition, void *mutex, const Time *deadline), condition, mutex)
WAIT(mtx_timedlock, (void *mutex, const Time *deadline), mutex)

int clock_nanosleep(int clock, int flags, const Time *deadline, Time *rest) {
  Time place;
  return NEXT(clock_nanosleep)(clock, flags, flags & ABSOLUTE ? kernels(deadline, &place) : deadline, rest);
}

static const Timer *kernelsTimer(int flags, const Timer *timer, Timer *place) {
  if (!timer || !(flags & ABSOLUTE)) return timer;
  *place = *timer;
  place->value = *kernels(&timer->value, &place->value);
  return place;
}

int timer_settime(void *timer, int flags, const Timer *next, Timer *previous) {
  Timer place;
  return NEXT(timer_settime)(timer, flags, kernelsTimer(flags, next, &place), previous);
}

int timerfd_settime(int file, int flags, const Timer *next, Timer *previous) {
  Timer place;
  return NEXT(timerfd_settime)(file, flags, kernelsTimer(flags, next, &place), previous);
}
