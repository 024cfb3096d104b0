// stdin, stdout and stderr are real pipes, so that /dev/stderr can be opened. Only stdin carries bytes.
#include "calls.h"

static struct stat outputs[3];
static int input_end;

static struct {
  char *bytes;
  size_t from, to, capacity;
} backlog;

void open_standard_streams(int ends[3]) {
  for (int stream = 0; stream < 3; stream++) {
    int pair[2];
    MUST(pipe2(pair, O_CLOEXEC));
    ends[stream] = pair[stream == 0 ? 0 : 1];
    MUST(fstat(pair[0], &outputs[stream]));
    if (stream == 0) input_end = pair[1];
  }
  MUST(fcntl(input_end, F_SETFL, O_NONBLOCK));
}

int stream_of(const struct stat *status) {
  for (int stream = 1; stream < 3; stream++) {
    if (status->st_dev == outputs[stream].st_dev && status->st_ino == outputs[stream].st_ino) return stream;
  }
  return 0;
}

void add_input(const char *bytes, size_t length) {
  backlog.bytes = grow(backlog.bytes, &backlog.capacity, backlog.to + length, 1);
  memcpy(backlog.bytes + backlog.to, bytes, length);
  backlog.to += length;
  has_changed = true;
}

void pump_input(void) {
  if (unread_input() == 0) return;
  ssize_t count = write(input_end, backlog.bytes + backlog.from, unread_input());
  if (count > 0) backlog.from += count;
  if (unread_input() == 0) backlog.from = backlog.to = 0;
}

size_t unread_input(void) {
  return backlog.to - backlog.from;
}
