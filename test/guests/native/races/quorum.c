// Registers without a leader (Attiya, Bar-Noy and Dolev): any node reads a majority, and writes the newest version to one.
// Usage: quorum RACE SELF NODE... With the race "unlocked", a replica compares the versions, but drops the lock before it
// stores. So an older write may replace a newer one.
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define KEYS 8192
#define MOST_NODES 8
#define PATIENCE_MS 900

// A version is a counter and then the value. It is compared as a string.
// Its size divides that of a sector, so a power failure leaves a record whole or zeroed.
typedef struct {
  char key[32], version[48], value[48];
} Copy;

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static Copy copies[KEYS];
static const char *race, *self;
static struct addrinfo *addresses[MOST_NODES];
static char **nodes;
static int size, journal;

static Copy *slot_of(const char *key) {
  Copy *slot = copies;
  while (slot->key[0] && strcmp(slot->key, key) != 0) slot++;
  if (!slot->key[0]) *slot = (Copy){.version = "0", .value = "null"};
  strcpy(slot->key, key);
  return slot;
}

static Copy load(const char *key) {
  pthread_mutex_lock(&mutex);
  Copy copy = *slot_of(key);
  pthread_mutex_unlock(&mutex);
  return copy;
}

static bool is_newer(const Copy *copy, const Copy *other) {
  return strcmp(copy->version, other->version) > 0;
}

void store(const Copy *copy) {
  pthread_mutex_lock(&mutex);
  bool was_newer = is_newer(copy, slot_of(copy->key));
  pthread_mutex_unlock(&mutex);
  if (!was_newer) return;
  pthread_mutex_lock(&mutex);
  if (strcmp(race, "unlocked") == 0 || is_newer(copy, slot_of(copy->key))) {
    if (write(journal, copy, sizeof *copy) != sizeof *copy || fsync(journal) < 0) abort();
    *slot_of(copy->key) = *copy;
  }
  pthread_mutex_unlock(&mutex);
}

static int send_to(int node) {
  pthread_mutex_lock(&mutex);
  if (!addresses[node]) getaddrinfo(nodes[node], "8080", &(struct addrinfo){.ai_family = AF_INET}, &addresses[node]);
  struct addrinfo *address = addresses[node];
  pthread_mutex_unlock(&mutex);
  int connection = address ? socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0) : -1;
  if (address) connect(connection, address->ai_addr, address->ai_addrlen);
  return connection;
}

// Has a majority load or store the copy, and sets it to the newest of their answers.
static bool ask_majority(const char *verb, Copy *copy) {
  struct pollfd peers[MOST_NODES];
  Copy sent = *copy;
  int answers = 1, open = 0;
  if (strcmp(verb, "store") == 0) store(copy);
  else *copy = load(sent.key);
  for (int node = 0; node < size; node++) {
    peers[node] = (struct pollfd){strcmp(nodes[node], self) == 0 ? -1 : send_to(node), POLLOUT};
    open += peers[node].fd >= 0;
  }
  while (2 * answers <= size && open > 0 && poll(peers, size, PATIENCE_MS) > 0) {
    for (struct pollfd *peer = peers; peer < peers + size; peer++) {
      if (!peer->revents) continue;
      if (peer->revents == POLLOUT && dprintf(peer->fd, "%s %s %s %s\n", verb, sent.key, sent.version, sent.value) > 0) {
        peer->events = POLLIN;
        continue;
      }
      char line[128] = "";
      Copy answer = sent;
      if (read(peer->fd, line, sizeof line - 1) > 0 && strchr(line, '\n') &&
          sscanf(line, "%47s %31s", answer.version, answer.value) == 2) {
        answers++;
        if (strcmp(verb, "load") == 0 && is_newer(&answer, copy)) *copy = answer;
      }
      close(peer->fd);
      peer->fd = -1;
      open--;
    }
  }
  for (int node = 0; node < size; node++) close(peers[node].fd);
  return 2 * answers > size;
}

// Values are unique, so a version that includes one is too.
static bool perform(const char *verb, Copy *copy) {
  Copy given = *copy;
  if (!ask_majority("load", copy)) return false;
  if (strcmp(verb, "write") == 0) {
    snprintf(copy->version, sizeof copy->version, "%08ld-%s", atol(copy->version) + 1, given.value);
    strcpy(copy->value, given.value);
  }
  return ask_majority("store", copy);
}

static void *serve(void *connection) {
  FILE *in = fdopen((int)(long)connection, "r");
  for (char line[256]; fgets(line, sizeof line, in) && strchr(line, '\n');) {
    char verb[16] = "";
    Copy copy = {};
    if (sscanf(line, "%15s %31s %47s %31s", verb, copy.key, copy.version, copy.value) != 4) break;
    bool is_done = true;
    if (strcmp(verb, "load") == 0) copy = load(copy.key);
    else if (strcmp(verb, "store") == 0) store(&copy);
    else is_done = perform(verb, &copy);
    dprintf(fileno(in), "%s %s\n", is_done ? copy.version : "unknown", copy.value);
  }
  fclose(in);
  return NULL;
}

int main(int count, char **arguments) {
  race = arguments[1], self = arguments[2], nodes = arguments + 3, size = count - 3;
  journal = open("/assay/data/journal", O_RDWR | O_CREAT | O_APPEND, 0644);
  if (journal < 0 || fsync(open("/assay/data", O_RDONLY)) < 0) return 1;
  off_t length = 0;
  for (Copy copy; read(journal, &copy, sizeof copy) == sizeof copy && *copy.key; length += sizeof copy)
    *slot_of(copy.key) = copy;
  if (ftruncate(journal, length) < 0 || fsync(journal) < 0) return 1;
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (struct sockaddr *)&address, sizeof address) < 0 || listen(listener, 64) < 0) return 1;
  signal(SIGPIPE, SIG_IGN);
  for (pthread_t thread;; pthread_detach(thread)) {
    pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
  }
}
