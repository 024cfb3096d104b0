// Does what its first argument names.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sem.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "processor.h"

static volatile long flag;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void tell(const char *what, long result) {
  printf("%s: %s\n", what, result < 0 ? strerror(errno) : "done");
}

static void *echo_done(void *ignored) {
  execl("/bin/echo", "echo", "done", NULL);
  return ignored;
}

static void *raise_flag_under_lock(void *ignored) {
  usleep(10000);
  pthread_mutex_lock(&lock);
  flag = 1;
  pthread_mutex_unlock(&lock);
  return ignored;
}

// Waits for another thread in a loop without a call, and prints what the loop has computed.
static void spin(const char *way) {
  static volatile unsigned long stored;
  static volatile long swapped;
  unsigned long kept = 0;
  pthread_t thread;
  pthread_create(&thread, NULL, raise_flag_under_lock, NULL);
  if (!strcmp(way, "short"))
    while (!flag) continue;
  if (!strcmp(way, "long"))
    while (!flag) __asm__ volatile(".rept 600\nnop\n.endr");
  if (!strcmp(way, "swap"))
    while (!flag) swap(&swapped, 1);
  if (!strcmp(way, "register"))
    while (!flag) kept++;
  if (!strcmp(way, "hash"))
    while (!flag) kept = 31 * kept + 7;
  for (; !flag; pthread_mutex_unlock(&lock)) {
    pthread_mutex_lock(&lock);
    if (!strcmp(way, "memory")) stored++;
  }
  printf("raised after %lu\n", stored + kept);
}

static void ask_processor(void) {
  unsigned long number = 0;
  unsigned short part = 0;
  draw_from_processor(&number, &part);
  printf("%lu %u\n", number, part);
  for (int at = 0; at < 2; at++) printf("%lu %lu\n", read_counter(), signature_of(at));
}

// Prints the steps between readings of the counter, as a collector of entropy takes them. Then does so for a few only.
static void measure_counter(void) {
  static unsigned long readings[501];
  for (int steps = 500; steps >= 10; steps /= 50) {
    usleep(1000);
    for (int at = 0; at <= steps; at++) readings[at] = read_counter();
    for (int at = 1; at <= steps; at++) printf("%ld%c", readings[at] - readings[at - 1], at < steps ? ' ' : '\n');
  }
}

// Reads the counter as code from a compiler at run time would.
static void read_counter_in_new_code(void) {
  char *copy = mmap(NULL, 64, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  memcpy(copy, COUNTER_READER, sizeof COUNTER_READER);
  __builtin___clear_cache(copy, copy + sizeof COUNTER_READER);
  printf("%lu\n", ((unsigned long (*)(void))copy)());
}

static void *tick(void *name) {
  for (; !flag; usleep(10000)) puts(name);
  return NULL;
}

static long seconds(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec;
}

// Prints what an earlier process has left, and stores the next number in four ways. Only two of them are synced.
static void store(void) {
  const char *names[] = {"mapped", "msynced", "written", "fsynced"};
  for (int at = 0; at < 4; at++) {
    char count = 0;
    int file = open(names[at], O_RDWR | O_CREAT, 0600);
    if (pread(file, &count, 1, 0) == 0 && ftruncate(file, 4096) == 0) fsync(file);
    printf("%s %d\n", names[at], count++);
    if (at < 2) {
      char *mapped = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
      *mapped = count;
      if (at == 1) msync(mapped, 4096, MS_SYNC);
    } else if (pwrite(file, &count, 1, 0) == 1 && at == 3) fsync(file);
  }
}

// Tells each number after it has stored it in a mapping, and before it stores the next.
static void count_in_mapping(void) {
  int file = open("count", O_RDWR | O_CREAT, 0600);
  if (ftruncate(file, 4096) < 0) return;
  volatile long *count = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  for (printf("found %ld\n", *count);; printf("%ld\n", *count)) ++*count;
}

// Counts the bits that are set in a mapped file, and syncs a store into it.
static void use_mapping(void) {
  int file = open("mapped.wal", O_RDWR | O_CREAT, 0600);
  if (lseek(file, 0, SEEK_END) == 0 && write(file, (char[4096]){0}, 4096) > 0) fsync(file);
  unsigned char *bytes = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (bytes == MAP_FAILED) return tell("mmap", -1);
  int bits = 0;
  for (int at = 0; at < 4096; at++) bits += __builtin_popcount(bytes[at]);
  memset(bytes, 0, 4096);
  long before = seconds(CLOCK_MONOTONIC);
  msync(bytes, 4096, MS_SYNC);
  printf("%d bits, msync: %ld s\n", bits, seconds(CLOCK_MONOTONIC) - before);
  tell("grow", ftruncate(file, 8192) < 0 ? -1 : ftruncate(file, 4096) + fsync(file));
}

static void name_files(void) {
  struct stat status;
  if (stat("soft", &status) == 0) {
    printf("%ld bytes, %d names, mode %o\n", status.st_size, (int)status.st_nlink, status.st_mode & 0777);
    return;
  }
  mkdir("/tmp/folder", 0700);
  int file = open("/tmp/folder", O_WRONLY | O_TMPFILE, 0600);
  char unnamed[32];
  sprintf(unnamed, "/proc/self/fd/%d", file);
  tell("naming", write(file, "abc", 3) + linkat(AT_FDCWD, unnamed, AT_FDCWD, "/tmp/folder/first", AT_SYMLINK_FOLLOW) +
                     fchmod(file, 0640) + link("/tmp/folder/first", "/tmp/folder/second") +
                     rename("/tmp/folder", "moved") + symlink("moved/second", "soft"));
}

static void use_disk(void) {
  char block[8192] = {0};
  int file = open("old", O_RDWR | O_CREAT, 0600);
  tell("read", read(file, block, 1));
  tell("grow", pwrite(file, block, sizeof block, lseek(file, 0, SEEK_END)));
  tell("create", mkstemp((char[]){"newXXXXXX"}));
  long before = seconds(CLOCK_MONOTONIC);
  fsync(file);
  printf("sync: %ld s\n", seconds(CLOCK_MONOTONIC) - before);
}

// The test owns the folder, the socket in it and the port.
static void reach_out(const char *folder, int port) {
  struct sockaddr_un named = {.sun_family = AF_UNIX};
  struct sockaddr_in address = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {0}};
  tell("enter", chdir(folder));
  tell("write", open("trace", O_WRONLY | O_CREAT, 0600));
  strcpy(named.sun_path, "socket");
  tell("unix", connect(socket(AF_UNIX, SOCK_STREAM, 0), (void *)&named, sizeof named));
  tell("tcp", connect(socket(AF_INET, SOCK_STREAM, 0), (void *)&address, sizeof address));
}

// n1 sends a datagram to n2 every 10 ms.
static void gossip(void) {
  char text[8] = "";
  int own = socket(AF_INET, SOCK_DGRAM, 0);
  struct sockaddr_in address = {AF_INET, htons(7946), {0}, {0}};
  if (bind(own, (void *)&address, sizeof address) < 0 || gethostname(text, sizeof text) < 0) return;
  inet_pton(AF_INET, "10.0.0.2", &address.sin_addr);
  for (; strcmp(text, "n1") == 0; usleep(10000)) sendto(own, "news", 5, 0, (void *)&address, sizeof address);
  while (recv(own, text, sizeof text, 0) > 0) puts(text);
}

// A child waits in one way while its parent uses files and sockets. Then the parent lets it go on.
static void block(const char *way) {
  static char bytes[1 << 16];
  int ends[2];
  int file = open("lock", O_RDWR | O_CREAT, 0600);
  struct flock whole = {.l_type = F_WRLCK};
  if (flock(file, LOCK_EX) + fcntl(file, F_SETLK, &whole) + pipe(ends) + mkfifo("fifo", 0600) < 0) return;
  if (write(ends[1], bytes, fcntl(ends[1], F_SETPIPE_SZ, sizeof bytes)) < 0) return;
  // The one that waits is the parent only for `wait`.
  if ((fork() == 0) != !strcmp(way, "wait")) {
    if (!strcmp(way, "wait")) tell(way, wait(NULL));
    if (!strcmp(way, "flock")) tell(way, flock(open("lock", O_RDONLY), LOCK_EX));
    if (!strcmp(way, "fcntl")) tell(way, fcntl(file, F_SETLKW, &whole));
    if (!strcmp(way, "fifo")) tell(way, open("fifo", O_WRONLY));
    if (!strcmp(way, "pipe")) tell(way, write(ends[1], bytes, 1));
    return;
  }
  for (int round = 0; round < 50 && pwrite(file, "x", 1, 0) == 1; round++, usleep(100)) {
    int own = socket(AF_INET, SOCK_STREAM, 0);
    listen(own, 1);
    close(own);
  }
  puts("free");
  if (!strcmp(way, "wait")) exit(0);
  if (!strcmp(way, "flock")) flock(file, LOCK_UN);
  if (!strcmp(way, "fcntl")) close(file);
  if (!strcmp(way, "fifo")) open("fifo", O_RDONLY);
  if (!strcmp(way, "pipe") && read(ends[0], bytes, sizeof bytes) < 0) return;
}

// Sends for 100 ms by the clock, and prints how often.
static void flood(void) {
  struct sockaddr_in address = {AF_INET, htons(7946), {htonl(INADDR_LOOPBACK)}, {0}};
  struct timespec from;
  struct timespec to;
  int own = socket(AF_INET, SOCK_DGRAM, 0);
  int sends = 0;
  clock_gettime(CLOCK_MONOTONIC, &from);
  do {
    sends += sendto(own, "news", 5, 0, (void *)&address, sizeof address) > 0;
    clock_gettime(CLOCK_MONOTONIC, &to);
  } while ((to.tv_sec - from.tv_sec) * 1000000000 + to.tv_nsec - from.tv_nsec < 100000000);
  printf("%d\n", sends);
}

// Threads take turns in naming themselves in a string, and may log each turn with its time.
static char turns[201];
static int turn_count;

static void *take_turns(void *name) {
  for (int turn = 0; turn < 100; turn++) {
    if (flag) fprintf(stderr, "%f: turn %d\n", (double)seconds(CLOCK_REALTIME), turn);
    turns[turn_count++] = *(char *)name;
    if (turn % 10 == 0) usleep(200);
    else close(-1);
  }
  return NULL;
}

static void race(const char *way) {
  pthread_t other;
  struct timespec end;
  flag = !strcmp(way, "logging");
  pthread_create(&other, NULL, take_turns, "a");
  take_turns("b");
  pthread_join(other, NULL);
  clock_gettime(CLOCK_MONOTONIC, &end);
  printf("%s at %ld\n", turns, end.tv_nsec / 1000);
}

int main(int count, char **words) {
  const char *act = count > 1 ? words[1] : "";
  pthread_t thread;
  setvbuf(stdout, NULL, _IOLBF, 0);
  if (!strcmp(act, "spin")) {
    spin(words[2]);
  } else if (!strcmp(act, "processor")) {
    ask_processor();
  } else if (!strcmp(act, "jitter")) {
    measure_counter();
  } else if (!strcmp(act, "features")) {
    printf("%lu\n%lu\n", getauxval(AT_HWCAP), getauxval(AT_HWCAP2));
    exit(0);
  } else if (!strcmp(act, "new-code")) {
    read_counter_in_new_code();
  } else if (!strcmp(act, "crash")) {
    puts("last words");
    *(volatile int *)flag = 1;
  } else if (!strcmp(act, "refused")) {
    if (!strcmp(words[2], "sctp")) tell("sctp", socket(AF_INET, SOCK_STREAM, IPPROTO_SCTP));
    else tell(words[2], open(words[2], strstr(words[2], "/proc/") ? O_RDONLY : O_CREAT, 0600));
    if (count > 3) puts(words[3]);
    exit(1);
  } else if (!strcmp(act, "crash-in-libc")) {
    flag = (long)strlen((const char *)flag);
  } else if (!strcmp(act, "semget")) {
    semget(IPC_PRIVATE, 1, 0600);
  } else if (!strcmp(act, "stop")) {
    raise(SIGSTOP);
  } else if (!strcmp(act, "hog")) {
    for (;; usleep(1000))
      flag = (long)mmap(NULL, 256 << 20, PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
  } else if (!strcmp(act, "exec-in-thread")) {
    flag = (long)mmap(NULL, 768 << 20, PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
    pthread_create(&thread, NULL, echo_done, NULL);
  } else if (!strcmp(act, "threads")) {
    pthread_create(&thread, NULL, tick, "one");
    tick("two");
  } else if (!strcmp(act, "family")) {
    if (fork() == 0) setsid();
    puts("born");
  } else if (!strcmp(act, "wall")) {
    struct timespec until = {seconds(CLOCK_REALTIME) + 3600, 0};
    clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, NULL);
    puts("an hour later");
  } else if (!strcmp(act, "store")) store();
  else if (!strcmp(act, "count-in-mapping")) count_in_mapping();
  else if (!strcmp(act, "mapping")) use_mapping();
  else if (!strcmp(act, "names")) name_files();
  else if (!strcmp(act, "disk")) use_disk();
  else if (!strcmp(act, "gossip")) gossip();
  else if (!strcmp(act, "block")) block(words[2]);
  else if (!strcmp(act, "flood")) flood();
  else if (!strcmp(act, "race")) race(words[2]);
  else if (!strcmp(act, "log-until-raised")) {
    pthread_create(&thread, NULL, raise_flag_under_lock, NULL);
    while (!flag) puts("waiting");
    puts("raised");
  } else if (!strcmp(act, "reach")) reach_out(words[2], atoi(words[3]));
  pause();
}
