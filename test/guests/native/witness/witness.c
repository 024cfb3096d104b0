// test/contract/witness/program.mjs in C, with a thread for its timer.
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define TICK_US 20000

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static FILE *records;
static long self, starts = 1, synced, ticks, overtaken, heard[4], highest[4];
static const char *wrong = "";

static long now_us(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

static void record(const char *what) {
  fprintf(records, "%ld %s\n", ++synced, what);
  if (fflush(records) != 0 || fsync(fileno(records)) != 0) exit(1);
}

static void *tick(void *ignored) {
  for (;;) {
    long due = now_us() + TICK_US;
    usleep(TICK_US);
    pthread_mutex_lock(&lock);
    if (now_us() < due) wrong = "\"a timer fired early\"";
    ticks++;
    record("tick");
    for (int to = 1; self && to <= 3; to++) {
      if (to != self) printf("{\"to\":\"n%d\",\"number\":%ld}\n", to, synced);
    }
    pthread_mutex_unlock(&lock);
  }
  return ignored;
}

int main(void) {
  char line[256], verb[16], value[128] = "null";
  long node, number;
  pthread_t timer;
  setvbuf(stdout, NULL, _IOLBF, 0);
  if (!(records = fopen("log", "a+"))) return 1;
  while (fgets(line, sizeof line, records) && strchr(line, '\n')) {
    if (atol(line) != ++synced) wrong = "\"a record was at another position\"";
    if (strstr(line, "start")) starts++;
  }
  if (ferror(records)) return 1;
  record("start");
  pthread_create(&timer, NULL, tick, NULL);
  while (fgets(line, sizeof line, stdin) && sscanf(line, "%15s n%ld %ld %127s", verb, &node, &number, value) >= 3) {
    pthread_mutex_lock(&lock);
    if (strcmp(verb, "hear") == 0) {
      heard[node]++;
      if (number < highest[node]) overtaken++;
      else highest[node] = number;
    } else {
      self = node;
      printf("{\"answers\":%ld,\"value\":%s,\"starts\":%ld,\"synced\":%ld,\"ticks\":%ld,\"overtaken\":%ld,"
             "\"heard\":{\"n1\":%ld,\"n2\":%ld,\"n3\":%ld},\"wrong\":[%s]}\n",
             number, value, starts, synced, ticks, overtaken, heard[1], heard[2], heard[3], wrong);
    }
    pthread_mutex_unlock(&lock);
  }
}
