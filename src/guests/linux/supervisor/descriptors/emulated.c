// An emulated descriptor has a stand-in: one end of a connection of AF_UNIX, of which the supervisor has the other. It
// carries no data. The supervisor knows it by its inode, and sees a hang-up when the program's last descriptor is gone.
#include "descriptors.h"

#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>

static const struct sockaddr_un HUB = {AF_UNIX, "\0assay"};
static int hub;
static int hang_ups;
static dev_t device_of_sockets;
static Emulated **by_number;
static size_t capacity;
static int64_t last_number;
static Emulated *by_inode[4096];

void open_hub(void) {
  hub = (int)MUST(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  MUST(bind(hub, (const struct sockaddr *)&HUB, sizeof HUB));
  MUST(listen(hub, 1));
  hang_ups = (int)MUST(epoll_create1(EPOLL_CLOEXEC));
}

long create_emulated(Thread *thread, int flags, const Behaviour *behaviour, size_t size, void **created) {
  long number = MAKE(thread, socket, AF_UNIX, SOCK_STREAM | flags);
  if (number < 0) return number;
  struct stat status;
  int theirs = copy_descriptor(thread, (int)number);
  MUST(fstat(theirs, &status));
  device_of_sockets = status.st_dev;
  MUST(connect(theirs, (const struct sockaddr *)&HUB, sizeof HUB));
  close(theirs);
  Emulated *emulated = allocate(size);
  Emulated **bucket = &by_inode[status.st_ino % COUNT(by_inode)];
  *emulated = (Emulated){
      .behaviour = behaviour,
      .number = ++last_number,
      .inode = status.st_ino,
      .end = (int)MUST(accept4(hub, NULL, NULL, SOCK_CLOEXEC)),
      .next_with_hash = *bucket,
  };
  *bucket = emulated;
  by_number = grow(by_number, &capacity, last_number + 1, sizeof(Emulated *));
  by_number[last_number] = emulated;
  MUST(epoll_ctl(hang_ups, EPOLL_CTL_ADD, emulated->end, &(struct epoll_event){.data.u64 = last_number}));
  keep_descriptor(thread, (int)number,
                  (Descriptor){.kind = EMULATED,
                               .flags = O_RDWR | (flags & O_NONBLOCK),
                               .status = status,
                               .emulated = emulated,
                               .is_new = true});
  *created = emulated;
  return number;
}

Emulated *emulated_numbered(int64_t number) {
  return number > 0 && number <= last_number ? by_number[number] : NULL;
}

Emulated *emulated_of_socket(ino_t inode) {
  Emulated *emulated = by_inode[inode % COUNT(by_inode)];
  while (emulated && emulated->inode != inode) emulated = emulated->next_with_hash;
  return emulated;
}

Emulated *emulated_with(const struct stat *status) {
  return status->st_dev == device_of_sockets ? emulated_of_socket(status->st_ino) : NULL;
}

static void forget(Emulated *emulated, void (*end)(Emulated *)) {
  Emulated **link = &by_inode[emulated->inode % COUNT(by_inode)];
  while (*link != emulated) link = &(*link)->next_with_hash;
  *link = emulated->next_with_hash;
  by_number[emulated->number] = NULL;
  end(emulated);
  drop_offer(emulated);
  close(emulated->end);
  free(emulated);
}

static int compare_numbers(const void *one, const void *other) {
  return ((const struct epoll_event *)one)->data.u64 < ((const struct epoll_event *)other)->data.u64 ? -1 : 1;
}

void drop_abandoned(void (*end)(Emulated *)) {
  static struct epoll_event closed[8192];
  int count = epoll_wait(hang_ups, closed, COUNT(closed), 0);
  // Sort for determinism: processes that die together close their descriptors in any order.
  if (count > 1) qsort(closed, count, sizeof *closed, compare_numbers);
  for (int at = 0; at < count; at++) forget(by_number[closed[at].data.u64], end);
}
