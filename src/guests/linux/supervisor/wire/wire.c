#include "wire.h"

#include <poll.h>

typedef struct {
  int32_t length;
  int16_t kind, is_question;
  int64_t time_us;
} Head;

uint64_t effect_count;
void (*obey)(const Order *order);

static Queue outgoing;
static struct {
  Form form;
  Queue entries;
} list;
static struct {
  char bytes[1 << 16];
  size_t from, to;
} incoming;

void flush_wire(void) {
  for (Bytes left = front_of(&outgoing); left.length > 0; left = front_of(&outgoing)) {
    ssize_t count = write(STDOUT_FILENO, left.at, left.length);
    if (count > 0) dequeue(&outgoing, count);
    else if (errno != EINTR) leave(0);
  }
}

static void take(void *to, size_t length) {
  for (size_t done = 0; done < length;) {
    if (incoming.from == incoming.to) {
      flush_wire();
      ssize_t got = read(STDIN_FILENO, incoming.bytes, sizeof incoming.bytes);
      if (got < 0 && errno == EINTR) continue;
      if (got <= 0) leave(0);
      incoming.from = 0;
      incoming.to = got;
    }
    size_t count = least(length - done, incoming.to - incoming.from);
    memcpy((char *)to + done, incoming.bytes + incoming.from, count);
    incoming.from += count;
    done += count;
  }
}

static size_t size_of_field(char letter) {
  return letter == 'b' ? sizeof(Bytes) : sizeof(int64_t);
}

static void put_field(char letter, const void *field) {
  if (letter == 'n') return enqueue(&outgoing, (Bytes){field, sizeof(int64_t)});
  Bytes bytes = {*(const char *const *)field, 0};
  if (bytes.at) bytes.length = letter == 'b' ? ((const Bytes *)field)->length : strlen(bytes.at);
  enqueue(&outgoing, (Bytes){(const char *)&bytes.length, sizeof(int64_t)});
  enqueue(&outgoing, bytes);
  enqueue(&outgoing, (Bytes){"", 1});
}

// Returns what follows the field.
static const char *take_field(char letter, const char *from, void *field) {
  int64_t number = 0;
  memcpy(&number, from, sizeof number);
  from += sizeof number;
  Bytes bytes = {from, number};
  memcpy(field, letter == 'n' ? (void *)&number : (void *)&bytes, size_of_field(letter));
  return letter == 'n' ? from : from + number + 1;
}

Order receive(void) {
  static const char *const LAYOUTS[] = ORDER_LAYOUTS;
  static char *body;
  static size_t capacity;
  Head head = {0};
  take(&head, sizeof head);
  body = grow(body, &capacity, head.length, 1);
  take(body, head.length);
  Order order = {.kind = head.kind};
  const char *from = body;
  char *field = &order.fields;
  for (const char *letter = LAYOUTS[head.kind]; *letter; field += size_of_field(*letter++)) {
    from = take_field(*letter, from, field);
  }
  return order;
}

static void put_report(Form form, const void *fields, bool is_question) {
  Head head = {.kind = form.kind, .is_question = is_question, .time_us = now() / MICROSECOND};
  size_t start = front_of(&outgoing).length;
  enqueue(&outgoing, (Bytes){(const char *)&head, sizeof head});
  const char *field = fields;
  for (const char *letter = form.layout; *letter; field += size_of_field(*letter++)) put_field(*letter, field);
  head.length = (int32_t)(front_of(&outgoing).length - start - sizeof head);
  memcpy(outgoing.bytes + outgoing.from + start, &head, sizeof head);
  effect_count += form.has_effect;
  if (front_of(&outgoing).length > sizeof incoming.bytes) flush_wire();
}

static void end_list(void) {
  Bytes entries = front_of(&list.entries);
  if (entries.length == 0) return;
  put_report(list.form, &entries, false);
  dequeue(&list.entries, entries.length);
}

void report_more(Form form, Bytes entry) {
  if (form.kind != list.form.kind) end_list();
  list.form = form;
  enqueue(&list.entries, entry);
}

Answer report(Form form, const void *fields, bool is_question) {
  end_list();
  put_report(form, fields, is_question);
  while (is_question) {
    Order order = receive();
    if (order.kind == ANSWER) return order.answer;
    obey(&order);
  }
  return (Answer){0};
}

void leave_if_abandoned(void) {
  struct pollfd simulator = {.fd = STDIN_FILENO};
  if (poll(&simulator, 1, 0) > 0) leave(0);
}
