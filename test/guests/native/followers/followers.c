// A register in the memory of n1, which sends each write to the other nodes. With the argument "crash", they crash at
// the seventh. Usage: followers NODE BUG
#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

typedef struct {
  long index;
  char value[32];
} Entry;

static const char *node, *bug;
static int peers;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static Entry last = {0, "null"};
long applied;
__thread long received;

void apply(const Entry *entry) {
  if (entry->index == 7 && strcmp(bug, "crash") == 0) *(volatile int *)0 = 1;
  last = *entry;
  applied = entry->index;
}

static void *follow(void *unused) {
  for (Entry entry;;) {
    recv(peers, &entry, sizeof entry, 0);
    received++;
    apply(&entry);
  }
  return unused;
}

static void replicate(const char *follower) {
  struct addrinfo *found = NULL;
  if (getaddrinfo(follower, "8080", &(struct addrinfo){.ai_family = AF_INET}, &found) != 0) return;
  sendto(peers, &last, sizeof last, 0, found->ai_addr, found->ai_addrlen);
  freeaddrinfo(found);
}

static void execute(int client, const char *f, const char *to) {
  pthread_mutex_lock(&mutex);
  int leads = strcmp(node, "n1") == 0;
  if (leads && strcmp(f, "write") == 0) {
    last.index++;
    strcpy(last.value, to);
    replicate("n2");
    replicate("n3");
  }
  dprintf(client, "HTTP/1.1 %d -\r\nContent-Type: application/json\r\nContent-Length: %zu\r\n\r\n%s", leads ? 200 : 421,
          strlen(last.value), last.value);
  pthread_mutex_unlock(&mutex);
}

static void *serve(void *connection) {
  FILE *in = fdopen((int)(long)connection, "r");
  char f[32] = "";
  char to[32] = "";
  for (char line[256]; fgets(line, sizeof line, in);) {
    sscanf(line, "GET /?f=%31[^&]&to=%31s", f, to);
    if (line[0] == '\r') execute(fileno(in), f, to);
  }
  fclose(in);
  return NULL;
}

static int bound(int type) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
  int made = socket(AF_INET, type, 0);
  setsockopt(made, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  return bind(made, (struct sockaddr *)&address, sizeof address) < 0 ? -1 : made;
}

int main(int count, char **arguments) {
  node = arguments[count - 2];
  bug = arguments[count - 1];
  peers = bound(SOCK_DGRAM);
  int listener = bound(SOCK_STREAM);
  if (listen(listener, 64) < 0) return 1;
  signal(SIGPIPE, SIG_IGN);
  pthread_t thread;
  for (pthread_create(&thread, NULL, follow, NULL);; pthread_detach(thread)) {
    pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
  }
}
