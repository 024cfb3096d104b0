// What voidstar.c and stop-faults.c share. It needs no headers. With tcc it needs `syscall` of any C library, and
// otherwise no library at all.

#ifdef __x86_64__
enum { READ = 0, CLOSE = 3, SIGPROCMASK = 14, WRITEV = 20, GETPID = 39, KILL = 62, SIGTIMEDWAIT = 128 };
enum { EXIT_GROUP = 231, OPENAT = 257, GETRANDOM = 318 };
#else
enum { OPENAT = 56, CLOSE = 57, READ = 63, WRITEV = 66, EXIT_GROUP = 94, KILL = 129, SIGPROCMASK = 135 };
enum { SIGTIMEDWAIT = 137, GETPID = 172, GETRANDOM = 278 };
#endif

enum { AT_FDCWD = -100, O_WRONLY = 01, O_CREAT = 0100, O_APPEND = 02000, O_CLOEXEC = 02000000 };

struct piece {
  const char *bytes;
  unsigned long size;
};

// Makes a system call. The result is negative if it fails.
static long call(long number, long first, long second, long third, long fourth) {
#if defined __TINYC__
  extern long syscall(long, ...);
  return syscall(number, first, second, third, fourth);
#elif defined __x86_64__
  register long r10 __asm__("r10") = fourth;
  __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second), "d"(third), "r"(r10) : "rcx", "r11", "memory");
  return number;
#else
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = first, x1 __asm__("x1") = second;
  register long x2 __asm__("x2") = third, x3 __asm__("x3") = fourth;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3) : "memory");
  return x0;
#endif
}

// Appends a line to the machine's sdk.jsonl in one call, so that no other process tears it. Returns whether it has.
// The paths are fixed, because a program may have cleared its variables. A container has the first, as a link.
static int append_line(const struct piece *pieces, int count) {
  const int flags = O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC;
  long file = call(OPENAT, AT_FDCWD, (long)"/assay/own-sdk/sdk.jsonl", flags, 0666);
  if (file < 0) file = call(OPENAT, AT_FDCWD, (long)"/assay/sdk/sdk.jsonl", flags, 0666);
  if (file < 0) return 0;
  long written = call(WRITEV, file, (long)pieces, count, 0);
  call(CLOSE, file, 0, 0, 0);
  return written > 0;
}
