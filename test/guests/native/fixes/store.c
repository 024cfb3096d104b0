// Registers in memory, with a thread for each connection. Each macro adds a bug, or a change that looks like a fix:
//
//   OVERFLOWS      with the argument --count, the second update breaks an assertion
//   RARELY         it does so after only one start in five
//   NO_ASSERTIONS  the assertion is compiled out
//   CRASHES=0|1    the first update dies of SIGSEGV, with half of all timings
//   ABORTS=1|2     the first update fails one of two calls of `assert`
//   SHIFTS         an update shifts a number too far, which only a sanitizer notices
//   RACES          a compare-and-set releases its lock between comparing and setting
#include <arpa/inet.h>
#include <assert.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static struct {
  char key[32], value[32];
} registers[4096];

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
int counts, updates;

static char *value_of(const char *key) {
  int at = 0;
  while (*registers[at].key && strcmp(registers[at].key, key)) at++;
  if (!*registers[at].key) {
    strcpy(registers[at].key, key);
    strcpy(registers[at].value, "null");
  }
  return registers[at].value;
}

static void count_update(void) {
#ifdef OVERFLOWS
  updates += counts;
#endif
#ifdef SHIFTS
  volatile int shifted = 1 << (40 * counts);
  (void)shifted;
#endif
#ifdef CRASHES
  static int is_later;
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  if (!is_later++ && now.tv_nsec / 3000000 % 2 == CRASHES) raise(SIGSEGV);
#endif
#ifdef ABORTS
  assert(ABORTS != 1 || !counts);
  assert(ABORTS != 2 || updates);
#endif
#ifndef NO_ASSERTIONS
  FILE *out = fopen(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), "a");
  fprintf(out, "{\"antithesis_assert\":{\"display_type\":\"Always\",\"condition\":%s,\"message\":\"the count fits\"}}\n",
          updates < 2 ? "true" : "false");
  fclose(out);
#endif
}

static int compare_and_set(const char *key, const char *expected, const char *value) {
  pthread_mutex_lock(&mutex);
  int matches = !strcmp(value_of(key), expected);
#ifdef RACES
  pthread_mutex_unlock(&mutex);
  pthread_mutex_lock(&mutex);
#endif
  if (matches) strcpy(value_of(key), value);
  pthread_mutex_unlock(&mutex);
  return matches;
}

static void *serve(void *connection) {
  FILE *requests = connection;
  for (char line[128], key[32], first[32], second[32]; fgets(line, sizeof line, requests);) {
    int words = sscanf(line, "%31s %31s %31s", key, first, second);
    if (words > 1) count_update();
    if (words == 3) {
      strcpy(first, compare_and_set(key, first, second) ? "ok" : "mismatch");
    } else {
      pthread_mutex_lock(&mutex);
      if (words == 2) strcpy(value_of(key), first);
      strcpy(first, value_of(key));
      pthread_mutex_unlock(&mutex);
    }
    dprintf(fileno(requests), "%s\n", first);
  }
  fclose(requests);
  return NULL;
}

int main(int length, char **arguments) {
  signal(SIGPIPE, SIG_IGN);
  counts = length > 1 && !strcmp(arguments[1], "--count");
#ifdef RARELY
  unsigned lot;
  if (getentropy(&lot, sizeof lot) || lot % 5) counts = 0;
#endif
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 64)) return 2;
  for (pthread_t thread;; pthread_detach(thread)) {
    pthread_create(&thread, NULL, serve, fdopen(accept(listener, NULL, NULL), "r"));
  }
}
