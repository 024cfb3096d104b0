// What the vDSO needs to answer calls inside the process, and its journal of them. See ../shortcuts/README.md.
#pragma once
#include <stdbool.h>

#include "clock-page.h"

#define SHORTCUTS_OFFSET (CLOCK_PAGE_OFFSET + CLOCK_PAGE_BYTES)
#define VDSO_BYTES (SHORTCUTS_OFFSET + sizeof(ShortcutPages))

// Between two stops of a thread.
#define MOST_SHORTCUTS 64
#define MOST_OFFERS 512
#define MOST_WAITERS 128
#define MOST_SETTINGS 32

// A sockaddr of IP. Its length is 0 if it is not known.
typedef struct {
  int length;
  char bytes[28];
} KnownName;

typedef enum { NO_OFFER, OF_EPOLL, OF_LISTENER, OF_STREAM } OfferKind;

// What calls on one descriptor would return.
typedef struct {
  // It holds only while the pages have the same.
  uint64_t generation;
  OfferKind kind;
  bool blocks, is_remote, may_read;
  uint8_t family;
  // The number of the emulated descriptor, and of the only epoll instance that watches it: 0 for none, -1 if unclear.
  int64_t number, watcher;
  // The bits of poll.
  uint32_t events;
  // A write of less than this succeeds.
  uint32_t room;
  // A range of `arrived`.
  uint32_t unread_at, unread;
  KnownName own_name, peer_name;
} Offer;

// What the scheduler would do around the running thread's next calls.
typedef struct {
  uint64_t chance, preemption_odds;
  long call_nanos, turn_end;
  // Before this time, a preemption would choose the same thread again.
  long alone_until;
  bool hides_readings, may_send;
  // Whether a change of any descriptor makes another thread runnable.
  bool is_change_awaited;
} Forecast;

typedef struct {
  long number;
  uint64_t args[6];
} Request;

// A call that the vDSO has answered.
typedef struct {
  Request request;
  long began, result;
  // The program's memory that the call has read, as a range of `inputs`.
  uint32_t input_at, input_length;
} Shortcut;

typedef struct {
  // The processor's entry knows where these three are.
  char stack[1024];
  uint64_t program_stack, is_open;
  // Set while a bad pointer may fault. The thread then goes on here, and makes the real call.
  volatile uint64_t way_out;

  Forecast forecast;
  uint64_t generation;
  // The epoll instance that has no events, or 0.
  int64_t quiet_epoll;
  // It outdates the offers of all streams within the machine.
  bool has_sent_locally;
  uint32_t count, input_bytes;
  // It may be more than there is room for.
  uint32_t waiter_count;
  // The settings that the simulator accepts for any TCP socket.
  uint64_t settings[MOST_SETTINGS];
  // The futex of each thread of the process that waits for one.
  uint64_t waiters[MOST_WAITERS];
  Shortcut journal[MOST_SHORTCUTS];
  Offer offers[MOST_OFFERS];
  char inputs[1 << 15], arrived[1 << 16];
} ShortcutPages;

// 0 for one that is never kept.
static inline uint64_t setting_of(uint8_t family, unsigned level, unsigned option, uint32_t value) {
  return (level | option) > UINT8_MAX ? 0 : (uint64_t)value << 32 | family << 16 | level << 8 | option;
}

static inline bool is_accepted(const ShortcutPages *pages, uint64_t setting) {
  for (int at = 0; at < MOST_SETTINGS && pages->settings[at]; at++) {
    if (pages->settings[at] == setting) return true;
  }
  return false;
}
