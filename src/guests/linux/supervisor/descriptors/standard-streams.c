// stdin, stdout and stderr are real pipes, so that /dev/stderr can be opened. Only stdin carries bytes.
#include "descriptors.h"

static struct stat *outputs;
static size_t output_capacity;
static int last_stream;
static int input_end;

static Queue backlog;

static void open_stream(int stream, int pair[2]) {
  MUST(pipe2(pair, O_CLOEXEC));
  outputs = grow(outputs, &output_capacity, stream + 1, sizeof *outputs);
  MUST(fstat(pair[0], &outputs[stream]));
  last_stream = stream;
}

void open_standard_streams(int ends[3]) {
  for (int stream = 0; stream < 3; stream++) {
    int pair[2];
    open_stream(stream, pair);
    ends[stream] = pair[stream == 0 ? 0 : 1];
    if (stream == 0) input_end = pair[1];
  }
  MUST(fcntl(input_end, F_SETFL, O_NONBLOCK));
}

void open_further_streams(int ends[3], int stream) {
  int pair[2];
  open_stream(stream, pair);
  ends[0] = (int)MUST(open("/dev/null", O_RDONLY | O_CLOEXEC));
  ends[1] = pair[1];
  ends[2] = (int)MUST(fcntl(pair[1], F_DUPFD_CLOEXEC, 0));
}

int stream_of(const struct stat *status) {
  for (int stream = 1; stream <= last_stream; stream++) {
    if (status->st_dev == outputs[stream].st_dev && status->st_ino == outputs[stream].st_ino) return stream;
  }
  return 0;
}

long write_log(Thread *thread, const Transfer *transfer) {
  const char *bytes = gather(thread, transfer, transfer->length);
  if (!bytes) return -EFAULT;
  ASK_IF(stops_at.output, Output, .thread = thread->id, .stream = transfer->descriptor.stream,
         .bytes = {bytes, transfer->length});
  return (long)transfer->length;
}

void add_input(Bytes bytes) {
  enqueue(&backlog, bytes);
  has_changed = true;
}

void pump_input(void) {
  Bytes unread = front_of(&backlog);
  ssize_t count = unread.length > 0 ? write(input_end, unread.at, unread.length) : 0;
  if (count > 0) dequeue(&backlog, count);
}

size_t unread_input(void) {
  return front_of(&backlog).length;
}
