// Creating, connecting and ending sockets. The simulator decides each outcome, and the supervisor does the waiting.
#include "sockets.h"

#include <linux/netlink.h>
#include <netinet/in.h>

#define TYPE_FLAGS (SOCK_NONBLOCK | SOCK_CLOEXEC)
#define EVENTS_OF_NEW_STREAM (POLLOUT | POLLWRNORM | POLLHUP)
#define CONNECT_HAS_ENDED (POLLOUT | POLLERR | POLLHUP)

static unsigned socket_events(Thread *thread, Emulated *emulated) {
  const Socket *socket = (Socket *)emulated;
  bool has_enough = (int64_t)front_of(&socket->unread).length >= greatest(1, socket->state.low_water);
  return socket->state.events | (has_enough ? POLLIN | POLLRDNORM : 0);
}

// Only the end of a stream to another machine changes no other socket at once.
static void close_socket(Emulated *emulated) {
  Socket *socket = (Socket *)emulated;
  ASK_IF(!socket->state.is_remote, SocketClose, .socket = emulated->number);
  free(socket->unread.bytes);
}

static void keep_name(KnownName *name, Bytes told) {
  name->length = (int)least(told.length, sizeof name->bytes);
  if (told.length > 0) memcpy(name->bytes, told.at, name->length);
}

static void keep_names(Socket *socket, const Answer *told) {
  keep_name(&socket->peer_name, told->address);
  keep_name(&socket->own_name, told->control);
}

// The names hold while the stream is connected.
static KnownName known_name(const Socket *socket, bool is_peers) {
  if ((socket->state.events & (POLLOUT | POLLHUP)) != POLLOUT) return (KnownName){0};
  return is_peers ? socket->peer_name : socket->own_name;
}

static void offer_socket(Emulated *emulated, Offer *offer) {
  Socket *socket = (Socket *)emulated;
  if (socket->type != SOCK_STREAM) return;
  offer->kind = socket->state.is_listening ? OF_LISTENER : OF_STREAM;
  offer->family = socket->family;
  offer->is_remote = socket->state.is_remote;
  offer->events = socket_events(NULL, emulated);
  offer->own_name = known_name(socket, false);
  offer->peer_name = known_name(socket, true);
  offer_traffic(socket, offer);
}

static bool is_remote(const Emulated *emulated) {
  return ((const Socket *)emulated)->state.is_remote;
}

const Behaviour SOCKET = {.events = socket_events,
                          .read = receive_from_socket,
                          .write = send_to_socket,
                          .close = close_socket,
                          .offer = offer_socket,
                          .is_remote = is_remote};

void update_socket(const SocketStateOrder *state) {
  Socket *socket = (Socket *)emulated_numbered(state->socket);
  if (!socket) return;
  const SocketStateOrder *old = &socket->state;
  // Each answer brings the state. If that alone woke the threads, one that asks in vain would never rest.
  bool is_news =
      state->edges || state->arrived.length || state->events != old->events || state->low_water != old->low_water;
  socket->state = *state;
  outdate_offer(&socket->emulated);
  if (state->drops_unread) dequeue(&socket->unread, front_of(&socket->unread).length);
  enqueue(&socket->unread, state->arrived);
  if (is_news) announce(&socket->emulated, state->edges);
}

static long create_socket(Thread *thread, int family, int type, Socket **created) {
  long number = create_emulated(thread, type & TYPE_FLAGS, &SOCKET, sizeof **created, (void **)created);
  if (*created) {
    (*created)->family = family;
    (*created)->type = type & ~TYPE_FLAGS;
  }
  return number;
}

static long error_of_kind(int family, int type, int protocol) {
  if (type == 0 || type > SOCK_PACKET) return type == 0 ? -ESOCKTNOSUPPORT : -EINVAL;
  if (family == AF_NETLINK) {
    if (type != SOCK_RAW && type != SOCK_DGRAM) return -ESOCKTNOSUPPORT;
    return protocol == NETLINK_ROUTE ? 0 : refuse(EPROTONOSUPPORT, "netlink's protocol %d", protocol);
  }
  if (family != AF_INET && family != AF_INET6) return refuse(EAFNOSUPPORT, "sockets of the family %d", family);
  if (type == SOCK_RAW) return refuse(EPERM, "raw sockets");
  if (type != SOCK_STREAM && type != SOCK_DGRAM) return refuse(ESOCKTNOSUPPORT, "sockets of the type %d", type);
  if (protocol == 0 || protocol == (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP)) return 0;
  if (protocol == IPPROTO_TCP || protocol == IPPROTO_UDP) return -EPROTONOSUPPORT;
  return refuse(EPROTONOSUPPORT, "sockets of the protocol %d", protocol);
}

HANDLER(socket, int family, int type, int protocol) {
  Socket *socket = NULL;
  if (family == AF_UNIX) return PASS;
  long number = error_of_kind(family, type & ~TYPE_FLAGS, protocol) ?: create_socket(thread, family, type, &socket);
  if (!socket) return number;
  bool is_stream = socket->type == SOCK_STREAM;
  ASK_IF(!is_stream, SocketOpen, .socket = socket->emulated.number, .family = family, .type = socket->type);
  if (is_stream) update_socket(&(SocketStateOrder){.socket = socket->emulated.number, .events = EVENTS_OF_NEW_STREAM});
  return number;
}

// For a descriptor that is none of the simulator's sockets. The kernel would take any stand-in for a socket.
static long pass_unless_emulated(const Descriptor *descriptor) {
  return descriptor->emulated ? -ENOTSOCK : pass_change(OF_CHANNELS);
}

HANDLER(bind, int number, Address name_at, int length) {
  Name name;
  Descriptor descriptor = borrow(thread, number);
  const Socket *socket = emulated_as(&descriptor, &SOCKET);
  if (!socket)
    return descriptor.kind == CHANNEL ? bind_locally(thread, name_at, length) : pass_unless_emulated(&descriptor);
  long taken = take_name(thread, name_at, length, &name);
  return taken < 0 ? taken
                   : ASK(SocketBind, .socket = socket->emulated.number, .address = {(char *)&name, taken}).result;
}

HANDLER(listen, int number, int backlog) {
  Descriptor descriptor = borrow(thread, number);
  const Socket *socket = emulated_as(&descriptor, &SOCKET);
  if (!socket) return pass_unless_emulated(&descriptor);
  return ASK(SocketListen, .socket = socket->emulated.number, .backlog = (unsigned)backlog).result;
}

HANDLER(connect, int number, Address name_at, int length) {
  Name name;
  Descriptor descriptor = borrow_subject(thread, number);
  Socket *socket = emulated_as(&descriptor, &SOCKET);
  if (descriptor.kind == CHANNEL) {
    return is_foreign_socket(thread, name_at, length) ? -ECONNREFUSED : try_channel(thread, &descriptor, SO_SNDTIMEO);
  }
  if (!socket) return pass_unless_emulated(&descriptor);
  long taken = take_name(thread, name_at, length, &name);
  if (taken < 0) return taken;
  for (bool is_first = !thread->call.is_repeat; is_first || socket->state.events & CONNECT_HAS_ENDED;
       is_first = false) {
    Answer told = ASK(SocketConnect, .socket = socket->emulated.number, .address = {(char *)&name, taken});
    keep_names(socket, &told);
    long result = told.result;
    if (descriptor.flags & O_NONBLOCK || (result != -EINPROGRESS && result != -EALREADY)) return result;
  }
  long result = await_transfer(thread, socket->state.send_timeout_us);
  return result == -EAGAIN ? -EINPROGRESS : result;
}

HANDLER(accept4, int number, Address name_at, Address length_at, int flags) {
  Socket *accepted = NULL;
  Descriptor descriptor = borrow_subject(thread, number);
  const Socket *listener = emulated_as(&descriptor, &SOCKET);
  if (flags & ~TYPE_FLAGS) return -EINVAL;
  if (descriptor.kind == CHANNEL) return accept_on_channel(thread, &descriptor);
  if (!listener) return pass_unless_emulated(&descriptor);
  if (!listener->state.is_listening) return ASK(SocketAccept, .socket = listener->emulated.number).result;
  if (!(listener->state.events & POLLIN)) {
    if (descriptor.flags & O_NONBLOCK) return -EAGAIN;
    return await_transfer(thread, listener->state.receive_timeout_us);
  }
  long result = create_socket(thread, listener->family, SOCK_STREAM | flags, &accepted);
  if (!accepted) return result;
  Answer peer = ASK(SocketAccept, .socket = listener->emulated.number, .accepted = accepted->emulated.number);
  keep_names(accepted, &peer);
  if (name_at) give_name(thread, name_at, length_at, peer.address);
  return result;
}

HANDLER(shutdown, int number, int how) {
  Descriptor descriptor = borrow(thread, number);
  const Socket *socket = emulated_as(&descriptor, &SOCKET);
  if (!socket) return pass_unless_emulated(&descriptor);
  return ASK(SocketShutdown, .socket = socket->emulated.number, .how = how).result;
}

static long name_of_socket(Thread *thread, int number, Address to, Address length_at, bool is_peers) {
  Descriptor descriptor = borrow(thread, number);
  const Socket *socket = emulated_as(&descriptor, &SOCKET);
  if (!socket) return pass_unless_emulated(&descriptor);
  KnownName known = known_name(socket, is_peers);
  if (known.length > 0) return give_name(thread, to, length_at, (Bytes){known.bytes, known.length});
  Answer name = ASK(SocketName, .socket = socket->emulated.number, .is_peers = is_peers);
  return name.result ?: give_name(thread, to, length_at, name.address);
}

HANDLER(getsockname, int number, Address to, Address length_at) {
  return name_of_socket(thread, number, to, length_at, false);
}

HANDLER(getpeername, int number, Address to, Address length_at) {
  return name_of_socket(thread, number, to, length_at, true);
}
