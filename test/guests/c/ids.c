// A node for Maelstrom's workload unique-ids. It counts its starts in a file, and gossips at random times in the order of a
// hash table with a random salt. An argument makes it misbehave at its first request.
#include <assert.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { SLOTS = 64, WORD = 32 };

static struct { char name[WORD]; int heard; } peers[SLOTS];
static char name[WORD];
static unsigned salt;
static void *volatile hoard;

static long long ms(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int *heard_from(const char *peer) {
  unsigned slot = salt;
  for (const char *letter = peer; *letter; letter++) slot = (slot ^ *letter) * 16777619;
  for (slot = (slot >> 8) % SLOTS; *peers[slot].name && strcmp(peers[slot].name, peer);) slot = (slot + 1) % SLOTS;
  strcpy(peers[slot].name, peer);
  return &peers[slot].heard;
}

// Copies the name or number after a key of JSON.
static void field(const char *line, const char *key, char *value) {
  const char *at = strstr(line, key);
  *value = 0;
  if (at) sscanf(at + strlen(key), "%*[\":]%31[^\",}]", value);
}

static int count_start(void) {
  int starts = 0;
  FILE *file = fopen("starts", "r");
  if (file) {
    assert(fscanf(file, "%d", &starts) == 1);
    fclose(file);
  }
  file = fopen("starts.new", "w");
  fprintf(file, "%d", ++starts);
  assert(fflush(file) == 0 && fsync(fileno(file)) == 0 && fclose(file) == 0 && rename("starts.new", "starts") == 0);
  int folder = open(".", O_RDONLY);
  assert(fsync(folder) == 0 && close(folder) == 0);
  return starts;
}

__attribute__((noinline)) static void misbehave(const char *how) {
  while (!strcmp(how, "spin")) {}
  while (!strcmp(how, "clock")) ms(CLOCK_MONOTONIC);
  while (!strcmp(how, "yield")) sched_yield();
  while (!strcmp(how, "grow")) hoard = malloc(1 << 20);
  if (!strcmp(how, "trap")) hoard = *(void *volatile *)0xfffffff0;
  if (!strcmp(how, "exit")) exit(7);
  assert(strcmp(how, "assert"));
}

static void handle(char *line, int starts, const char *misbehaviour) {
  static int count;
  char from[WORD], type[WORD], id[WORD], more[128] = "";
  field(line, "\"src", from);
  field(line, "\"type", type);
  field(line, "\"msg_id", id);
  if (!strcmp(type, "init")) {
    field(line, "\"dest", name);
    char *list = strtok(strchr(line, '['), "]");
    for (char *peer = strtok(list, "[\","); peer; peer = strtok(NULL, "\",")) heard_from(peer);
  } else if (!strcmp(type, "generate")) {
    if (misbehaviour) misbehave(misbehaviour);
    sprintf(more, ",\"id\":\"%s-%d-%d-%lld-%u\"", name, starts, ++count, ms(CLOCK_REALTIME), arc4random_uniform(1000));
  } else {
    ++*heard_from(from);
    return;
  }
  printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%s%s}}\n", name, from, type, id, more);
}

int main(int argc, char **argv) {
  static char unread[1 << 16];
  size_t length = 0;
  int starts = count_start();
  salt = arc4random();
  for (long long gossip_at = 0;;) {
    if (ms(CLOCK_MONOTONIC) >= gossip_at) {
      for (int slot = 0; slot < SLOTS; slot++)
        if (*peers[slot].name)
          printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"gossip\",\"heard\":%d}}\n", name, peers[slot].name,
                 peers[slot].heard);
      gossip_at = ms(CLOCK_MONOTONIC) + 200 + arc4random_uniform(200);
    }
    fflush(stdout);
    long long left = argc > 1 && !strcmp(argv[1], "poll") ? 0 : gossip_at - ms(CLOCK_MONOTONIC);
    if (poll(&(struct pollfd){.fd = 0, .events = POLLIN}, 1, left > 0 ? left : 0) <= 0) continue;
    length += read(0, unread + length, sizeof unread - length);
    for (char *end; (end = memchr(unread, '\n', length));) {
      *end = 0;
      handle(unread, starts, argc > 1 ? argv[1] : NULL);
      length -= end + 1 - unread;
      memmove(unread, end + 1, length);
    }
  }
}
