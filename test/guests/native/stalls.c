// Measures when connections break or recover. Without an argument it is an echo server. With that server's address, it
// connects, prints "ready", and a second later, when the link is cut, begins to send.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

typedef struct {
  const char *name;
  int user_timeout_ms, keeps_alive, connects_late, connect_tries, writes_on, socket;
  pthread_t thread;
} Case;

static Case cases[] = {
    {"plain"},
    {"busy", .writes_on = 1},
    {"user-3s", .user_timeout_ms = 3000},
    {"user-120s", .user_timeout_ms = 120000},
    {"keep-alive", .keeps_alive = 1},
    {"connect", .connects_late = 1},
    {"connect-once", .connects_late = 1, .connect_tries = 1},
    {NULL},
};
static struct sockaddr_in server = {AF_INET};

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static void set(int socket, int level, int option, int value) {
  if (value) setsockopt(socket, level, option, &value, sizeof value);
}

static void *echo(void *socket) {
  char byte;
  while (read((long)socket, &byte, 1) == 1 && send((long)socket, &byte, 1, MSG_NOSIGNAL) == 1) continue;
  return NULL;
}

static void *write_on(void *socket) {
  while (usleep(100000) == 0 && send((long)socket, "x", 1, MSG_NOSIGNAL) == 1) continue;
  return NULL;
}

static void *measure(void *given) {
  Case *own = given;
  char byte;
  pthread_t writer;
  double start = now();
  int works = !own->connects_late || connect(own->socket, (void *)&server, sizeof server) == 0;
  if (own->writes_on) pthread_create(&writer, NULL, write_on, (void *)(long)own->socket);
  works = works && (own->keeps_alive || write(own->socket, "x", 1) == 1) && read(own->socket, &byte, 1) == 1;
  dprintf(2, "%s %s %.2f\n", own->name, works ? "recovers" : "breaks", now() - start);
  return NULL;
}

int main(int count, char **arguments) {
  server.sin_port = htons(7000);
  if (count == 1) {
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (void *)&server, sizeof server) < 0 || listen(listener, 16) < 0) return 1;
    for (pthread_t thread;;) pthread_create(&thread, NULL, echo, (void *)(long)accept(listener, NULL, NULL));
  }
  server.sin_addr.s_addr = inet_addr(arguments[1]);
  for (Case *each = cases; each->name; each++) {
    each->socket = socket(AF_INET, SOCK_STREAM, 0);
    set(each->socket, IPPROTO_TCP, TCP_NODELAY, 1);
    set(each->socket, IPPROTO_TCP, TCP_USER_TIMEOUT, each->user_timeout_ms);
    set(each->socket, IPPROTO_TCP, TCP_SYNCNT, each->connect_tries);
    set(each->socket, IPPROTO_TCP, TCP_KEEPIDLE, 3 * each->keeps_alive);
    set(each->socket, IPPROTO_TCP, TCP_KEEPINTVL, 2 * each->keeps_alive);
    set(each->socket, IPPROTO_TCP, TCP_KEEPCNT, 4 * each->keeps_alive);
    set(each->socket, SOL_SOCKET, SO_KEEPALIVE, each->keeps_alive);
    if (!each->connects_late && connect(each->socket, (void *)&server, sizeof server) < 0) return 1;
  }
  dprintf(1, "ready\n");
  sleep(1);
  for (Case *each = cases; each->name; each++) pthread_create(&each->thread, NULL, measure, each);
  for (Case *each = cases; each->name; each++) {
    // An idle connection that survives has nothing to tell.
    if (!each->keeps_alive) pthread_join(each->thread, NULL);
  }
}
