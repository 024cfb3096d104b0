// A program to look into. Three workers wait for a lock, one thread ticks, and after 25 ms the first does as its argument says.
#define _GNU_SOURCE
#include <assert.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../processor.h"

#define APART __attribute__((noinline))

long term = 7;
char *heap, *mapped;
int *volatile nowhere;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

APART void await_lock(void) {
  pthread_mutex_lock(&lock); // line of await_lock
  term++;
}

static void *work(void *unused) {
  await_lock();
  return unused;
}

APART unsigned long draw(void) {
  unsigned long number = 0;
  unsigned short part = 0;
  draw_from_processor(&number, &part);
  return number;
}

static void *tick(void *file) {
  for (struct stat status; fstat((long)file, &status) == 0; usleep(10000)) {
    dprintf(1, "tick %lx %ld\n", draw(), (long)status.st_blocks);
  }
  return NULL;
}

static inline __attribute__((always_inline)) void store(int value) {
  *nowhere = value; // line of store
}

APART void act(const char *how) {
  char byte = 0;
  int ends[2];
  if (!strcmp(how, "segv")) store(1); // line of segv
  assert(strcmp(how, "assert") != 0); // line of assert
  if (!strcmp(how, "exit")) exit(3); // line of exit
  if (pipe(ends) == 0 && read(ends[0], &byte, 1) > 0) term++; // line of read
}

int main(int count, char **arguments) {
  pthread_t thread;
  long file = open("holes", O_RDWR | O_CREAT, 0644);
  if (ftruncate(file, 1 << 20) < 0) return 1;
  mapped = strcpy(mmap(NULL, 1 << 20, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0), "in a file");
  heap = strcpy((char *)malloc(1 << 30) + (1 << 29), "in the heap");
  pthread_mutex_lock(&lock);
  for (int at = 0; at < 4; at++) {
    pthread_create(&thread, NULL, at < 3 ? work : tick, (void *)file);
    pthread_setname_np(thread, at < 3 ? "worker" : "ticker");
  }
  usleep(25000);
  act(arguments[1]);
  return term == 0;
}
