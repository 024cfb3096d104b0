// The options and ioctls of sockets.
#include "sockets.h"

#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>

#define MOST_OPTION_BYTES 256

static void remember_accepted(uint64_t setting) {
  static size_t count;
  shortcuts->settings[count++ % MOST_SETTINGS] = setting;
}

HANDLER(setsockopt, int number, int level, int option, Address value_at, int length) {
  int value[MOST_OPTION_BYTES / sizeof(int)];
  Descriptor descriptor = borrow(thread, number);
  const Socket *socket = emulated_as(&descriptor, &SOCKET);
  if (!socket) return descriptor.emulated ? -ENOTSOCK : PASS;
  if (length < 0) return -EINVAL;
  length = (int)least(length, sizeof value);
  if (!peek(thread, value_at, value, length)) return -EFAULT;
  bool is_plain = socket->type == SOCK_STREAM && length == sizeof(int);
  uint64_t setting = is_plain ? setting_of(socket->family, level, option, value[0]) : 0;
  if (is_accepted(shortcuts, setting)) {
    int32_t entry[] = {(int32_t)socket->emulated.number, level, option, value[0]};
    TELL_MORE(SocketSettings, (Bytes){(char *)entry, sizeof entry});
    return 0;
  }
  Answer outcome = ASK(SocketSet, .socket = socket->emulated.number, .level = level, .option = option,
                       .value = {(char *)value, length});
  if (outcome.flags && setting) remember_accepted(setting);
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
