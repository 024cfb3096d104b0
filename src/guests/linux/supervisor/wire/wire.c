#include "wire.h"

#include <poll.h>

#define MOST_FIELDS 16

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

static size_t padded(size_t length) {
  return (length | 7) + 1;
}

// Adds the content of a field, if it has one, and returns its word.
static int64_t put_field(char letter, const void *field) {
  if (letter == 'n') return *(const int64_t *)field;
  Bytes bytes = {*(const char *const *)field, 0};
  if (bytes.at) bytes.length = letter == 'b' ? ((const Bytes *)field)->length : strlen(bytes.at);
  enqueue(&outgoing, bytes);
  enqueue(&outgoing, (Bytes){(char[8]){0}, padded(bytes.length) - bytes.length});
  return (int64_t)bytes.length;
}

// Returns the next content.
static const char *take_field(char letter, int64_t word, const char *content, void *field) {
  if (letter == 'n') *(int64_t *)field = word;
  else if (letter == 't') *(const char **)field = content;
  else *(Bytes *)field = (Bytes){content, word};
  return letter == 'n' ? content : content + padded(word);
}

Order receive(void) {
  static const char *const LAYOUTS[] = ORDER_LAYOUTS;
  static char *body;
  static size_t capacity;
  Head head = {0};
  take(&head, sizeof head);
  body = grow(body, &capacity, head.length + 1, 1);
  take(body, head.length);
  Order order = {.kind = head.kind};
  const int64_t *word = (int64_t *)body;
  const char *content = body + strlen(LAYOUTS[head.kind]) * sizeof *word;
  char *field = &order.fields;
  for (const char *letter = LAYOUTS[head.kind]; *letter; field += size_of_field(*letter++)) {
    content = take_field(*letter, *word++, content, field);
  }
  return order;
}

static void put_report(Form form, const void *fields, bool is_question) {
  struct {
    Head head;
    int64_t words[MOST_FIELDS];
  } fixed = {.head = {.kind = form.kind, .is_question = is_question, .time_us = now() / MICROSECOND}};
  size_t start = front_of(&outgoing).length;
  size_t count = strlen(form.layout);
  size_t fixed_bytes = sizeof(Head) + count * sizeof(int64_t);
  if (count > MOST_FIELDS) fail("a report has too many fields");
  enqueue(&outgoing, (Bytes){(const char *)&fixed, fixed_bytes});
  const char *field = fields;
  for (size_t at = 0; at < count; field += size_of_field(form.layout[at++]))
    fixed.words[at] = put_field(form.layout[at], field);
  fixed.head.length = (int32_t)(front_of(&outgoing).length - start - sizeof(Head));
  memcpy(outgoing.bytes + outgoing.from + start, &fixed, fixed_bytes);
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
