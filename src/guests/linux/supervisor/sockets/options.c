// The options and ioctls of sockets.
#include "sockets.h"

#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>

#define MOST_OPTION_BYTES 256

// The hashes of settings that the simulator accepts for any socket of a kind. It need not be asked for them again.
static uint64_t accepted[256];

HANDLER(setsockopt, int number, int level, int option, Address value_at, int length) {
  char value[MOST_OPTION_BYTES];
  Descriptor descriptor = borrow(thread, number);
  const Socket *socket = emulated_as(&descriptor, &SOCKET);
  if (!socket) return descriptor.emulated ? -ENOTSOCK : PASS;
  if (length < 0) return -EINVAL;
  length = (int)least(length, sizeof value);
  if (!peek(thread, value_at, value, length)) return -EFAULT;
  int setting[] = {socket->family, socket->type, level, option, length};
  uint64_t hash = hash_bytes(hash_bytes(0, setting, sizeof setting), value, length);
  uint64_t *known = &accepted[hash % COUNT(accepted)];
  Answer outcome = ASK_IF(*known != hash, SocketSet, .socket = socket->emulated.number, .level = level,
                          .option = option, .value = {value, length});
  if (outcome.flags) *known = hash;
  return outcome.result;
}

HANDLER(getsockopt, int number, int level, int option, Address to, Address length_at) {
  int room = 0;
  Descriptor descriptor = borrow(thread, number);
  const Socket *socket = emulated_as(&descriptor, &SOCKET);
  if (!socket) return descriptor.emulated ? -ENOTSOCK : PASS;
  if (!peek(thread, length_at, &room, sizeof room)) return -EFAULT;
  if (room < 0) return -EINVAL;
  Answer value = {.bytes = {(const char *)&(int){0}, sizeof(int)}};
  // Some programs ask for the error after each event.
  bool is_known = level == SOL_SOCKET && option == SO_ERROR && socket->state.is_remote;
  if (!is_known || socket->state.events & POLLERR)
    value = ASK(SocketGet, .socket = socket->emulated.number, .level = level, .option = option);
  int length = (int)least(room, value.bytes.length);
  return value.result ?: give(thread, to, value.bytes.at, length) ?: give(thread, length_at, &length, sizeof length);
}

static long list_interfaces(const Thread *thread, Address at) {
  struct ifconf list;
  if (!peek(thread, at, &list, sizeof list)) return -EFAULT;
  Bytes all = ASK(Interfaces, .request = SIOCGIFCONF).bytes;
  size_t room = list.ifc_buf ? greatest(0, list.ifc_len) / sizeof(struct ifreq) * sizeof(struct ifreq) : all.length;
  list.ifc_len = (int)least(room, all.length);
  if (list.ifc_buf && !poke(thread, (Address)list.ifc_buf, all.at, list.ifc_len)) return -EFAULT;
  return give(thread, at, &list, sizeof list);
}

static long describe_interface(const Thread *thread, unsigned request, Address at) {
  struct ifreq interface;
  if (!peek(thread, at, &interface, sizeof interface)) return -EFAULT;
  Answer described = ASK(Interfaces, .request = request, .bytes = {(char *)&interface, sizeof interface});
  return described.result ?: give(thread, at, described.bytes.at, described.bytes.length);
}

long control_socket(Thread *thread, const Descriptor *descriptor, unsigned request, Address at) {
  const Socket *socket = emulated_as(descriptor, &SOCKET);
  if (request == SIOCGIFCONF) return list_interfaces(thread, at);
  if (request >= SIOCGIFNAME && request <= SIOCDEVPRIVATE && request != SIOCOUTQNSD) {
    return describe_interface(thread, request, at);
  }
  if (!socket) return PASS;
  if (request == SIOCATMARK) return give(thread, at, &(int){0}, sizeof(int));
  if (request != SIOCINQ && request != SIOCOUTQ && request != SIOCOUTQNSD) return PASS;
  long count = ASK(SocketQueued, .socket = socket->emulated.number, .is_outgoing = request != SIOCINQ).result;
  return count < 0 ? count : give(thread, at, &(int){count}, sizeof(int));
}
