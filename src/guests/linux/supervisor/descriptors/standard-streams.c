// stdin, stdout and stderr are real pipes, so that /dev/stderr can be opened. Only stdin carries bytes.
// Each program has three numbers in a row for them, and is known by the first. Those of the first program are 0, 1
// and 2.
#include "descriptors.h"

#define STREAMS_OF_PROGRAM 3

typedef struct {
  int number, our_end;
  dev_t device;
  ino_t inode;
  // The input for which the pipe has no room yet.
  Queue backlog;
} Stream;

static Stream *streams;
static size_t stream_count, capacity;

static bool is_input(int number) {
  return number % STREAMS_OF_PROGRAM == STDIN_FILENO;
}

static Stream *stream_with(int number) {
  for (size_t at = 0; at < stream_count; at++) {
    if (streams[at].number == number) return &streams[at];
  }
  return NULL;
}

// Returns the program's end.
static int open_stream(int number) {
  int pair[2];
  struct stat status;
  MUST(pipe2(pair, O_CLOEXEC));
  MUST(fstat(pair[0], &status));
  int ours = pair[is_input(number)];
  if (is_input(number)) MUST(fcntl(ours, F_SETFL, O_NONBLOCK));
  streams = grow(streams, &capacity, stream_count + 1, sizeof *streams);
  streams[stream_count++] =
      (Stream){.number = number, .our_end = ours, .device = status.st_dev, .inode = status.st_ino};
  return pair[!is_input(number)];
}

void open_standard_streams(int ends[3], int program) {
  for (int at = 0; at < STREAMS_OF_PROGRAM; at++) ends[at] = open_stream(program + at);
}

void open_only_output(int ends[3], int program) {
  ends[STDOUT_FILENO] = open_stream(program + STDOUT_FILENO);
  ends[STDIN_FILENO] = (int)MUST(open("/dev/null", O_RDONLY | O_CLOEXEC));
  ends[STDERR_FILENO] = (int)MUST(fcntl(ends[STDOUT_FILENO], F_DUPFD_CLOEXEC, 0));
}

void close_standard_streams(int program) {
  for (int at = 0; at < STREAMS_OF_PROGRAM; at++) {
    Stream *stream = stream_with(program + at);
    if (!stream) continue;
    close(stream->our_end);
    channels_version++;
    free(stream->backlog.bytes);
    *stream = streams[--stream_count];
  }
}

int stream_of(const struct stat *status) {
  for (size_t at = 0; at < stream_count; at++) {
    const Stream *stream = &streams[at];
    if (status->st_dev == stream->device && status->st_ino == stream->inode && !is_input(stream->number)) {
      return stream->number;
    }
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

void add_input(int program, Bytes bytes) {
  Stream *stream = stream_with(program);
  if (stream) enqueue(&stream->backlog, bytes);
  has_changed = true;
}

void pump_input(void) {
  for (size_t at = 0; at < stream_count; at++) {
    Bytes unread = front_of(&streams[at].backlog);
    ssize_t count = unread.length > 0 ? write(streams[at].our_end, unread.at, unread.length) : 0;
    if (count > 0) dequeue(&streams[at].backlog, count);
    channels_version += count > 0;
  }
}

bool has_input_to_pump(void) {
  for (size_t at = 0; at < stream_count; at++) {
    if (front_of(&streams[at].backlog).length > 0) return true;
  }
  return false;
}

size_t unread_input(void) {
  const Stream *stream = stream_with(STDIN_FILENO);
  return stream ? front_of(&stream->backlog).length : 0;
}
