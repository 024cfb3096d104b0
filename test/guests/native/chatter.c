// Threads make random calls of the kinds that have shortcuts, on streams to n2 and within the machine. It prints a hash
// of all that they saw. Usage: chatter THREADS.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define STREAMS 6
#define STEPS 4000

static int streams[STREAMS], listener, poller, bell;
static unsigned long hash, bytes_read, faults;
static void *volatile nowhere = (void *)8;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static long see(long result) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  faults += result < 0 && errno == EFAULT;
  hash = (hash * 31 + (result < 0 ? -errno : result)) * 31 + now.tv_nsec;
  return result;
}

static void on_signal(int number) {
  see(number);
}

static void replace(int *stream, int other) {
  if (other < 0) return;
  int old = *stream;
  *stream = other;
  see(close(old));
}

static int dial(const char *host) {
  struct sockaddr_in to = {AF_INET, htons(7000), {inet_addr(host)}};
  int stream = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  see(connect(stream, (void *)&to, sizeof to));
  return stream;
}

static void rare_step(int *stream) {
  int kind = rand() % 12;
  if (kind < 2) replace(stream, dial(kind ? "10.0.0.2" : "127.0.0.1"));
  else if (kind == 2) replace(stream, rand() % 4 ? -1 : dup(streams[rand() % STREAMS]));
  else if (kind == 3) see(rand() % 4 ? fcntl(*stream, F_SETFL, O_NONBLOCK) : shutdown(*stream, rand() % 3));
  else if (kind == 4) see(eventfd_write(bell, 1));
  else if (kind == 5) see(setsockopt(*stream, SOL_SOCKET, SO_RCVLOWAT, &(int){1 + rand() % 8 / 7 * 50}, sizeof(int)));
  else if (kind < 9) see(epoll_pwait(poller, &(struct epoll_event){0}, 1, 2, NULL));
  else usleep(rand() % 4000);
}

static void step(void) {
  int *stream = &streams[rand() % STREAMS];
  int words[32] = {1 + rand() % 3, rand()};
  void *buffer = rand() % 40 ? words : nowhere;
  socklen_t length = rand() % sizeof words;
  struct epoll_event event = {(rand() % 4 ? EPOLLET | EPOLLOUT : 0) | EPOLLIN, {.fd = *stream}};
  int kind = rand() % 14;
  if (kind < 3) {
    long count = see(kind ? read(*stream, buffer, length) : recv(*stream, buffer, length, rand() % 2 * MSG_PEEK));
    bytes_read += count > 0 ? count : 0;
  } else if (kind == 3) see(write(*stream, buffer, length));
  else if (kind == 4) see(send(*stream, buffer, length, MSG_NOSIGNAL));
  else if (kind < 7) see(epoll_pwait(poller, (void *)words, 4, 0, NULL));
  else if (kind == 7) see(epoll_ctl(poller, 1 + rand() % 3, *stream, &event));
  else if (kind == 8) replace(stream, see(accept4(listener, NULL, NULL, SOCK_NONBLOCK)));
  else if (kind == 9) see(setsockopt(*stream, SOL_TCP, TCP_KEEPCNT, buffer, sizeof(int)));
  else if (kind == 10) see(getsockopt(*stream, SOL_SOCKET, SO_ERROR, buffer, &length));
  else if (kind == 11) see((rand() % 2 ? getsockname : getpeername)(*stream, buffer, &length));
  else if (kind == 12) rare_step(stream);
  else see(write(STDOUT_FILENO, rand() % 40 ? "." : nowhere, 1));
  for (int at = 0; at < 32; at++) hash = hash * 31 + words[at] + length;
}

static void *chat(void *unused) {
  static int steps;
  while (steps++ < STEPS) {
    int locks = rand() % 4 == 0;
    if (locks) pthread_mutex_lock(&lock);
    step();
    if (locks) pthread_mutex_unlock(&lock);
  }
  return NULL;
}

int main(int count, char **arguments) {
  pthread_t threads[8];
  unsigned seed = 0;
  see(getrandom(&seed, sizeof seed, 0));
  srand(seed);
  signal(SIGPIPE, on_signal);
  signal(SIGPROF, on_signal);
  setitimer(ITIMER_PROF, &(struct itimerval){{0, 200}, {0, 200}}, NULL);
  listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  see(bind(listener, (void *)&(struct sockaddr_in){AF_INET, htons(7000)}, sizeof(struct sockaddr_in)));
  listen(listener, 16);
  poller = epoll_create1(0);
  bell = eventfd(0, EFD_NONBLOCK);
  epoll_ctl(poller, EPOLL_CTL_ADD, bell, &(struct epoll_event){EPOLLIN | EPOLLET});
  for (int at = 0; at < STREAMS; at++) streams[at] = dial("10.0.0.2");
  for (int at = 0; at < STEPS / 4; at++) step();
  // A child shares the streams and the first detours. Its code cannot be changed any further.
  if (fork() == 0) {
    prctl(PR_SET_DUMPABLE, 0);
    for (int at = 0; at < STEPS / 2; at++) step();
    _exit(hash % 256);
  }
  for (int at = 0; at < atoi(arguments[1]); at++) pthread_create(&threads[at], NULL, chat, NULL);
  for (int at = 0; at < atoi(arguments[1]); at++) pthread_join(threads[at], NULL);
  int status = 0;
  see(wait(&status));
  if (see(status) % 256 != 0) abort();
  dprintf(STDOUT_FILENO, "\nread %lu, faults %lu, hash %lx\n", bytes_read, faults, hash);
  for (;;) pause();
}
