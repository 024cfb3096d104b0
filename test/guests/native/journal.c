// A store of registers in one file. `journal SYNC DELAY`: with `late`, it answers a write before the sync, and with `first`
// after it. Each write first waits DELAY microseconds.
#include <arpa/inet.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

typedef struct {
  char key[16], value[16];
} Entry;

static void answer(int connection, const char *text) {
  dprintf(connection, "HTTP/1.1 200 \r\nconnection: close\r\ncontent-length: %zu\r\n\r\n%s", strlen(text), text);
  close(connection);
}

int main(int count, char **words) {
  int journal = open("journal", O_RDWR | O_CREAT | O_APPEND, 0644), listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
  if (count != 3 || fsync(journal) || bind(listener, (void *)&address, sizeof address) || listen(listener, 16)) return 2;
  for (;;) {
    char request[1024] = "";
    Entry asked = {"", "null"}, stored;
    int connection = accept(listener, NULL, NULL);
    if (read(connection, request, sizeof request - 1) < 0) return 2;
    if (sscanf(request, "GET /%15[^/ ]/%15s", asked.key, asked.value) < 2) {
      for (off_t at = 0; pread(journal, &stored, sizeof stored, at) == sizeof stored; at += sizeof stored) {
        if (!strcmp(stored.key, asked.key)) asked = stored;
      }
      answer(connection, asked.value);
    } else {
      if (atoi(words[2])) usleep(atoi(words[2]));
      if (write(journal, &asked, sizeof asked) < 0) return 2;
      if (!strcmp(words[1], "first")) fsync(journal);
      answer(connection, "null");
      usleep(2000);
      fsync(journal);
    }
  }
}
