// The buffers of a call that reads or writes.
#include "descriptors.h"

#include <stddef.h>
#include <sys/socket.h>

#define MOST_BYTES (256 << 20)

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

char *buffer_for(size_t length) {
  static char *buffer;
  static size_t capacity;
  buffer = grow(buffer, &capacity, length + 1, 1);
  return buffer;
}

const char *gather(const Thread *thread, const Transfer *transfer, size_t length) {
  if (thread->call.input.at) return thread->call.input.at;
  if (transfer->own_bytes) return transfer->own_bytes + thread->call.progress;
  struct iovec pieces[MOST_PIECES];
  struct iovec here = {buffer_for(length), length};
  size_t count = window(thread, transfer, length, pieces);
  return length == 0 || process_vm_readv(thread->id, &here, 1, pieces, count, 0) == (ssize_t)length ? here.iov_base
                                                                                                    : NULL;
}

bool scatter(const Thread *thread, const Transfer *transfer, const void *bytes, size_t length) {
  if (thread->call.input.at) return true;
  struct iovec pieces[MOST_PIECES];
  struct iovec here = {(void *)bytes, length};
  size_t count = window(thread, transfer, length, pieces);
  return length == 0 || process_vm_writev(thread->id, &here, 1, pieces, count, 0) == (ssize_t)length;
}

bool may_wait(const Transfer *transfer) {
  return !(transfer->descriptor.flags & O_NONBLOCK) && !(transfer->socket_flags & MSG_DONTWAIT);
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

long take_header(const Thread *thread, Transfer *transfer, Address at) {
  struct msghdr header;
  if (!peek(thread, at, &header, sizeof header)) return -EFAULT;
  transfer->header = at;
  transfer->name = (Address)header.msg_name;
  transfer->name_length = header.msg_namelen;
  transfer->name_length_at = at + offsetof(struct msghdr, msg_namelen);
  transfer->control = (Address)header.msg_control;
  transfer->control_length = header.msg_controllen;
  if (header.msg_name && (int)header.msg_namelen < 0) return -EINVAL;
  if (header.msg_iovlen > MOST_PIECES) return -EMSGSIZE;
  return take_pieces(thread, transfer, (Address)header.msg_iov, header.msg_iovlen);
}

long take_buffer(Transfer *transfer, Address at, size_t length) {
  if ((ssize_t)length < 0) return -EINVAL;
  transfer->length = least(length, MOST_BYTES);
  transfer->pieces[0] = (struct iovec){(void *)at, transfer->length};
  transfer->piece_count = 1;
  return 0;
}

Transfer *blank_transfer(Descriptor descriptor) {
  static Transfer transfer;
  memset((char *)&transfer + offsetof(Transfer, piece_count), 0, sizeof transfer - offsetof(Transfer, piece_count));
  transfer.descriptor = descriptor;
  transfer.offset = -1;
  return &transfer;
}

long await_transfer(Thread *thread, int64_t timeout_us) {
  if (!thread->call.is_repeat) end_naps();
  Deadline deadline = timeout_us ? after(timeout_us * MICROSECOND) : NO_DEADLINE;
  long at_deadline = (long)thread->call.progress ?: -EAGAIN;
  return wait_in(thread, AWAITS_CHANGE, deadline, at_deadline, timeout_us ? -EINTR : -ERESTARTSYS);
}
