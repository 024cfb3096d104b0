// A store of registers with a log and snapshots. With the argument "snapshot", a snapshot reads the table and the length
// of the log under two locks. It then lacks a write in between, which only a restart before the next snapshot shows.
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

typedef struct {
  char key[16], value[16];
} Entry;
typedef struct {
  long applied;
  Entry table[512];
} State;

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static State state;
static int log_file;
static bool is_racy;

static Entry *slot_of(const char *key) {
  Entry *slot = state.table;
  while (slot->key[0] && strcmp(slot->key, key) != 0) slot++;
  return slot;
}

static void *take_snapshots(void *unused) {
  while (usleep(400000) == 0) {
    pthread_mutex_lock(&mutex);
    State copy = state;
    pthread_mutex_unlock(&mutex);
    pthread_mutex_lock(&mutex);
    if (is_racy) copy.applied = state.applied;
    pthread_mutex_unlock(&mutex);
    int file = creat("draft", 0644);
    if (write(file, &copy, sizeof copy) < 0 || fsync(file) || close(file) || rename("draft", "snapshot")) _exit(1);
  }
  return unused;
}

static void *serve(void *connection) {
  FILE *in = fdopen((int)(long)connection, "r");
  Entry entry = {0};
  for (char line[256], f[16] = ""; fgets(line, sizeof line, in);) {
    sscanf(line, "GET /?f=%15[^&]&key=%15[^&]&from=%*[^&]&to=%15s", f, entry.key, entry.value);
    if (line[0] != '\r') continue;
    char result[16] = "true";
    pthread_mutex_lock(&mutex);
    Entry *slot = slot_of(entry.key);
    if (strcmp(f, "write") != 0) {
      strcpy(result, slot->key[0] ? slot->value : "null");
    } else {
      if (pwrite(log_file, &entry, sizeof entry, state.applied++ * sizeof entry) < 0 || fsync(log_file)) _exit(1);
      *slot = entry;
    }
    pthread_mutex_unlock(&mutex);
    dprintf(fileno(in), "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %zu\r\n\r\n%s",
            strlen(result), result);
  }
  fclose(in);
  return NULL;
}

int main(int count, char **arguments) {
  is_racy = strcmp(arguments[count - 1], "snapshot") == 0;
  if (read(open("snapshot", O_RDONLY), &state, sizeof state) < 0) state.applied = 0;
  log_file = open("log", O_RDWR | O_CREAT, 0644);
  for (Entry entry; pread(log_file, &entry, sizeof entry, state.applied * sizeof entry) > 0; state.applied++)
    *slot_of(entry.key) = entry;
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (struct sockaddr *)&address, sizeof address) < 0 || listen(listener, 64) < 0) return 1;
  signal(SIGPIPE, SIG_IGN);
  pthread_t thread;
  for (pthread_create(&thread, NULL, take_snapshots, NULL);; pthread_detach(thread)) {
    pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
  }
}
