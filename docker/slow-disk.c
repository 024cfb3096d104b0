// Delays each sync of the processes that load this library (LD_PRELOAD). DELAY_FILE contains the delay in milliseconds and
// can change at any time. Writes to files that were opened with O_SYNC are not delayed.
//
// For 64-bit Linux with glibc or musl. The image's compiler has no headers, so this file declares what it uses. To build it:
//   tcc -shared -nostdlib -o slow-disk.so slow-disk.c
#ifndef DELAY_FILE
#define DELAY_FILE "/assay/sync-delay"
#endif

typedef struct { long sec, nsec; } Time; // struct timespec

extern void *dlsym(void *handle, const char *name);
extern int *__errno_location(void);
extern int open(const char *path, int flags, ...);
extern long read(int file, void *buffer, unsigned long size);
extern int close(int file);
extern int nanosleep(const Time *duration, Time *rest);

enum { CLOSE_ON_EXEC = 02000000 };

static void delay(void) {
  int error = *__errno_location();
  char text[16];
  int file = open(DELAY_FILE, CLOSE_ON_EXEC);
  long size = file < 0 ? 0 : read(file, text, sizeof text), ms = 0;
  if (file >= 0) close(file);
  for (long at = 0; at < size && text[at] >= '0' && text[at] <= '9'; at++) ms = ms * 10 + (text[at] - '0');
  if (ms > 0) {
    Time rest = { ms / 1000, ms % 1000 * 1000000 };
    while (nanosleep(&rest, &rest)); // A signal does not shorten the delay.
  }
  *__errno_location() = error;
}

#define SLOW(name, parameters, ...) \
  int name parameters { \
    static int (*volatile next)(); \
    if (!next) next = (int (*)())dlsym((void *)-1, #name); \
    delay(); \
    return next(__VA_ARGS__); \
  }

SLOW(fsync, (int file), file)
SLOW(fdatasync, (int file), file)
