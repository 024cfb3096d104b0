// Linux's own asynchronous I/O, as on a file system that cannot do it without waiting: io_submit makes one request, and
// returns when that is done.
#include "files.h"

#include <linux/aio_abi.h>

#define MOST_EVENTS 4096

typedef struct {
  aio_context_t context;
  struct io_event event;
  // The thread that waits for the request's sync, or 0.
  pid_t syncing;
  // A copy of the eventfd that signals its completion, or -1.
  int bell;
} Completion;

static Completion completions[MOST_EVENTS];
static size_t count;

#define FIRST_CONTEXT (VDSO_ADDRESS + CLOCK_PAGE_OFFSET + CLOCK_PAGE_BYTES / 4)
#define MOST_CONTEXTS (CLOCK_PAGE_BYTES / 2)

static bool is_set_up[MOST_CONTEXTS];

static bool exists(aio_context_t context) {
  return context - FIRST_CONTEXT < MOST_CONTEXTS && is_set_up[context - FIRST_CONTEXT];
}

// libaio treats a context id as the address of an event ring. So ids point into the clock page, where it finds no ring.
HANDLER(io_setup, unsigned events, Address context) {
  static size_t last;
  if (events == 0) return -EINVAL;
  last = (last + 1) % MOST_CONTEXTS;
  is_set_up[last] = true;
  return give(thread, context, &(aio_context_t){FIRST_CONTEXT + last}, sizeof(aio_context_t));
}

static void finish(Completion *completion) {
  completion->syncing = 0;
  has_changed = true;
  if (completion->bell < 0) return;
  MUST(write(completion->bell, &(uint64_t){1}, sizeof(uint64_t)));
  channels_version++;
  close(completion->bell);
}

void complete_submission(Thread *thread) {
  for (size_t at = 0; at < count; at++) {
    if (completions[at].syncing != thread->id) continue;
    completions[at].event.res = thread->call.result;
    thread->call.result = 1;
    finish(&completions[at]);
  }
}

static long read_file(Thread *thread, const Transfer *transfer) {
  const char *bytes = NULL;
  long length = read_error(transfer) ?: read_stored(&transfer->descriptor, transfer->offset, transfer->length, &bytes);
  return length > 0 && !scatter(thread, transfer, bytes, length) ? -EFAULT : length;
}

static long perform(Thread *thread, int command, const Transfer *transfer) {
  if (command == IOCB_CMD_PREAD || command == IOCB_CMD_PREADV) return read_file(thread, transfer);
  if (command == IOCB_CMD_PWRITE || command == IOCB_CMD_PWRITEV) return write_file(thread, transfer);
  start_sync(thread, inode_of(&transfer->descriptor.status), (Scope){.is_data_only = command == IOCB_CMD_FDSYNC});
  return await_syncs(thread, 0);
}

static long parse_request(const Thread *thread, const struct iocb *request, Transfer *transfer) {
  int command = request->aio_lio_opcode;
  bool writes = command == IOCB_CMD_PWRITE || command == IOCB_CMD_PWRITEV;
  const Descriptor *file = &transfer->descriptor;
  if (file->kind == INVALID || (writes && (file->flags & O_ACCMODE) == O_RDONLY)) return -EBADF;
  if (file->kind != STORED || !inode_of(&file->status) || request->aio_offset < 0) return -EINVAL;
  if (request->aio_rw_flags & ~KNOWN_FILE_FLAGS) return refuse(EOPNOTSUPP, "RWF_NOWAIT");
  transfer->offset = request->aio_offset;
  transfer->file_flags = request->aio_rw_flags;
  if (command == IOCB_CMD_PREAD || command == IOCB_CMD_PWRITE)
    return take_buffer(transfer, request->aio_buf, request->aio_nbytes);
  if (command == IOCB_CMD_PREADV || command == IOCB_CMD_PWRITEV)
    return take_pieces(thread, transfer, request->aio_buf, request->aio_nbytes);
  return command == IOCB_CMD_FSYNC || command == IOCB_CMD_FDSYNC ? 0 : -EINVAL;
}

HANDLER(io_submit, aio_context_t context, long request_count, Address requests) {
  Address at = 0;
  struct iocb request;
  if (!exists(context)) return -EINVAL;
  if (request_count <= 0) return request_count == 0 ? 0 : -EINVAL;
  if (!peek(thread, requests, &at, sizeof at) || !peek(thread, at, &request, sizeof request)) return -EFAULT;
  if (count == MOST_EVENTS) return -EAGAIN;
  Transfer *transfer = blank_transfer(borrow(thread, (int)request.aio_fildes));
  long error = parse_request(thread, &request, transfer);
  if (error) return error;
  long result = perform(thread, request.aio_lio_opcode, transfer);
  Completion *completion = &completions[count++];
  *completion = (Completion){
      .context = context,
      .event = {.data = request.aio_data, .obj = at, .res = result},
      .syncing = thread->id,
      .bell = request.aio_flags & IOCB_FLAG_RESFD ? copy_descriptor(thread, (int)request.aio_resfd) : -1,
  };
  if (result == WAIT) return WAIT;
  finish(completion);
  return 1;
}

static bool is_done(const Completion *completion, aio_context_t context) {
  return completion->context == context && completion->syncing == 0;
}

// Dequeues a limited number of a context's events, and copies them unless `to` is 0.
static long take_events(const Thread *thread, aio_context_t context, long most, Address to) {
  long taken = 0;
  size_t kept = 0;
  for (size_t at = 0; at < count; at++) {
    const struct io_event *event = &completions[at].event;
    if (taken == most || !is_done(&completions[at], context)) completions[kept++] = completions[at];
    else if (to) poke(thread, to + taken++ * sizeof *event, event, sizeof *event);
  }
  count = kept;
  return taken;
}

HANDLER(io_getevents, aio_context_t context, long fewest, long most, Address events, Address timeout_at) {
  Nanos timeout = peek_duration(thread, timeout_at, 1);
  if (timeout < 0) return timeout;
  if (!exists(context) || fewest < 0 || fewest > most) return -EINVAL;
  long done = 0;
  for (size_t at = 0; at < count; at++) done += is_done(&completions[at], context);
  if (done < fewest && timeout > 0 &&
      wait_in(thread, AWAITS_CHANGE, wake_time(timeout, false, false), 0, -EINTR) == WAIT)
    return WAIT;
  return take_events(thread, context, most, events);
}

// A thread that waits for the context's events wakes up with EINVAL. MariaDB ends its thread that way.
HANDLER(io_destroy, aio_context_t context) {
  if (!exists(context)) return -EINVAL;
  is_set_up[context - FIRST_CONTEXT] = false;
  has_changed = true;
  return take_events(thread, context, -1, 0);
}
