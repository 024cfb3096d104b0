// The trace. A system call for each step would slow a run down, so most steps wait for one that must be written at
// once. A kill loses the steps that wait, and the trace then only claims less.
#include "node.h"

#include <fcntl.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int trace = -1;

// The lines that wait.
static char *lines;
static size_t size, capacity;
// If the last line that waits is a list of entries, this is `size`, and one more entry can join it.
static size_t list_end;

static uint64_t term, commit_index, last_index;
static struct { uint64_t term, vote, last_index; } durable;
static bool is_installing;
// The last index that each truncation kept.
static uint64_t *kept;
static size_t truncations;

static void unlock(pthread_mutex_t **held) {
  pthread_mutex_unlock(*held);
}

#define LOCKED __attribute__((cleanup(unlock))) pthread_mutex_t *held = (pthread_mutex_lock(&lock), &lock)

static uint64_t lesser(uint64_t one, uint64_t other) {
  return one < other ? one : other;
}

__attribute__((format(printf, 1, 2))) static void add(const char *format, ...) {
  enum { MOST_BYTES = 1024 };
  if (size + MOST_BYTES > capacity) lines = realloc(lines, capacity = 2 * capacity + 16 * MOST_BYTES);
  va_list values;
  va_start(values, format);
  size += vsprintf(lines + size, format, values);
  va_end(values);
  list_end = 0;
}

static void flush(void) {
  if (trace >= 0 && write(trace, lines, size) < 0) die("write the trace");
  size = list_end = 0;
}

static const char *vote_of(uint64_t id) {
  static char name[8];
  sprintf(name, "\"n%u\"", number_of(id));
  return id == 0 ? "null" : name;
}

// The log

static const char LIST_END[] = "]}\n";

static void end_list(void) {
  add("%s", LIST_END);
  list_end = size;
}

static void extend_list(struct entry entry) {
  size -= strlen(LIST_END);
  if (lines[size - 1] != '[') add(",");
  uint64_t digest = hash_of(hash_of(1, &entry.type, sizeof entry.type), entry.data, entry.size) >> 11;
  if (entry.term == 0) add("{}");
  else add("{\"term\":%" PRIu64 ",\"digest\":%" PRIu64 "}", entry.term, digest);
  end_list();
  last_index++;
}

static void add_append(uint64_t from, bool has_term) {
  add("{\"name\":\"Append\",\"from\":%" PRIu64, from);
  if (has_term) add(",\"term\":%" PRIu64, term);
  add(",\"entries\":[");
  end_list();
  last_index = from - 1;
}

static void add_snapshot_end(const struct stored *log) {
  add(",\"log\":[");
  end_list();
  last_index = log->snapshot_index;
  for (size_t place = 0; place < log->count; place++) extend_list(log->entries[place]);
  list_end = 0;
}

static void add_durable(void) {
  add("{\"name\":\"Durable\",\"term\":%" PRIu64 ",\"votedFor\":%s,\"lastIndex\":%" PRIu64 "}\n", durable.term,
      vote_of(durable.vote), durable.last_index);
}

// The trace must know that durable entries may go before the disk does.
static void keep_only(uint64_t index) {
  kept = realloc(kept, ++truncations * sizeof *kept);
  kept[truncations - 1] = index;
  if (durable.last_index <= index) return;
  durable.last_index = index;
  flush();
}

void open_trace(void) {
  const char *path = getenv("ASSAY_TRACE");
  if (path != NULL && (trace = open(path, O_WRONLY | O_APPEND | O_CREAT, 0644)) < 0) die(path);
}

void record_start(const struct recovered *state) {
  LOCKED;
  // Each loss of the disk raises the id, and a higher `joinedIndex` is how a trace says that.
  add("{\"name\":\"InitState\",\"joinedIndex\":%u", own_id() / (MOST_NODES + 1));
  if (!state->is_joining) add(",\"term\":%" PRIu64 ",\"votedFor\":%s", state->term, vote_of(state->vote));
  add(",\"snapshotIndex\":%" PRIu64 ",\"snapshotTerm\":%" PRIu64, state->log.snapshot_index, state->log.snapshot_term);
  add_snapshot_end(&state->log);
  term = durable.term = state->term;
  durable.vote = state->vote;
  durable.last_index = last_index;
  flush();
}

void record_entry(uint64_t index, struct entry entry) {
  LOCKED;
  is_installing = false;
  // A server that joins may get entries before it learns their term.
  bool has_term = entry.term <= term;
  if (list_end == 0 || index != last_index + 1 || !has_term) add_append(index, has_term);
  extend_list(entry);
}

void record_truncation(uint64_t from) {
  LOCKED;
  if (from > last_index) return;
  add_append(from, true);
  keep_only(from - 1);
}

void record_failed_write(uint64_t from) {
  LOCKED;
  add("{\"name\":\"Append\",\"from\":%" PRIu64 "}\n", from);
  keep_only(last_index = from - 1);
}

void record_installing(void) {
  LOCKED;
  if (is_installing) return;
  is_installing = true;
  add("{\"name\":\"InstallSnapshot\"}\n");
  keep_only(commit_index);
}

void record_installed(const struct stored *log) {
  LOCKED;
  is_installing = false;
  add("{\"name\":\"InstallSnapshot\",\"index\":%" PRIu64 ",\"term\":%" PRIu64, log->snapshot_index, log->snapshot_term);
  add_snapshot_end(log);
  keep_only(last_index);
  durable.last_index = last_index;
  add_durable();
}

// Syncs

struct sync begin_sync(void) {
  LOCKED;
  return (struct sync){.last_index = is_installing ? 0 : last_index, .truncations = truncations};
}

void record_sync(struct sync sync) {
  LOCKED;
  for (size_t place = sync.truncations; place < truncations; place++)
    sync.last_index = lesser(sync.last_index, kept[place]);
  if (sync.last_index <= durable.last_index) return;
  durable.last_index = sync.last_index;
  add_durable();
}

void record_durable_vote(uint64_t new_term, uint64_t vote) {
  LOCKED;
  if (new_term == durable.term && vote == durable.vote) return;
  if (new_term > term) term = new_term;
  durable.term = new_term;
  durable.vote = vote;
  add_durable();
}

// Messages

static void add_acknowledgement(struct acknowledgement *highest, const char *step, uint64_t peer,
                                struct acknowledgement given) {
  if (given.term == highest->term && given.index <= highest->index) return;
  *highest = given;
  add("{%s:\"n%u\",\"message\":{\"type\":\"AppendEntriesResponse\",\"term\":%" PRIu64
      ",\"success\":true,\"matchIndex\":%" PRIu64 "}}\n",
      step, number_of(peer), given.term, given.index);
}

void record_sent_acknowledgement(uint64_t to, struct acknowledgement sent) {
  static struct acknowledgement highest;
  LOCKED;
  add_acknowledgement(&highest, "\"name\":\"Send\",\"to\"", to, sent);
}

void record_received_acknowledgement(uint64_t from, struct acknowledgement received) {
  static struct acknowledgement highest[MOST_NODES + 1];
  LOCKED;
  add_acknowledgement(&highest[number_of(from)], "\"name\":\"Receive\",\"from\"", from, received);
}

void record_sent_vote(uint64_t to, uint64_t vote_term) {
  LOCKED;
  add("{\"name\":\"Send\",\"to\":\"n%u\",\"message\":{\"type\":\"RequestVoteResponse\",\"term\":%" PRIu64
      ",\"granted\":true}}\n",
      number_of(to), vote_term);
}

// The state

void record_state(const struct state *state) {
  static char last[1024];
  char line[sizeof last], *end = line;
  LOCKED;
  end += sprintf(end, "{\"name\":\"State\",\"role\":\"%s\",\"term\":%" PRIu64, state->role, state->term);
  end += sprintf(end, ",\"votedFor\":%s,\"commitIndex\":%" PRIu64, vote_of(state->vote), state->commit_index);
  end += sprintf(end, ",\"voters\":[%s", state->are_voters_unknown ? "" : "[");
  for (unsigned number = 1; number <= MOST_NODES && !state->are_voters_unknown; number++)
    if (state->is_voter[number]) end += sprintf(end, "%s\"n%u\"", end[-1] == '[' ? "" : ",", number);
  sprintf(end, "%s]}\n", state->are_voters_unknown ? "" : "]");
  if (strcmp(line, last) == 0) return;
  term = state->term;
  commit_index = state->commit_index;
  add("%s", strcpy(last, line));
  flush();
}

void record_apply(uint64_t index, uint64_t digest) {
  static uint64_t applied;
  LOCKED;
  // The store sees neither the library's own entries nor the index of a snapshot.
  if (index - 1 != applied) add("{\"name\":\"State\",\"applied\":%" PRIu64 "}\n", index - 1);
  add("{\"name\":\"Apply\",\"from\":%" PRIu64 ",\"entries\":[{\"digest\":%" PRIu64 "}]}\n", index, digest);
  applied = index;
  flush();
}

const char *status_of(const struct state *state) {
  static char text[256];
  char *end = text;
  const char *role = strcmp(state->role, "pre-candidate") == 0 ? "candidate" : state->role;
  end += sprintf(end, "{\"role\":\"%s\",\"term\":%" PRIu64, role, state->term);
  if (state->leader != 0) end += sprintf(end, ",\"leader\":\"n%u\"", number_of(state->leader));
  if (state->last_index != 0) end += sprintf(end, ",\"lastIndex\":%" PRIu64, state->last_index);
  if (state->applied != 0)
    end +=
        sprintf(end, ",\"applied\":{\"index\":%" PRIu64 ",\"digest\":\"%" PRIx64 "\"}", state->applied, state->digest);
  sprintf(end, ",\"commitIndex\":%" PRIu64 "}", state->commit_index);
  return text;
}
