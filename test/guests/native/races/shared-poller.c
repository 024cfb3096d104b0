// Registers behind one worker for each processor, which share a poller as tokio's do: a worker wakes another only if it
// finds several requests at once. `compare_and_set` releases the lock between its two steps.
#include <netinet/in.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

static struct {
  char key[32], value[32];
} registers[4096];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static sem_t work;
static int listener, poller, is_polled;

static char *value_of(const char *key) {
  int at = 0;
  while (registers[at].key[0] && strcmp(registers[at].key, key) != 0) at++;
  if (!registers[at].key[0]) strcpy(registers[at].value, "null");
  strcpy(registers[at].key, key);
  return registers[at].value;
}

static void get(const char *key, char *value) {
  pthread_mutex_lock(&lock);
  strcpy(value, value_of(key));
  pthread_mutex_unlock(&lock);
}

static void put(const char *key, const char *value) {
  pthread_mutex_lock(&lock);
  strcpy(value_of(key), value);
  pthread_mutex_unlock(&lock);
}

static int compare_and_set(const char *key, const char *from, const char *to) {
  char value[32];
  get(key, value);
  if (strcmp(value, from) != 0) return 0;
  put(key, to);
  return 1;
}

static void watch(int operation, int socket) {
  epoll_ctl(poller, operation, socket, &(struct epoll_event){EPOLLIN | EPOLLONESHOT, {.fd = socket}});
}

static void serve(int client) {
  char request[1024] = "", f[32] = "", key[32] = "", from[32] = "", to[32] = "", body[32] = "true";
  if (read(client, request, sizeof request - 1) <= 0) return (void)close(client);
  sscanf(request, "GET /?f=%31[^&]&key=%31[^&]&from=%31[^&]&to=%31s", f, key, from, to);
  if (strcmp(f, "read") == 0) get(key, body);
  if (strcmp(f, "write") == 0) put(key, to);
  if (strcmp(f, "cas") == 0 && !compare_and_set(key, from, to)) strcpy(body, "false");
  dprintf(client, "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %zu\r\n\r\n%s",
          strlen(body), body);
  watch(EPOLL_CTL_MOD, client);
}

static void *run_worker(void *unused) {
  for (;;) {
    while (__atomic_exchange_n(&is_polled, 1, __ATOMIC_SEQ_CST)) sem_wait(&work);
    struct epoll_event events[2];
    int count = epoll_wait(poller, events, 2, -1);
    __atomic_store_n(&is_polled, 0, __ATOMIC_SEQ_CST);
    if (count == 2) {
      watch(EPOLL_CTL_MOD, events[1].data.fd);
      sem_post(&work);
    }
    if (events[0].data.fd != listener) {
      serve(events[0].data.fd);
    } else {
      watch(EPOLL_CTL_ADD, accept(listener, NULL, NULL));
      watch(EPOLL_CTL_MOD, listener);
    }
  }
  return unused;
}

int main(void) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
  listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 64)) return 1;
  poller = epoll_create1(0);
  sem_init(&work, 0, 0);
  watch(EPOLL_CTL_ADD, listener);
  pthread_t thread;
  for (long more = sysconf(_SC_NPROCESSORS_ONLN) - 1; more > 0; more--) pthread_create(&thread, NULL, run_worker, NULL);
  run_worker(NULL);
}
