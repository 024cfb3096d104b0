// A counter in memory that dies at its third update, in the way that the macro HOW names:
//
//   asserts-1|2  fails its own macro for assertions, prints its recent events, and aborts
//   exits-1|2    exits without a word, through a function that they share
//   aborts       aborts without a word
//   checks       aborts without a word, in a function that is inlined
//   faults-1|2   dies of SIGSEGV, which a handler raises again
//   returns-1|2  returns from `main` without a word, the second one update later
//   watches      does not die, unless a sync takes over 200 ms
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define IS(how) (strcmp(HOW, how) == 0)
#define APART __attribute__((noipa))
#define store_assert(condition) ((condition) ? (void)0 : oops(__LINE__, #condition))

int updates, *volatile nowhere;

APART void oops(int line, const char *condition) {
  fprintf(stderr, "dies.c: %d: FAILED store_assert(%s)\n", line, condition);
  for (int event = -3000; event < 0; event++) fprintf(stderr, "%6d> served a request\n", event);
  fputs("--- end of the recent events ---\n", stderr);
  abort();
}

APART _Noreturn void leave(void) {
  exit(1);
}

APART void on_signal(int number) {
  signal(number, SIG_DFL);
  raise(number);
}

APART void apply(void) {
  store_assert(!IS("asserts-1") || updates < 3);
  if (IS("exits-1")) leave();
  if (IS("aborts")) abort();
  if (IS("faults-1")) *nowhere = 1;
}

static inline void check_committed(void) {
  if (IS("checks") && updates > 2) abort();
}

APART void commit(void) {
  check_committed();
  store_assert(!IS("asserts-2") || updates > 3);
  if (IS("exits-2")) leave();
  if (IS("faults-2")) *nowhere = 1;
}

static double seconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

// The sum of a key. Each key has a file.
static long add(const char *key, long amount) {
  long sum = 0;
  int file = open(key, O_RDWR | O_CREAT, 0600);
  if (pread(file, &sum, sizeof sum, 0) < 0) abort();
  sum += amount;
  double began = seconds();
  if (pwrite(file, &sum, sizeof sum, 0) < 0 || fsync(file) || close(file)) abort();
  if (IS("watches") && seconds() - began > 0.2) fputs("disk stall\n", stderr), exit(1);
  return sum;
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  signal(SIGSEGV, on_signal);
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 64)) return 2;
  for (;;) {
    char key[32];
    long amount;
    FILE *request = fdopen(accept(listener, NULL, NULL), "r");
    if (fscanf(request, "%31s %ld", key, &amount) == 2) {
      updates += amount != 0;
      if (updates == 3) apply(), commit();
      if ((IS("returns-1") && updates == 3) || (IS("returns-2") && updates == 4)) return 1;
      dprintf(fileno(request), "%ld\n", add(key, amount));
    }
    fclose(request);
  }
}
