// The many calls that read or write become one Transfer, which is dispatched by the type of its descriptor.
#include "calls.h"

#include <poll.h>
#include <stddef.h>
#include <sys/socket.h>

#include "../disk/disk.h"
#include "../wire.h"

#define MOST_BYTES (256 << 20)
#define CHUNK_BYTES (1 << 20)

// The part of the program's buffers that is not yet transferred, limited to `length` bytes.
static size_t window(const Thread *thread, const Transfer *transfer, size_t length, struct iovec *pieces) {
  size_t count = 0;
  size_t skip = thread->call.progress;
  for (size_t at = 0; at < transfer->piece_count && length > 0; at++) {
    struct iovec piece = transfer->pieces[at];
    size_t skipped = least(skip, piece.iov_len);
    size_t taken = least(piece.iov_len - skipped, length);
    if (taken > 0) pieces[count++] = (struct iovec){(char *)piece.iov_base + skipped, taken};
    skip -= skipped;
    length -= taken;
  }
  return count;
}

static char *buffer_for(size_t length) {
  static char *buffer;
  static size_t capacity;
  buffer = grow(buffer, &capacity, length + 1, 1);
  return buffer;
}

char *gather(const Thread *thread, const Transfer *transfer, size_t length) {
  struct iovec pieces[MOST_PIECES];
  struct iovec here = {buffer_for(length), length};
  size_t count = window(thread, transfer, length, pieces);
  return length == 0 || process_vm_readv(thread->id, &here, 1, pieces, count, 0) == (ssize_t)length ? here.iov_base
                                                                                                    : NULL;
}

bool scatter(const Thread *thread, const Transfer *transfer, const void *bytes, size_t length) {
  struct iovec pieces[MOST_PIECES];
  struct iovec here = {(void *)bytes, length};
  size_t count = window(thread, transfer, length, pieces);
  return length == 0 || process_vm_writev(thread->id, &here, 1, pieces, count, 0) == (ssize_t)length;
}

bool may_wait(const Transfer *transfer) {
  return !(transfer->descriptor.flags & O_NONBLOCK) && !(transfer->flags & MSG_DONTWAIT);
}

long take_pieces(const Thread *thread, Transfer *transfer, Address at, size_t count) {
  if (count > MOST_PIECES) return -EINVAL;
  if (!peek(thread, at, transfer->pieces, count * sizeof(struct iovec))) return -EFAULT;
  transfer->piece_count = count;
  for (size_t piece = 0; piece < count; piece++) {
    if ((ssize_t)transfer->pieces[piece].iov_len < 0) return -EINVAL;
    transfer->length = least(MOST_BYTES, transfer->length + least(MOST_BYTES, transfer->pieces[piece].iov_len));
  }
  return 0;
}

static long take_header(const Thread *thread, Transfer *transfer, Address at) {
  struct msghdr header;
  if (!peek(thread, at, &header, sizeof header)) return -EFAULT;
  transfer->header = at;
  transfer->name = (Address)header.msg_name;
  transfer->name_length = header.msg_namelen;
  transfer->name_length_at = at + offsetof(struct msghdr, msg_namelen);
  transfer->has_control = header.msg_controllen > 0;
  return take_pieces(thread, transfer, (Address)header.msg_iov, header.msg_iovlen);
}

long take_buffer(Transfer *transfer, Address at, size_t length) {
  if ((ssize_t)length < 0) return -EINVAL;
  transfer->length = least(length, MOST_BYTES);
  transfer->pieces[0] = (struct iovec){(void *)at, transfer->length};
  transfer->piece_count = 1;
  return 0;
}

Transfer *blank_transfer(Descriptor descriptor, int flags) {
  static Transfer transfer;
  transfer.descriptor = descriptor;
  transfer.piece_count = transfer.length = transfer.name_length = 0;
  transfer.name = transfer.name_length_at = transfer.header = 0;
  transfer.has_control = transfer.must_sync = false;
  transfer.offset = -1;
  transfer.flags = flags;
  return &transfer;
}

static long parse(const Thread *thread, const uint64_t *args, Transfer *transfer) {
  switch (thread->call.number) {
    case SYS_pread64:
    case SYS_pwrite64:
      transfer->offset = (off_t)args[3];
      return transfer->offset < 0 ? -EINVAL : take_buffer(transfer, args[1], args[2]);
    case SYS_preadv2:
    case SYS_pwritev2:
      if (args[5] & ~(RWF_SYNC | RWF_DSYNC | RWF_HIPRI)) return -EOPNOTSUPP;
      transfer->must_sync = args[5] & (RWF_SYNC | RWF_DSYNC);
      transfer->offset = (off_t)args[3];
      return transfer->offset < -1 ? -EINVAL : take_pieces(thread, transfer, args[1], args[2]);
    case SYS_preadv:
    case SYS_pwritev:
      transfer->offset = (off_t)args[3];
      return transfer->offset < 0 ? -EINVAL : take_pieces(thread, transfer, args[1], args[2]);
    case SYS_readv:
    case SYS_writev:
      return take_pieces(thread, transfer, args[1], args[2]);
    case SYS_recvmsg:
    case SYS_sendmsg:
      transfer->flags = (int)args[2];
      return take_header(thread, transfer, args[1]);
    case SYS_recvfrom:
    case SYS_sendto:
      transfer->flags = (int)args[3];
      transfer->name = args[4];
      transfer->name_length_at = args[5];
      transfer->name_length = (socklen_t)args[5];
      return take_buffer(transfer, args[1], args[2]);
    default:
      return take_buffer(transfer, args[1], args[2]);
  }
}

static bool is_for_sockets(long call) {
  return call == SYS_recvfrom || call == SYS_recvmsg || call == SYS_sendto || call == SYS_sendmsg;
}

// Whether the kernel has an error for this call, or has nothing to do that concerns the simulator.
static bool is_left_to_kernel(const Thread *thread, const Transfer *transfer, int wrong_mode) {
  const Descriptor *descriptor = &transfer->descriptor;
  mode_t mode = descriptor->status.st_mode;
  if (descriptor->kind == INVALID || descriptor->kind == PLAIN || S_ISDIR(mode)) return true;
  if ((descriptor->flags & O_ACCMODE) == wrong_mode) return true;
  if (transfer->offset >= 0 && !S_ISREG(mode) && !S_ISCHR(mode)) return true;
  return is_for_sockets(thread->call.number) && !S_ISSOCK(mode);
}

static long read_random(const Thread *thread, const Transfer *transfer) {
  size_t length = least(transfer->length, CHUNK_BYTES);
  char *bytes = buffer_for(length);
  draw_bytes(bytes, length);
  return scatter(thread, transfer, bytes, length) ? (long)length : -EFAULT;
}

static long read_channel(Thread *thread, const Transfer *transfer) {
  if (may_wait(transfer) && transfer->length > 0 && !is_ready(&transfer->descriptor, POLLIN)) {
    struct timeval most = {0};
    getsockopt(transfer->descriptor.copy, SOL_SOCKET, SO_RCVTIMEO, &most, &(socklen_t){sizeof most});
    Nanos timeout = most.tv_sec * SECOND + most.tv_usec * MICROSECOND;
    return timeout ? wait_in(thread, AWAITS_CHANGE, after(timeout), -EAGAIN, -EINTR) : await_change(thread);
  }
  has_changed = true;
  return PASS;
}

long on_read(Thread *thread, const uint64_t *args) {
  Transfer *transfer = blank_transfer(borrow(thread, args[0]), 0);
  if (transfer->descriptor.kind == PLAIN) return PASS;
  long error = parse(thread, args, transfer);
  if (error) return error;
  if (is_left_to_kernel(thread, transfer, O_WRONLY)) return PASS;
  switch (transfer->descriptor.kind) {
    case ON_DISK:
      return disk.is_unreadable ? -EIO : PASS;
    case RANDOM:
      return read_random(thread, transfer);
    case SOCKET:
      return receive_from_socket(thread, transfer);
    case TIMER:
      return read_timer(thread, transfer);
    case SIGNALS:
      return read_signal(thread, transfer);
    default:
      return read_channel(thread, transfer);
  }
}

static long write_log(const Thread *thread, const Transfer *transfer) {
  const char *bytes = gather(thread, transfer, transfer->length);
  if (!bytes) return -EFAULT;
  tell((Message){.kind = OUTPUT, .length = (int32_t)transfer->length, .a = transfer->descriptor.stream}, bytes);
  return (long)transfer->length;
}

// The kernel would wait in the middle of a long write, so the supervisor writes it piece by piece.
static long write_long(Thread *thread, const Transfer *transfer) {
  const Descriptor *descriptor = &transfer->descriptor;
  Call *call = &thread->call;
  size_t length = least(transfer->length - call->progress, CHUNK_BYTES);
  const char *bytes = gather(thread, transfer, length);
  if (!bytes) return -EFAULT;
  fcntl(descriptor->copy, F_SETFL, descriptor->flags | O_NONBLOCK);
  ssize_t count = write(descriptor->copy, bytes, length);
  bool has_failed = count < 0 && errno != EAGAIN;
  fcntl(descriptor->copy, F_SETFL, descriptor->flags);
  if (has_failed) return call->progress > 0 ? (long)call->progress : PASS;
  if (count > 0) {
    call->progress += count;
    has_changed = true;
  }
  return call->progress == transfer->length ? (long)call->progress : await_change(thread);
}

static long write_channel(Thread *thread, const Transfer *transfer) {
  if (transfer->name && is_foreign_socket(thread, transfer->name, transfer->name_length)) return -ECONNREFUSED;
  if (may_wait(transfer)) {
    if (transfer->length > PIPE_BUF && !transfer->name && !transfer->has_control) return write_long(thread, transfer);
    if (!is_ready(&transfer->descriptor, POLLOUT)) return await_change(thread);
  }
  has_changed = true;
  return PASS;
}

long on_write(Thread *thread, const uint64_t *args) {
  Transfer *transfer = blank_transfer(borrow(thread, args[0]), 0);
  long error = parse(thread, args, transfer);
  if (error) return error;
  if (is_left_to_kernel(thread, transfer, O_RDONLY)) return PASS;
  switch (transfer->descriptor.kind) {
    case ON_DISK:
      return write_file(thread, transfer);
    case RANDOM:
      return (long)transfer->length;
    case LOG:
      return write_log(thread, transfer);
    case SOCKET:
      return send_to_socket(thread, transfer);
    case TIMER:
    case SIGNALS:
      return -EINVAL;
    default:
      return write_channel(thread, transfer);
  }
}

// recvmmsg and sendmmsg may always stop after their first message.
static long transfer_first(Thread *thread, const uint64_t *args, long (*act)(Thread *, const Transfer *)) {
  Transfer *transfer = blank_transfer(borrow(thread, args[0]), (int)args[3]);
  if (transfer->descriptor.kind != SOCKET) return -ENOSYS;
  if ((unsigned)args[2] == 0) return 0;
  long result = take_header(thread, transfer, args[1]);
  if (result == 0) result = act(thread, transfer);
  if (result < 0) return result;
  poke(thread, args[1] + offsetof(struct mmsghdr, msg_len), &(unsigned){result}, sizeof(unsigned));
  return 1;
}

long on_read_many(Thread *thread, const uint64_t *args) {
  return transfer_first(thread, args, receive_from_socket);
}

long on_write_many(Thread *thread, const uint64_t *args) {
  return transfer_first(thread, args, send_to_socket);
}

// Only from a file to a socket. For other descriptors, programs fall back to reading and writing.
long on_sendfile(Thread *thread, const uint64_t *args) {
  Descriptor to = borrow(thread, args[0]);
  Descriptor from = borrow(thread, args[1]);
  if (to.kind == INVALID || from.kind == INVALID) return -EBADF;
  if (to.kind != SOCKET || !S_ISREG(from.status.st_mode)) return -EINVAL;
  if (from.kind == ON_DISK && disk.is_unreadable) return -EIO;
  off_t offset = lseek(from.copy, 0, SEEK_CUR);
  if (args[2] && !peek(thread, args[2], &offset, sizeof offset)) return -EFAULT;
  char *bytes = buffer_for(CHUNK_BYTES);
  ssize_t length = pread(from.copy, bytes, args[3] < CHUNK_BYTES ? args[3] : CHUNK_BYTES, offset);
  if (length <= 0) return length < 0 ? -errno : 0;
  long sent = ask((Message){.kind = SOCKET_SEND, .length = (int32_t)length, .a = to.bell->number}, bytes).a;
  lower_readiness(to.bell, to.copy);
  if (sent == -EAGAIN && !(to.flags & O_NONBLOCK)) return await_change(thread);
  if (sent < 0) return sent;
  offset += sent;
  if (args[2]) poke(thread, args[2], &offset, sizeof offset);
  else lseek(from.copy, offset, SEEK_SET);
  return sent;
}
