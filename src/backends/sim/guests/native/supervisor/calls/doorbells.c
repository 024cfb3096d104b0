// An emulated descriptor is one end of a connection of AF_UNIX, and the supervisor has the other. So the kernel still
// does dup, fork, close, poll and epoll. A byte in the program's queue makes it readable. A "plug" of junk bytes in our
// queue makes it unwritable.
#include "calls.h"

#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "../wire.h"

// More than a quarter of the minimum send buffer, and less than half.
#define PLUG_BYTES 2048
#define HUB_NAME "\0assay"

static const struct sockaddr_un HUB = {AF_UNIX, HUB_NAME};
static int hub;
// An epoll instance that reports the doorbells whose last descriptor the program has closed.
static int hang_ups;
static Doorbell **by_number;
static size_t capacity;
static int64_t last_number;
static Doorbell *by_inode[4096];
static char junk[2 * PLUG_BYTES];

void open_doorbells(void) {
  hub = (int)MUST(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  MUST(bind(hub, (const struct sockaddr *)&HUB, sizeof HUB));
  MUST(listen(hub, 1));
  hang_ups = (int)MUST(epoll_create1(EPOLL_CLOEXEC));
}

long create_doorbell(Thread *thread, int flags, Doorbell **created) {
  long number = make_other_call(thread, SYS_socket, (uint64_t[6]){AF_UNIX, SOCK_STREAM | flags});
  if (number < 0) return number;
  Descriptor theirs = borrow(thread, number);
  MUST(setsockopt(theirs.copy, SOL_SOCKET, SO_SNDBUF, &(int){1}, sizeof(int)));
  MUST(connect(theirs.copy, (const struct sockaddr *)&HUB, sizeof HUB));
  Doorbell *bell = allocate(sizeof *bell);
  Doorbell **bucket = &by_inode[theirs.status.st_ino % COUNT(by_inode)];
  *bell = (Doorbell){
      .number = ++last_number,
      .inode = theirs.status.st_ino,
      .end = (int)MUST(accept4(hub, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC)),
      .readiness = WRITABLE,
      .receive_timeout = NEVER,
      .send_timeout = NEVER,
      .next_with_hash = *bucket,
  };
  *bucket = bell;
  by_number = grow(by_number, &capacity, bell->number + 1, sizeof(Doorbell *));
  by_number[bell->number] = bell;
  MUST(epoll_ctl(hang_ups, EPOLL_CTL_ADD, bell->end, &(struct epoll_event){.data.ptr = bell}));
  *created = bell;
  return number;
}

Doorbell *doorbell_numbered(int64_t number) {
  if (number > last_number || !by_number[number]) fail("there is no socket %ld", number);
  return by_number[number];
}

Doorbell *doorbell_with_inode(ino_t inode) {
  Doorbell *bell = by_inode[inode % COUNT(by_inode)];
  while (bell && bell->inode != inode) bell = bell->next_with_hash;
  return bell;
}

static void drain(int end) {
  while (recv(end, junk, sizeof junk, MSG_DONTWAIT) == sizeof junk) continue;
}

void set_readiness(Doorbell *bell, unsigned readiness) {
  bell->readiness = readiness;
  has_changed = true;
  if (bell->end < 0) return;
  if (readiness & BROKEN) {
    // The program sees a hang-up, and an error too if it is still connecting, for then the plug is unread.
    close(bell->end);
    bell->end = -1;
    return;
  }
  if (readiness & READABLE) bell->is_rung |= send(bell->end, junk, 1, MSG_NOSIGNAL) == 1;
  if (readiness & PEER_HAS_ENDED) shutdown(bell->end, SHUT_WR);
  if (readiness & WRITABLE && bell->is_plugged) {
    drain(bell->end);
    bell->is_plugged = false;
  }
}

void lower_readiness(Doorbell *bell, int programs_end) {
  if (bell->end < 0) return;
  if (!(bell->readiness & READABLE) && bell->is_rung) {
    drain(programs_end);
    bell->is_rung = false;
  }
  if (!(bell->readiness & WRITABLE) && !bell->is_plugged) {
    MUST(send(programs_end, junk, PLUG_BYTES, MSG_DONTWAIT));
    bell->is_plugged = true;
  }
}

static void forget(Doorbell *bell) {
  if (bell->timer) drop_timer(bell->timer);
  else if (bell->is_for_signals) drop_signalfd(bell);
  else tell((Message){.kind = SOCKET_CLOSE, .a = bell->number}, NULL);
  Doorbell **link = &by_inode[bell->inode % COUNT(by_inode)];
  while (*link != bell) link = &(*link)->next_with_hash;
  *link = bell->next_with_hash;
  by_number[bell->number] = NULL;
  close(bell->end);
  free(bell);
}

static int compare_numbers(const void *one, const void *other) {
  const Doorbell *first = ((const struct epoll_event *)one)->data.ptr;
  const Doorbell *second = ((const struct epoll_event *)other)->data.ptr;
  return first->number < second->number ? -1 : 1;
}

void close_abandoned_doorbells(void) {
  static struct epoll_event closed[8192];
  int count = epoll_wait(hang_ups, closed, COUNT(closed), 0);
  // Sort for determinism: processes that die together close their descriptors in any order.
  if (count > 1) qsort(closed, count, sizeof *closed, compare_numbers);
  for (int at = 0; at < count; at++) forget(closed[at].data.ptr);
}
