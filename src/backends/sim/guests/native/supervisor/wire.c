#include "wire.h"

#include <poll.h>

#include "calls/calls.h"

char *received;
uint64_t effect_count;

static size_t received_capacity;

static struct {
  char bytes[1 << 16];
  size_t from, to;
} incoming, outgoing;

void flush_wire(void) {
  while (outgoing.from < outgoing.to) {
    ssize_t count = write(STDOUT_FILENO, outgoing.bytes + outgoing.from, outgoing.to - outgoing.from);
    if (count > 0) outgoing.from += count;
    else if (errno != EINTR) leave();
  }
  outgoing.from = outgoing.to = 0;
}

static void put(const char *bytes, size_t length) {
  for (size_t done = 0; done < length;) {
    if (outgoing.to == sizeof outgoing.bytes) flush_wire();
    size_t count = least(length - done, sizeof outgoing.bytes - outgoing.to);
    memcpy(outgoing.bytes + outgoing.to, bytes + done, count);
    outgoing.to += count;
    done += count;
  }
}

static void take(char *to, size_t length) {
  for (size_t done = 0; done < length;) {
    if (incoming.from == incoming.to) {
      flush_wire();
      ssize_t got = read(STDIN_FILENO, incoming.bytes, sizeof incoming.bytes);
      if (got < 0 && errno == EINTR) continue;
      if (got <= 0) leave();
      incoming.from = 0;
      incoming.to = got;
    }
    size_t count = least(length - done, incoming.to - incoming.from);
    memcpy(to + done, incoming.bytes + incoming.from, count);
    incoming.from += count;
    done += count;
  }
}

static void put_head(Message message) {
  message.time = now() / MICROSECOND;
  if (message.kind >= FIRST_EFFECT) effect_count++;
  put((const char *)&message, sizeof message);
}

void tell(Message message, const void *bytes) {
  put_head(message);
  if (bytes) put(bytes, message.length);
}

void tell_texts(Message message, const char *first, const char *second) {
  message.length = (int32_t)(strlen(first) + 1 + strlen(second));
  put_head(message);
  put(first, strlen(first) + 1);
  put(second, strlen(second));
}

Message receive(void) {
  Message message = {0};
  take((char *)&message, sizeof message);
  received = grow(received, &received_capacity, (size_t)message.length + 1, 1);
  take(received, message.length);
  received[message.length] = 0;
  return message;
}

Message ask(Message question, const void *bytes) {
  tell(question, bytes);
  for (;;) {
    Message message = receive();
    if (message.kind == ANSWER) return message;
    set_readiness(doorbell_numbered(message.a), (unsigned)message.b);
  }
}

void leave_if_abandoned(void) {
  struct pollfd simulator = {.fd = STDIN_FILENO};
  if (poll(&simulator, 1, 0) > 0) leave();
}
