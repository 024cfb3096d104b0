// epoll, as in the kernel's fs/eventpoll.c: news puts an interest into a queue, and a wait reports those of the queue
// that are ready. For descriptors that are not emulated, each instance has a real one in the supervisor.
#include "descriptors.h"

#include <sys/epoll.h>
#include <sys/resource.h>

#define ALWAYS (EPOLLERR | EPOLLHUP)
#define MODES (EPOLLET | EPOLLONESHOT | EPOLLEXCLUSIVE | EPOLLWAKEUP)
#define WITH_EXCLUSIVE (EPOLLIN | EPOLLOUT | ALWAYS | EPOLLET | EPOLLEXCLUSIVE | EPOLLWAKEUP)
#define MOST_EVENTS 1024

typedef struct {
  Interest **items;
  size_t count, capacity;
} Interests;

typedef struct {
  Emulated emulated;
  // -1 until it is needed.
  int real;
  // The `channels_version` at which the real one had no events.
  uint64_t quiet_version;
  // Whether it has watched something that this version does not cover, such as inotify.
  bool watches_others;
  // Whether the next wait takes the real events first. It alternates, so that neither kind starves.
  bool prefers_real;
  Interests all, queue;
} Epoll;

struct Interest {
  Epoll *epoll;
  Emulated *target;
  // The descriptor through which it was added.
  int number;
  struct epoll_event wanted;
  bool is_queued;
  // For a target that changes silently: the events that were last seen.
  unsigned seen;
  Interest *next_of_target;
};

static const Behaviour EPOLL;

static void append(Interests *list, Interest *interest) {
  list->items = grow(list->items, &list->capacity, list->count + 1, sizeof(Interest *));
  list->items[list->count++] = interest;
}

static void remove_from(Interests *list, const Interest *interest) {
  size_t at = list->count - 1;
  while (list->items[at] != interest) at--;
  memmove(&list->items[at], &list->items[at + 1], (--list->count - at) * sizeof(Interest *));
}

static void queue(Interest *interest) {
  if (!interest->is_queued) append(&interest->epoll->queue, interest);
  interest->is_queued = true;
  interest->seen = 0;
}

void announce(Emulated *emulated, unsigned edges) {
  outdate_offer(emulated);
  has_changed = true;
  for (Interest *interest = emulated->interests; interest; interest = interest->next_of_target) {
    if (!(edges & interest->wanted.events & ~MODES)) continue;
    queue(interest);
    announce(&interest->epoll->emulated, EPOLLIN);
  }
}

static void drop(Interest *interest) {
  outdate_offer(interest->target);
  Interest **link = &interest->target->interests;
  while (*link != interest) link = &(*link)->next_of_target;
  *link = interest->next_of_target;
  if (interest->is_queued) remove_from(&interest->epoll->queue, interest);
  remove_from(&interest->epoll->all, interest);
  free(interest);
}

void drop_interests_in(Emulated *emulated) {
  for (Interest *interest = emulated->interests, *next = NULL; interest; interest = next) {
    next = interest->next_of_target;
    drop(interest);
  }
}

static unsigned events_of(Thread *thread, Interest *interest) {
  const Behaviour *behaviour = interest->target->behaviour;
  unsigned events = behaviour->events(thread, interest->target) & interest->wanted.events & ~MODES;
  interest->seen &= events;
  return behaviour->changes_silently && events == interest->seen ? 0 : events;
}

static unsigned own_events(Thread *thread, Emulated *emulated) {
  Epoll *epoll = (Epoll *)emulated;
  bool is_ready = epoll->real >= 0 && real_events(epoll->real, POLLIN);
  for (size_t at = 0; at < epoll->queue.count; at++) is_ready |= events_of(thread, epoll->queue.items[at]) != 0;
  return is_ready ? POLLIN | POLLRDNORM : 0;
}

static void close_epoll(Emulated *emulated) {
  Epoll *epoll = (Epoll *)emulated;
  while (epoll->all.count > 0) drop(epoll->all.items[epoll->all.count - 1]);
  if (epoll->real >= 0) close(epoll->real);
  free(epoll->all.items);
  free(epoll->queue.items);
}

int64_t only_watcher_of(const Emulated *emulated, int number) {
  const Interest *first = emulated->interests;
  if (!first) return 0;
  bool is_plain = !first->next_of_target && first->number == number && !(first->wanted.events & EPOLLEXCLUSIVE);
  return is_plain ? first->epoll->emulated.number : -1;
}

static bool may_have_real_events(const Epoll *epoll) {
  return epoll->real >= 0 && (epoll->watches_others || epoll->quiet_version != channels_version);
}

bool is_quiet_epoll(Thread *thread, int64_t number) {
  const Epoll *epoll = (Epoll *)emulated_numbered(number);
  if (!epoll || may_have_real_events(epoll)) return false;
  for (size_t at = 0; at < epoll->queue.count; at++) {
    Interest *interest = epoll->queue.items[at];
    const Behaviour *behaviour = interest->target->behaviour;
    if (!behaviour->offer || behaviour->changes_silently || events_of(thread, interest)) return false;
  }
  return true;
}

static void offer_epoll(Emulated *emulated, Offer *offer) {
  offer->kind = OF_EPOLL;
}

static const Behaviour EPOLL = {
    .name = "eventpoll", .events = own_events, .close = close_epoll, .offer = offer_epoll, .changes_silently = true};

HANDLER(epoll_create1, int flags) {
  note_new_epoll(thread->process);
  Epoll *epoll = NULL;
  if (flags & ~EPOLL_CLOEXEC) return -EINVAL;
  long number = create_emulated(thread, flags, &EPOLL, sizeof *epoll, (void **)&epoll);
  if (epoll) epoll->real = -1;
  return number;
}

// The kernel knows an interest by its file and its descriptor. So each of the program's numbers has one of the
// supervisor's, far above those that it uses otherwise.
static long control_real(Epoll *epoll, int operation, int number, int copy, struct epoll_event *event) {
  static int first;
  struct rlimit limit;
  if (!first && getrlimit(RLIMIT_NOFILE, &limit) == 0) first = (int)least(limit.rlim_cur / 2, 4 * MOST_DESCRIPTORS);
  if (epoll->real < 0) epoll->real = (int)MUST(epoll_create1(EPOLL_CLOEXEC));
  int key = fcntl(copy, F_DUPFD_CLOEXEC, first + number);
  if (key != first + number) unsupported("Raise `ulimit -Hn`.", "has more descriptors than its supervisor may open");
  long result = epoll_ctl(epoll->real, operation, key, event) < 0 ? -errno : 0;
  close(key);
  return result;
}

static bool contains(const Emulated *outer, const Emulated *inner) {
  for (const Interest *interest = inner->interests; interest; interest = interest->next_of_target) {
    if (&interest->epoll->emulated == outer || contains(outer, &interest->epoll->emulated)) return true;
  }
  return false;
}

static long control_emulated(Epoll *epoll, int operation, int number, Emulated *target, struct epoll_event event) {
  Interest *interest = target->interests;
  while (interest && (interest->epoll != epoll || interest->number != number)) interest = interest->next_of_target;
  if (target == &epoll->emulated || operation < EPOLL_CTL_ADD || operation > EPOLL_CTL_MOD) return -EINVAL;
  if (event.events & EPOLLEXCLUSIVE) {
    if (operation == EPOLL_CTL_MOD || target->behaviour == &EPOLL || event.events & ~WITH_EXCLUSIVE) return -EINVAL;
  }
  if (operation == EPOLL_CTL_ADD) {
    if (contains(target, &epoll->emulated)) return -ELOOP;
    if (interest) return -EEXIST;
    interest = allocate(sizeof *interest);
    *interest = (Interest){.epoll = epoll, .target = target, .number = number, .next_of_target = target->interests};
    target->interests = interest;
    append(&epoll->all, interest);
  }
  if (!interest) return -ENOENT;
  if (operation == EPOLL_CTL_DEL) {
    drop(interest);
    return 0;
  }
  if (interest->wanted.events & EPOLLEXCLUSIVE) return -EINVAL;
  interest->wanted = event;
  interest->wanted.events |= ALWAYS;
  queue(interest);
  return 0;
}

static bool follows_channels_version(const Descriptor *target) {
  char path[PATH_MAX];
  if (target->kind != CHANNEL) return false;
  path_of(target->copy, path);
  return starts_with(path, "pipe:") || starts_with(path, "socket:") || starts_with(path, "anon_inode:[eventfd]");
}

HANDLER(epoll_ctl, int instance, int operation, int number, Address event_at) {
  struct epoll_event event = {0};
  if (operation != EPOLL_CTL_DEL && !peek(thread, event_at, &event, sizeof event)) return -EFAULT;
  Descriptor outer = borrow(thread, instance);
  Descriptor target = borrow(thread, number);
  Epoll *epoll = emulated_as(&outer, &EPOLL);
  if (wrong_kind(&outer) == -EBADF || wrong_kind(&target) == -EBADF) return -EBADF;
  if (!epoll) return target.kind == STORED ? -EPERM : -EINVAL;
  has_changed = true;
  if (target.emulated) return control_emulated(epoll, operation, number, target.emulated, event);
  int copy = copy_descriptor(thread, number);
  long result = control_real(epoll, operation, number, copy, &event);
  close(copy);
  if (result == 0 && operation == EPOLL_CTL_ADD) epoll->watches_others |= !follows_channels_version(&target);
  return result;
}

static int take_real(Epoll *epoll, struct epoll_event *events, int most) {
  if (most == 0 || !may_have_real_events(epoll)) return 0;
  int count = epoll_wait(epoll->real, events, most, 0);
  if (count == 0) epoll->quiet_version = channels_version;
  return (int)greatest(0, count);
}

static int take_emulated(Thread *thread, Epoll *epoll, struct epoll_event *events, int most) {
  Interests *waiting = &epoll->queue;
  int count = 0;
  size_t looked = 0;
  for (size_t end = waiting->count; looked < end && count < most; looked++) {
    Interest *interest = waiting->items[looked];
    unsigned ready = events_of(thread, interest);
    unsigned modes = interest->wanted.events & MODES;
    if (ready) events[count++] = (struct epoll_event){ready, interest->wanted.data};
    if (ready && modes & EPOLLET) interest->seen = ready;
    if (ready && modes & EPOLLONESHOT) interest->wanted.events = modes;
    bool is_level = !(modes & (EPOLLET | EPOLLONESHOT));
    interest->is_queued = (ready && is_level) || interest->target->behaviour->changes_silently;
    if (interest->is_queued) append(waiting, interest);
  }
  waiting->count -= looked;
  if (looked > 0) memmove(waiting->items, waiting->items + looked, waiting->count * sizeof(Interest *));
  return count;
}

static long wait_for_events(Thread *thread, int instance, Address to, int most, Nanos timeout, Address mask) {
  static struct epoll_event events[MOST_EVENTS];
  Descriptor descriptor = borrow_subject(thread, instance);
  Epoll *epoll = emulated_as(&descriptor, &EPOLL);
  if (!epoll || most <= 0) return wrong_kind(&descriptor);
  thread->last_epoll = epoll->emulated.number;
  most = (int)least(most, MOST_EVENTS);
  int count = epoll->prefers_real ? take_real(epoll, events, most) : 0;
  count += take_emulated(thread, epoll, events + count, most - count);
  if (!epoll->prefers_real) count += take_real(epoll, events + count, most - count);
  epoll->prefers_real ^= count == most;
  if (count == 0) return await_events(thread, note_epoll_wait(thread, most, timeout), mask);
  return give(thread, to, events, count * sizeof *events) ?: count;
}

HANDLER(epoll_pwait, int instance, Address events, int most, int timeout_ms, Address mask) {
  return wait_for_events(thread, instance, events, most, from_milliseconds(timeout_ms), mask);
}

HANDLER(epoll_pwait2, int instance, Address events, int most, Address timeout_at, Address mask) {
  Nanos timeout = peek_duration(thread, timeout_at, 1);
  return timeout < 0 ? timeout : wait_for_events(thread, instance, events, most, timeout, mask);
}
