// Usage: mistakes WHAT SERVER...
// It makes mistakes that only a sanitizer sees, or does what is hard under one. It then becomes the server.
#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static long reads, writes;
static _Atomic int is_ready;

static void *count(void *unused) {
  reads++;
  writes++;
  return unused;
}

static void *get_ready(void *unused) {
  usleep(1000);
  is_ready = 1;
  return unused;
}

static void race(void) {
  pthread_t threads[2];
  for (int at = 0; at < 2; at++) pthread_create(&threads[at], NULL, count, NULL);
  for (int at = 0; at < 2; at++) pthread_join(threads[at], NULL);
}

static void overrun(int size) {
  char *bytes = calloc(size, 1);
  reads = bytes[size];
  free(bytes);
}

// Whether a child exits with 0, and a busy loop ends.
static int behaves(void) {
  int status = 1;
  if (fork() == 0) exit(0);
  wait(&status);
  pthread_t thread;
  pthread_create(&thread, NULL, get_ready, NULL);
  while (!is_ready) continue;
  pthread_join(thread, NULL);
  return status == 0;
}

int main(int argc, char **argv) {
  if (strcmp(argv[1], "thread") == 0) race();
  if (strcmp(argv[1], "address") == 0) overrun(argc);
  if (strcmp(argv[1], "undefined") == 0) reads = INT_MAX + argc;
  if (strcmp(argv[1], "nothing") == 0 && !behaves()) return 1;
  return execv(argv[2], argv + 2);
}
