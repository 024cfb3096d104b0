// Meets one failed call, and prints each error. `survivor write REACTION` uses its disk, and `send` and `listen` a
// connection from n1 to n2.
#include <arpa/inet.h>
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *argument;

static void react(const char *call, int round) {
  printf("%s %d: %d\n", call, round, errno);
  if (strcmp(argument, "assert-at-once") == 0) assert(!"voted");
  if (strcmp(argument, "crash-at-once") == 0) *(volatile int *)NULL = 0;
  usleep(20000);
  if (strcmp(argument, "exit") == 0) exit(1);
  int result = -1;
  if (strcmp(argument, "assert-result-later") == 0) assert(result == 0);
  if (strcmp(argument, "assert-later") == 0) assert(!"voted");
}

static void write_often(void) {
  int file = open("log", O_WRONLY | O_CREAT | O_APPEND, 0644);
  for (int round = 1;; round++) {
    if (write(file, "entry", 5) < 0) react("write", round);
    if (fdatasync(file) < 0) react("sync", round);
    usleep(10000);
  }
}

static void send_often(const struct sockaddr_in *address) {
  static char bytes[4000];
  for (;;) {
    int connection = socket(AF_INET, SOCK_STREAM, 0);
    assert(connect(connection, (const struct sockaddr *)address, sizeof *address) == 0);
    int sent = 0;
    for (; send(connection, bytes, atoi(argument), MSG_NOSIGNAL) > 0; sent++) usleep(10000);
    printf("%s after %s\n", strerror(errno), sent > 0 ? "some" : "none");
    close(connection);
  }
}

static void receive_all(const struct sockaddr_in *address) {
  static char bytes[4000];
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  assert(bind(listener, (const struct sockaddr *)address, sizeof *address) == 0 && listen(listener, 4) == 0);
  for (;;) {
    int connection = accept(listener, NULL, NULL);
    long total = 0;
    for (long count; (count = read(connection, bytes, sizeof bytes)) > 0;) total += count;
    printf("%s with %ld odd bytes\n", strerror(errno), total % atoi(argument));
    close(connection);
  }
}

int main(int count, char **arguments) {
  assert(count == 3);
  argument = arguments[2];
  setvbuf(stdout, NULL, _IOLBF, 0);
  struct sockaddr_in n2 = {.sin_family = AF_INET, .sin_port = htons(7000), .sin_addr = {inet_addr("10.0.0.2")}};
  if (strcmp(arguments[1], "write") == 0) write_often();
  if (strcmp(arguments[1], "send") == 0) send_often(&n2);
  receive_all(&n2);
}
