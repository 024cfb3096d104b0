// A node that fails as it is told, for test/contract/crashes.ts. It speaks the lines of the witness.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void obey(const char *hex);

#ifndef __wasi__
#include <signal.h>

static char *last_order;

static void obey_last(int signal) {
  (void)signal;
  obey(last_order);
}
#endif

static void obey(const char *hex) {
#ifndef __wasi__
  // Such an order waits for SIGTERM or SIGINT.
  if (hex[0] == 'T' || hex[0] == 'I') {
    last_order = strdup(hex + 1);
    signal(hex[0] == 'T' ? SIGTERM : SIGINT, obey_last);
    return;
  }
#endif
  static char order[8192];
  size_t length = 0;
  for (unsigned byte; sscanf(hex + 2 * length, "%2x", &byte) == 1;) order[length++] = (char)byte;
  order[length] = 0;
  if (!strstr(order, "\nidle\n")) {
    int file = open("log", O_RDWR | O_CREAT | O_APPEND, 0644);
    char first;
    // More than a block, so that a full disk refuses it.
    if (write(file, order, sizeof order) > 0 && pread(file, &first, 1, 0) > 0) fsync(file);
    close(file);
  }
  fputs(strchr(order, '\n') + 1, stderr);
  if (strncmp(order, "exit ", 5) == 0) exit(atoi(order + 5));
  if (strncmp(order, "abort", 5) == 0) abort();
  if (strncmp(order, "segv", 4) == 0) *(volatile int *)-16 = 0;
}

int main(void) {
  static char line[16384];
  FILE *first = fopen("order", "r");
  if (first && fgets(line, sizeof line, first) && unlink("order") == 0) obey(line);
  for (int request; fgets(line, sizeof line, stdin);) {
    if (sscanf(line, "%*s %*s %d", &request) != 1) continue;
    printf("{\"answers\":%d}\n", request);
    fflush(stdout);
    if (strchr(line, '"')) obey(strchr(line, '"') + 1);
  }
}
