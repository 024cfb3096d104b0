// Pipes, eventfds and sockets of AF_UNIX. The kernel moves their bytes, but no thread may wait in the kernel.
#include "descriptors.h"

#include <linux/magic.h>
#include <sys/socket.h>
#include <sys/statfs.h>

#define CHUNK_BYTES (1 << 20)

bool has_signalling_channel;

static long await_channel(Thread *thread, const Descriptor *channel, int timeout_option) {
  struct timeval most = {0};
  if (S_ISSOCK(channel->status.st_mode)) {
    getsockopt(channel->copy, SOL_SOCKET, timeout_option, &most, &(socklen_t){sizeof most});
  }
  return await_transfer(thread, most.tv_sec * (SECOND / MICROSECOND) + most.tv_usec);
}

static void let_block(const Descriptor *channel, bool as_before) {
  fcntl(channel->copy, F_SETFL, channel->flags | (as_before ? 0 : O_NONBLOCK));
}

long try_channel(Thread *thread, const Descriptor *channel, int timeout_option) {
  if (channel->flags & O_NONBLOCK) return pass_change(OF_CHANNELS);
  let_block(channel, false);
  long result = make_call(thread);
  let_block(channel, true);
  if (result == -EAGAIN) {
    thread->call.topics = OF_CHANNELS;
    return await_channel(thread, channel, timeout_option);
  }
  mark_change(OF_CHANNELS);
  return result;
}

static int option_of(const Descriptor *channel, int option) {
  int value = 0;
  getsockopt(channel->copy, SOL_SOCKET, option, &value, &(socklen_t){sizeof value});
  return value;
}

long accept_on_channel(Thread *thread, const Descriptor *channel) {
  bool waits =
      !(channel->flags & O_NONBLOCK) && option_of(channel, SO_ACCEPTCONN) && !real_events(channel->copy, POLLIN);
  return waits ? await_channel(thread, channel, SO_RCVTIMEO) : pass_change(OF_CHANNELS);
}

// A read ends at once, although poll shows nothing, on a listener, on a named pipe that has had no writer, and with
// too small a buffer for an eventfd.
static bool may_end_unready(const Transfer *transfer) {
  const Descriptor *channel = &transfer->descriptor;
  struct statfs system;
  if (S_ISSOCK(channel->status.st_mode)) return option_of(channel, SO_ACCEPTCONN);
  if (S_ISFIFO(channel->status.st_mode)) return fstatfs(channel->copy, &system) == 0 && system.f_type != PIPEFS_MAGIC;
  return transfer->length < sizeof(uint64_t);
}

// After the kernel has read the first bytes for MSG_WAITALL, the supervisor reads the others.
static long read_rest(Thread *thread, const Transfer *transfer) {
  Call *call = &thread->call;
  while (call->progress < transfer->length) {
    size_t length = least(transfer->length - call->progress, CHUNK_BYTES);
    char *bytes = buffer_for(length);
    ssize_t count = recv(transfer->descriptor.copy, bytes, length, MSG_DONTWAIT);
    if (count < 0 && errno == EAGAIN) return await_channel(thread, &transfer->descriptor, SO_RCVTIMEO);
    if (count <= 0 || !scatter(thread, transfer, bytes, count)) break;
    call->progress += count;
    mark_change(OF_CHANNELS);
  }
  return (long)call->progress;
}

long read_channel(Thread *thread, const Transfer *transfer) {
  const Descriptor *channel = &transfer->descriptor;
  if (thread->call.progress > 0) return read_rest(thread, transfer);
  // Receiving can drop descriptors that were under way.
  has_closed |= S_ISSOCK(channel->status.st_mode);
  bool never_waits = transfer->socket_flags & MSG_OOB || (transfer->length == 0 && !transfer->needs_socket);
  if (!may_wait(transfer) || never_waits) return pass_change(OF_CHANNELS);
  if (!real_events(channel->copy, POLLIN)) {
    bool tries = !thread->call.is_repeat && may_end_unready(transfer);
    return tries ? try_channel(thread, channel, SO_RCVTIMEO) : await_channel(thread, channel, SO_RCVTIMEO);
  }
  if (!(transfer->socket_flags & MSG_WAITALL)) return pass_change(OF_CHANNELS);
  long count = try_channel(thread, channel, SO_RCVTIMEO);
  if (count <= 0 || transfer->socket_flags & MSG_PEEK || option_of(channel, SO_TYPE) != SOCK_STREAM) return count;
  thread->call.progress = count;
  return read_rest(thread, transfer);
}

// The kernel would wait in the middle of a long write. So it writes what fits, and the supervisor writes the rest.
static long write_rest(Thread *thread, const Transfer *transfer) {
  const Descriptor *channel = &transfer->descriptor;
  Call *call = &thread->call;
  while (call->progress < transfer->length) {
    size_t length = least(transfer->length - call->progress, CHUNK_BYTES);
    const char *bytes = gather(thread, transfer, length);
    if (!bytes) return (long)call->progress ?: -EFAULT;
    let_block(channel, false);
    ssize_t count = write(channel->copy, bytes, length);
    int error = errno;
    let_block(channel, true);
    if (count < 0 && error == EAGAIN && may_wait(transfer)) return await_channel(thread, channel, SO_SNDTIMEO);
    bool is_pipe = S_ISFIFO(channel->status.st_mode);
    if (count < 0 && error == EPIPE && (is_pipe || call->progress == 0)) raise_in(thread, SIGPIPE);
    if (count < 0) return (long)call->progress ?: -error;
    call->progress += count;
    mark_change(OF_CHANNELS);
  }
  return (long)call->progress;
}

long write_channel(Thread *thread, const Transfer *transfer) {
  const Descriptor *channel = &transfer->descriptor;
  if (thread->call.progress > 0 || transfer->own_bytes) return write_rest(thread, transfer);
  if (!may_wait(transfer)) return pass_change(OF_CHANNELS);
  if (transfer->length <= PIPE_BUF && S_ISFIFO(channel->status.st_mode) && real_events(channel->copy, POLLOUT)) {
    return pass_change(OF_CHANNELS);
  }
  long count = try_channel(thread, channel, SO_SNDTIMEO);
  if (count <= 0 || !(S_ISFIFO(channel->status.st_mode) || S_ISSOCK(channel->status.st_mode))) return count;
  thread->call.progress = count;
  return write_rest(thread, transfer);
}
