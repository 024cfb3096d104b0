// A store of registers in one file, with two bugs that both lose a write. With UNSYNCED defined, it takes a power failure.
// With CARELESS, it takes a write to the disk that fails. The store then drops all later writes too, so none hides the loss.
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

typedef struct {
  char key[32], value[31], is_whole;
} Entry;

static Entry entries[100000];
static int length;

static void stop(void) {
  perror("journal");
  exit(1);
}

static void store(int journal, Entry entry) {
#ifdef CARELESS
  if (!access("read-only", F_OK)) return;
#endif
  if (pwrite(journal, &entry, sizeof entry, length * sizeof entry) != sizeof entry) {
#ifdef CARELESS
    if (fsync(creat("read-only", 0644)) || fsync(open(".", O_RDONLY))) stop();
    return;
#endif
    stop();
  }
#ifndef UNSYNCED
  if (fsync(journal)) stop();
#endif
  entries[length++] = entry;
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  int journal = open("journal", O_RDWR | O_CREAT, 0644), listener = socket(AF_INET, SOCK_STREAM, 0);
  ssize_t bytes = read(journal, entries, sizeof entries);
  if (bytes < 0 || fsync(journal) || fsync(open(".", O_RDONLY))) stop();
  while (entries[length].is_whole == '\n') length++;
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 64)) return 2;
  for (;;) {
    char request[1024] = "";
    Entry asked = {"", "null", '\n'};
    int connection = accept(listener, NULL, NULL);
    if (read(connection, request, sizeof request - 1) > 0) {
      if (sscanf(request, "GET /%31[^/ ]/%30s", asked.key, asked.value) == 2) store(journal, asked);
      for (int at = 0; at < length; at++) {
        if (!strcmp(entries[at].key, asked.key)) asked = entries[at];
      }
      dprintf(connection, "HTTP/1.1 200 \r\nconnection: close\r\ncontent-length: %zu\r\n\r\n%s", strlen(asked.value), asked.value);
    }
    close(connection);
  }
}
