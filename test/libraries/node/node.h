// What the nodes share: their settings, the store, the trace and the clients' port. Only the trace is thread-safe.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

// settings.c

enum { MOST_NODES = 99 };

long option(const char *name);
bool option_is(const char *name, const char *value);
unsigned own_id(void);
// The founders have the ids 1 to this number. It is 0 for a node that joins a running cluster.
unsigned founder_count(void);
// The number in the name of the node with this id.
unsigned number_of(uint64_t id);
// Ends the process with this message and the text of `errno`.
__attribute__((noreturn)) void die(const char *what);

// store.c. A command is the path of a client's request.

// FNV-1a, continued from `hash`.
uint64_t hash_of(uint64_t hash, const void *data, size_t size);
// Executes the command at this index of the log, and records that. The result lasts until the store's next call.
const char *store_apply(uint64_t index, const char *command);
// Answers a command `/read/KEY` that bypasses the log.
const char *store_read(const char *command);
// Equal states have equal digests.
uint64_t store_digest(void);
// The whole state as text, which the caller frees.
char *store_dump(void);
void store_load(const char *dump, size_t size);
// Makes each later apply, dump and load take this long. Returns how many were delayed so far.
unsigned store_slow_down(unsigned ms);
// Takes that long, for another call of the state machine.
void store_delay(void);

// steps.c

struct state {
  // "leader", "candidate", "pre-candidate" or "follower"
  const char *role;
  uint64_t term, commit_index;
  // Ids, or 0 for none.
  uint64_t vote, leader;
  // 0 if it is unknown.
  uint64_t last_index;
  // By the number in the node's name.
  bool is_voter[MOST_NODES + 1];
  bool are_voters_unknown;
  // Only for `/status`: the applied index, or 0 if it is unknown, and the store's digest there.
  uint64_t applied, digest;
};

// An entry of the log. With the term 0, nothing is recorded of it but its place.
struct entry {
  uint64_t term, type;
  const void *data;
  size_t size;
};

// A snapshot, and the entries after it.
struct stored {
  uint64_t snapshot_index, snapshot_term;
  const struct entry *entries;
  size_t count;
};

struct recovered {
  uint64_t term, vote;
  struct stored log;
  // Whether the log may be ahead of the term, because it was copied from a cluster that the node has yet to join.
  bool is_joining;
};

// The log as it was when a sync began.
struct sync {
  uint64_t last_index;
  size_t truncations;
};

// In `term`, a follower has the leader's log up to `index`.
struct acknowledgement {
  uint64_t term, index;
};

void open_trace(void);
// The first step of a process. What it has recovered must be durable.
void record_start(const struct recovered *state);
// After the entry was handed to the storage.
void record_entry(uint64_t index, struct entry entry);
// Before the storage drops the entries from this index on, if there are any.
void record_truncation(uint64_t from);
// Nobody knows what the log has from this index on.
void record_failed_write(uint64_t from);
// Before the storage gives up any of the log for a leader's snapshot.
void record_installing(void);
// Once that snapshot, and the entries that stay after it, are durable.
void record_installed(const struct stored *log);
struct sync begin_sync(void);
// After the sync has succeeded. It covers the entries that were in the log when it began, and still are.
void record_sync(struct sync sync);
void record_durable_vote(uint64_t term, uint64_t vote);
// These two leave out what an earlier acknowledgement covers.
void record_sent_acknowledgement(uint64_t to, struct acknowledgement sent);
void record_received_acknowledgement(uint64_t from, struct acknowledgement received);
void record_sent_vote(uint64_t to, uint64_t term);
// Records the state if it has changed.
void record_state(const struct state *state);
void record_apply(uint64_t index, uint64_t digest);
// The answer to `/status`. It lasts until the next call.
const char *status_of(const struct state *state);

// http.c, over libuv's default loop

enum { DONE = 200, REFUSED = 421, UNKNOWN = 500 };

struct request;
struct uv_tcp_s;
struct uv_stream_s;

// Calls `handle` for each request but `/slow-apply`. The request and its path last until it is answered.
void serve(void (*handle)(struct request *request, const char *path));
void answer(struct request *request, int status, const char *text);
const char *path_of(const struct request *request);
// Whether the path begins with this verb, such as "/read/".
bool has_verb(const char *path, const char *verb);
// Whether the path is a command for the store.
bool is_command(const char *path);
// The number of the node that a path such as `/remove/n2` names.
unsigned number_in(const char *path);
void listen_on(struct uv_tcp_s *listener, int port, void (*on_connection)(struct uv_stream_s *listener, int error));

#ifdef __cplusplus
}
#endif
