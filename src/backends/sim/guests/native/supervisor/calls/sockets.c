// TCP and UDP over IPv4. The simulator has the sockets (../sockets/). This file translates the calls, and waits.
#include "calls.h"

#include <netinet/in.h>
#include <poll.h>
#include <stddef.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "../disk/disk.h"
#include "../wire.h"

#define TYPE_FLAGS (SOCK_NONBLOCK | SOCK_CLOEXEC)
#define MOST_BYTES (1 << 20)

static Message ask_socket(const Descriptor *socket, Message question, const void *bytes) {
  question.a = socket->bell->number;
  Message reply = ask(question, bytes);
  lower_readiness(socket->bell, socket->copy);
  return reply;
}

// Puts the address and the port into b and c.
static long take_address(const Thread *thread, Address at, size_t length, Message *message) {
  struct sockaddr_in address;
  if ((socklen_t)length < sizeof address) return -EINVAL;
  if (!peek(thread, at, &address, sizeof address)) return -EFAULT;
  if (address.sin_family == AF_UNSPEC) return 0;
  if (address.sin_family != AF_INET) return -EAFNOSUPPORT;
  message->b = ntohl(address.sin_addr.s_addr);
  message->c = ntohs(address.sin_port);
  return 0;
}

// Fills a buffer whose length the program passes by reference.
static long give_sized(const Thread *thread, Address to, Address length_at, const void *value, socklen_t length) {
  socklen_t room = 0;
  if (!peek(thread, length_at, &room, sizeof room) || !poke(thread, to, value, least(room, length))) return -EFAULT;
  return give(thread, length_at, &length, sizeof length);
}

static long give_address(const Thread *thread, Address to, Address length_at, Message reply) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(reply.c), .sin_addr = {htonl(reply.b)}};
  return to ? give_sized(thread, to, length_at, &address, sizeof address) : 0;
}

static long await_socket(Thread *thread, Nanos timeout) {
  long progress = (long)thread->call.progress;
  return wait_in(thread, AWAITS_CHANGE, after(timeout), progress ? progress : -EAGAIN,
                 timeout == NEVER ? -ERESTARTSYS : -EINTR);
}

long on_socket(Thread *thread, const uint64_t *args) {
  int family = (int)args[0];
  int type = (int)args[1] & ~TYPE_FLAGS;
  int protocol = (int)args[2];
  if (family == AF_UNIX || family == AF_NETLINK) return PASS;
  if (family != AF_INET) return -EAFNOSUPPORT;
  if (type != SOCK_STREAM && type != SOCK_DGRAM) return -EPERM;
  if (protocol != 0 && protocol != (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP)) return -EPROTONOSUPPORT;
  Doorbell *bell = NULL;
  long number = create_doorbell(thread, (int)args[1] & TYPE_FLAGS, &bell);
  if (!bell) return number;
  bell->is_datagram = type == SOCK_DGRAM;
  // Reading fails at once until it is connected.
  if (!bell->is_datagram) set_readiness(bell, READABLE | WRITABLE);
  tell((Message){.kind = SOCKET_OPEN, .a = bell->number, .b = bell->is_datagram}, NULL);
  return number;
}

long on_bind(Thread *thread, const uint64_t *args) {
  Descriptor socket = borrow(thread, args[0]);
  if (socket.kind != SOCKET) return PASS;
  Message question = {.kind = SOCKET_BIND};
  long error = take_address(thread, args[1], args[2], &question);
  return error ? error : ask_socket(&socket, question, NULL).a;
}

long on_listen(Thread *thread, const uint64_t *args) {
  Descriptor socket = borrow(thread, args[0]);
  return socket.kind == SOCKET ? ask_socket(&socket, (Message){.kind = SOCKET_LISTEN}, NULL).a : PASS;
}

bool is_foreign_socket(const Thread *thread, Address name, size_t length) {
  struct {
    struct sockaddr_un address;
    char end;
  } named = {0};
  struct stat status;
  if (!peek(thread, name, &named.address, least((socklen_t)length, sizeof named.address))) return false;
  if (named.address.sun_family != AF_UNIX || named.address.sun_path[0] == 0) return false;
  int found = open_as(thread, AT_FDCWD, named.address.sun_path, O_PATH);
  if (found < 0) return false;
  MUST(fstat(found, &status));
  close(found);
  return !is_nodes_own(status.st_dev);
}

long on_connect(Thread *thread, const uint64_t *args) {
  Descriptor socket = borrow(thread, args[0]);
  if (socket.kind != SOCKET)
    return is_foreign_socket(thread, args[1], args[2]) ? -ECONNREFUSED : on_change(thread, args);
  bool waits = !(socket.flags & O_NONBLOCK);
  long result = -EALREADY;
  if (!thread->call.is_repeat || socket.bell->readiness & WRITABLE) {
    Message question = {.kind = SOCKET_CONNECT, .d = waits};
    result = take_address(thread, args[1], args[2], &question);
    if (result == 0) result = ask_socket(&socket, question, NULL).a;
  }
  if (!waits || (result != -EINPROGRESS && result != -EALREADY)) return result;
  return wait_in(thread, AWAITS_CHANGE, after(socket.bell->send_timeout), -EINPROGRESS, -ERESTARTSYS);
}

long on_accept(Thread *thread, const uint64_t *args) {
  Descriptor listener = borrow(thread, args[0]);
  bool waits = !(listener.flags & O_NONBLOCK);
  if (listener.kind != SOCKET) {
    return listener.kind == CHANNEL && waits && !is_ready(&listener, POLLIN) ? await_change(thread) : PASS;
  }
  if (listener.bell->is_datagram) return -EOPNOTSUPP;
  // A listener is never writable.
  if (listener.bell->readiness & WRITABLE) return -EINVAL;
  if (!(listener.bell->readiness & READABLE)) {
    return waits ? await_socket(thread, listener.bell->receive_timeout) : -EAGAIN;
  }
  Doorbell *bell = NULL;
  long number = create_doorbell(thread, thread->call.number == SYS_accept4 ? (int)args[3] & TYPE_FLAGS : 0, &bell);
  if (!bell) return number;
  give_address(thread, args[1], args[2],
               ask_socket(&listener, (Message){.kind = SOCKET_ACCEPT, .b = bell->number}, NULL));
  return number;
}

long on_shutdown(Thread *thread, const uint64_t *args) {
  Descriptor socket = borrow(thread, args[0]);
  if (socket.kind != SOCKET) return on_change(thread, args);
  return ask_socket(&socket, (Message){.kind = SOCKET_SHUTDOWN, .b = (int)args[1]}, NULL).a;
}

long on_socket_name(Thread *thread, const uint64_t *args) {
  Descriptor socket = borrow(thread, args[0]);
  if (socket.kind != SOCKET) return PASS;
  Message reply =
      ask_socket(&socket, (Message){.kind = SOCKET_NAME, .b = thread->call.number == SYS_getpeername}, NULL);
  return reply.a < 0 ? reply.a : give_address(thread, args[1], args[2], reply);
}

static bool is_timeout(int level, int option) {
  return level == SOL_SOCKET && (option == SO_RCVTIMEO || option == SO_SNDTIMEO);
}

static Nanos *timeout_of(Doorbell *bell, int option) {
  return option == SO_RCVTIMEO ? &bell->receive_timeout : &bell->send_timeout;
}

long on_setsockopt(Thread *thread, const uint64_t *args) {
  Descriptor socket = borrow(thread, args[0]);
  if (socket.kind != SOCKET) return PASS;
  int level = (int)args[1];
  int option = (int)args[2];
  if (is_timeout(level, option)) {
    Nanos duration = peek_duration(thread, args[3], MICROSECOND);
    if (duration >= 0) *timeout_of(socket.bell, option) = duration == 0 ? NEVER : duration;
    return least(duration, 0);
  }
  int value[2] = {0};
  if (!peek(thread, args[3], value, least((socklen_t)args[4], sizeof value))) return -EFAULT;
  // The simulator expects 0 for no lingering, otherwise the seconds plus 1.
  if (level == SOL_SOCKET && option == SO_LINGER && value[0]) value[0] = 1 + (value[1] & 0xffffff);
  tell((Message){.kind = SOCKET_SET, .a = socket.bell->number, .b = level, .c = option, .d = value[0]}, NULL);
  return 0;
}

long on_getsockopt(Thread *thread, const uint64_t *args) {
  Descriptor socket = borrow(thread, args[0]);
  if (socket.kind != SOCKET) return PASS;
  int level = (int)args[1];
  int option = (int)args[2];
  if (is_timeout(level, option)) {
    Nanos timeout = *timeout_of(socket.bell, option);
    Nanos duration = timeout == NEVER ? 0 : timeout;
    struct timeval value = {duration / SECOND, duration % SECOND / MICROSECOND};
    return give_sized(thread, args[3], args[4], &value, sizeof value);
  }
  int value = (int)ask_socket(&socket, (Message){.kind = SOCKET_GET, .b = level, .c = option}, NULL).a;
  if (value < 0) return value;
  if (level == IPPROTO_IP && option == IP_OPTIONS) return give_sized(thread, args[3], args[4], "", 0);
  if (level != SOL_SOCKET || option != SO_LINGER) return give_sized(thread, args[3], args[4], &value, sizeof value);
  struct linger linger = {value > 0, value > 0 ? value - 1 : 0};
  return give_sized(thread, args[3], args[4], &linger, sizeof linger);
}

static void describe_received(const Thread *thread, const Transfer *transfer, Message reply) {
  bool is_datagram = transfer->descriptor.bell->is_datagram;
  if (is_datagram) give_address(thread, transfer->name, transfer->name_length_at, reply);
  else if (transfer->name) poke(thread, transfer->name_length_at, &(socklen_t){0}, sizeof(socklen_t));
  if (!transfer->header) return;
  int flags = reply.a > reply.length ? MSG_TRUNC : 0;
  poke(thread, transfer->header + offsetof(struct msghdr, msg_controllen), &(size_t){0}, sizeof(size_t));
  poke(thread, transfer->header + offsetof(struct msghdr, msg_flags), &flags, sizeof flags);
}

long receive_from_socket(Thread *thread, const Transfer *transfer) {
  const Doorbell *bell = transfer->descriptor.bell;
  Call *call = &thread->call;
  if (transfer->flags & (MSG_ERRQUEUE | MSG_OOB)) return -EAGAIN;
  if (transfer->length == 0 && !bell->is_datagram) return 0;
  while (bell->readiness & READABLE) {
    Message question = {.kind = SOCKET_RECEIVE, .c = transfer->flags & MSG_PEEK};
    question.b = least(transfer->length - call->progress, MOST_BYTES);
    Message reply = ask_socket(&transfer->descriptor, question, NULL);
    if (reply.a < 0) return call->progress ? (long)call->progress : reply.a;
    if (!scatter(thread, transfer, received, reply.length)) return -EFAULT;
    describe_received(thread, transfer, reply);
    if (bell->is_datagram) return transfer->flags & MSG_TRUNC ? reply.a : reply.length;
    call->progress += reply.length;
    bool wants_more = (transfer->flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL && call->progress < transfer->length;
    if (!wants_more || reply.length == 0 || !may_wait(transfer)) return (long)call->progress;
  }
  return may_wait(transfer) ? await_socket(thread, bell->receive_timeout) : -EAGAIN;
}

static long refuse_to_send(Thread *thread, const Transfer *transfer, long error) {
  if (thread->call.progress > 0) return (long)thread->call.progress;
  if (error == -EPIPE && !(transfer->flags & MSG_NOSIGNAL))
    syscall(SYS_tgkill, thread->process->id, thread->id, SIGPIPE);
  return error;
}

long send_to_socket(Thread *thread, const Transfer *transfer) {
  const Doorbell *bell = transfer->descriptor.bell;
  Call *call = &thread->call;
  Message question = {.kind = SOCKET_SEND};
  long error =
      transfer->name && bell->is_datagram ? take_address(thread, transfer->name, transfer->name_length, &question) : 0;
  if (error) return error;
  while (bell->readiness & WRITABLE) {
    question.length = (int32_t)least(transfer->length - call->progress, MOST_BYTES);
    const char *bytes = gather(thread, transfer, question.length);
    long sent = bytes ? ask_socket(&transfer->descriptor, question, bytes).a : -EFAULT;
    if (sent < 0) return refuse_to_send(thread, transfer, sent);
    call->progress += sent;
    if (call->progress == transfer->length || !may_wait(transfer)) return (long)call->progress;
  }
  return may_wait(transfer) ? await_socket(thread, bell->send_timeout) : -EAGAIN;
}
