// The simulator reads and writes the addresses of sockets. These functions only copy them.
#include "sockets.h"

long take_name(const Thread *thread, Address at, int length, Name *name) {
  if (length < 0 || length > (int)sizeof *name) return -EINVAL;
  return peek(thread, at, name, length) ? length : -EFAULT;
}

long give_name(const Thread *thread, Address to, Address length_at, Bytes name) {
  int room = 0;
  if (!peek(thread, length_at, &room, sizeof room)) return -EFAULT;
  if (room < 0) return -EINVAL;
  return give(thread, to, name.at, least(room, name.length))
             ?: give(thread, length_at, &(int){name.length}, sizeof(int));
}
