// Answers the commonest calls inside the process. See ../shortcuts/README.md.
//
// Any access to the program's memory may fault. A call that faults or is declined traps, and the supervisor renews the
// forecast. So each function changes an offer or the journal's count only after its last such access.
#define _GNU_SOURCE
#include "../base/shortcut-pages.h"

#include <asm/unistd.h>
#include <errno.h>
#include <linux/futex.h>
#include <stddef.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#define PAGES ((ShortcutPages *)(VDSO_ADDRESS + SHORTCUTS_OFFSET))
#define CLOCK ((volatile ClockPage *)(VDSO_ADDRESS + CLOCK_PAGE_OFFSET))
#define DECLINED INT64_MIN

typedef uint64_t Address;
typedef uint64_t __attribute__((aligned(1), may_alias)) Word;

// The call that is being answered.
typedef struct {
  Shortcut *entry;
  bool is_preempted_after;
} Attempt;

static void copy(volatile void *to, const volatile void *from, size_t length) {
  size_t at = 0;
  for (; at < length / sizeof(Word); at++) ((volatile Word *)to)[at] = ((const volatile Word *)from)[at];
  for (at *= sizeof(Word); at < length; at++) ((volatile char *)to)[at] = ((const volatile char *)from)[at];
  __atomic_signal_fence(__ATOMIC_SEQ_CST);
}

// Keeps the program's bytes for the supervisor. NULL if there is no room.
static const void *take(Attempt attempt, Address from, size_t length) {
  if (!from || length > sizeof PAGES->inputs - PAGES->input_bytes) return NULL;
  char *kept = PAGES->inputs + PAGES->input_bytes;
  copy(kept, (void *)from, length);
  attempt.entry->input_length = length;
  return kept;
}

static Offer *offer_of(unsigned number, OfferKind kind) {
  Offer *offer = number < MOST_OFFERS ? &PAGES->offers[number] : NULL;
  if (!offer || offer->generation != PAGES->generation || offer->kind != kind) return NULL;
  return kind == OF_STREAM && !offer->is_remote && PAGES->has_sent_locally ? NULL : offer;
}

// Call it before another thread becomes runnable. False if that one might run right after this call.
static bool may_wake(Attempt attempt) {
  PAGES->forecast.alone_until = 0;
  return !attempt.is_preempted_after;
}

static bool may_change(Attempt attempt) {
  return !PAGES->forecast.is_change_awaited || may_wake(attempt);
}

static long receive(int number, Address to, long length, int flags) {
  Offer *stream = offer_of(number, OF_STREAM);
  if (!stream || !stream->may_read || length <= 0 || flags & ~MSG_DONTWAIT) return DECLINED;
  if (stream->unread == 0) {
    return stream->events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR) || (stream->blocks && !flags) ? DECLINED : -EAGAIN;
  }
  long count = length < stream->unread ? length : stream->unread;
  copy((void *)to, PAGES->arrived + stream->unread_at, count);
  stream->unread_at += count;
  stream->unread -= count;
  return count;
}

static long transmit(Attempt attempt, int number, Address from, long length, int flags) {
  Offer *stream = offer_of(number, OF_STREAM);
  if (!stream || length <= 0 || length >= stream->room || flags & ~(MSG_DONTWAIT | MSG_NOSIGNAL)) return DECLINED;
  if (!PAGES->forecast.may_send || !(stream->is_remote || may_change(attempt)) || !take(attempt, from, length))
    return DECLINED;
  stream->room -= length;
  if (stream->is_remote) return length;
  PAGES->has_sent_locally = true;
  PAGES->quiet_epoll = 0;
  return length;
}

static long look_for_events(int instance, int most, int timeout_ms) {
  const Offer *epoll = offer_of(instance, OF_EPOLL);
  return epoll && epoll->number == PAGES->quiet_epoll && most > 0 && timeout_ms == 0 ? 0 : DECLINED;
}

static long control_epoll(Attempt attempt, int instance, int operation, int number, Address event_at) {
  const Offer *epoll = offer_of(instance, OF_EPOLL);
  Offer *stream = offer_of(number, OF_STREAM);
  if (!epoll || !stream || operation < EPOLL_CTL_ADD || operation > EPOLL_CTL_MOD) return DECLINED;
  if (stream->watcher != (operation == EPOLL_CTL_ADD ? 0 : epoll->number) || !may_change(attempt)) return DECLINED;
  if (operation != EPOLL_CTL_DEL) {
    const struct epoll_event *wanted = take(attempt, event_at, sizeof *wanted);
    if (!wanted || wanted->events & EPOLLEXCLUSIVE) return DECLINED;
    if (stream->events & (wanted->events | EPOLLERR | EPOLLHUP)) PAGES->quiet_epoll = 0;
  }
  stream->watcher = operation == EPOLL_CTL_DEL ? 0 : epoll->number;
  return 0;
}

static long look_for_connection(int number, int flags) {
  const Offer *listener = offer_of(number, OF_LISTENER);
  if (!listener || listener->blocks || flags & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) return DECLINED;
  return listener->events & EPOLLIN ? DECLINED : -EAGAIN;
}

static long set_option(Attempt attempt, int number, int level, int option, Address value_at, int length) {
  const Offer *stream = offer_of(number, OF_STREAM);
  const int *value = stream && length == sizeof *value ? take(attempt, value_at, length) : NULL;
  return value && is_accepted(PAGES, setting_of(stream->family, level, option, *value)) ? 0 : DECLINED;
}

// Fills a buffer whose length the program passes by reference.
static long give(Attempt attempt, Address to, Address length_at, const void *bytes, int length) {
  const int *room = take(attempt, length_at, sizeof *room);
  if (!room || *room < length || length == 0) return DECLINED;
  copy((void *)to, bytes, length);
  copy((void *)length_at, &length, sizeof length);
  return 0;
}

static long get_option(Attempt attempt, int number, int level, int option, Address to, Address length_at) {
  const Offer *stream = offer_of(number, OF_STREAM);
  if (!stream || !stream->is_remote || stream->events & EPOLLERR) return DECLINED;
  return level == SOL_SOCKET && option == SO_ERROR ? give(attempt, to, length_at, &(int){0}, sizeof(int)) : DECLINED;
}

static long get_name(Attempt attempt, int number, Address to, Address length_at, bool is_peers) {
  const Offer *stream = offer_of(number, OF_STREAM);
  if (!stream) return DECLINED;
  const KnownName *name = is_peers ? &stream->peer_name : &stream->own_name;
  return give(attempt, to, length_at, name->bytes, name->length);
}

static long wake(Attempt attempt, Address word, int operation, int most) {
  if (operation != FUTEX_WAKE_PRIVATE || !word || word % sizeof(int) != 0 || most <= 0) return DECLINED;
  if (PAGES->waiter_count > MOST_WAITERS) return DECLINED;
  long count = 0;
  for (size_t at = 0; at < PAGES->waiter_count && count < most; at++) {
    if (PAGES->waiters[at] != word) continue;
    PAGES->waiters[at] = 0;
    count++;
  }
  return count == 0 || may_wake(attempt) ? count : DECLINED;
}

static long result_of(Attempt attempt, long number, const uint64_t args[6]) {
  switch (number) {
    case __NR_read:
      return receive(args[0], args[1], args[2], 0);
    case __NR_recvfrom:
      return args[4] ? DECLINED : receive(args[0], args[1], args[2], args[3]);
    case __NR_write:
      return transmit(attempt, args[0], args[1], args[2], 0);
    case __NR_sendto:
      return args[4] ? DECLINED : transmit(attempt, args[0], args[1], args[2], args[3]);
    case __NR_epoll_pwait:
      return look_for_events(args[0], args[2], args[3]);
    case __NR_epoll_ctl:
      return control_epoll(attempt, args[0], args[1], args[2], args[3]);
    case __NR_accept4:
      return look_for_connection(args[0], args[3]);
    case __NR_setsockopt:
      return set_option(attempt, args[0], args[1], args[2], args[3], args[4]);
    case __NR_getsockopt:
      return get_option(attempt, args[0], args[1], args[2], args[3], args[4]);
    case __NR_getsockname:
    case __NR_getpeername:
      return get_name(attempt, args[0], args[1], args[2], number == __NR_getpeername);
    case __NR_futex:
      return wake(attempt, args[0], args[1], args[2]);
    default:
      return DECLINED;
  }
}

// Draws as the scheduler does at a preemption point: once, and once more if it then chooses a thread.
static bool is_preempted(uint64_t *chance) {
  if (draw_from(chance) % PAGES->forecast.preemption_odds != 0) return false;
  draw_from(chance);
  return true;
}

// False if the program must make the real call. Otherwise the result has replaced the request's number.
__attribute__((visibility("hidden"))) bool take_shortcut(Request *request) {
  Forecast *forecast = &PAGES->forecast;
  long end = end_of_call(CLOCK->now, forecast->call_nanos, forecast->hides_readings);
  if (PAGES->count == MOST_SHORTCUTS || end >= forecast->turn_end) return false;
  uint64_t chance = forecast->chance;
  bool is_preempted_before = is_preempted(&chance);
  Shortcut *entry = &PAGES->journal[PAGES->count];
  Attempt attempt = {entry, is_preempted(&chance)};
  if ((is_preempted_before || attempt.is_preempted_after) && end >= forecast->alone_until) return false;
  entry->input_length = 0;
  entry->result = result_of(attempt, request->number, request->args);
  if (entry->result == DECLINED) return false;

  copy(&entry->request, request, sizeof *request);
  entry->began = CLOCK->now;
  entry->input_at = PAGES->input_bytes;
  PAGES->input_bytes += (entry->input_length + sizeof(Word) - 1) / sizeof(Word) * sizeof(Word);
  PAGES->count++;
  forecast->chance = chance;
  CLOCK->now = end;
  allow_readings(CLOCK, forecast->hides_readings);
  request->number = entry->result;
  return true;
}
