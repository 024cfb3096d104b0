// Records what the library asks of its own storage and transport, and what they answer.
#include "watched_io.h"

#include "../node/node.h"

#include <stdlib.h>

// The types of messages have other names in older versions, but the same numbers.
enum { APPEND_ENTRIES_RESULT = 2, REQUEST_VOTE, REQUEST_VOTE_RESULT, INSTALL_SNAPSHOT };

static struct raft *raft;
// The functions of the library.
static struct raft_io own;
static raft_io_recv_cb own_receive;
static uint64_t durable_term;
static bool is_asked_for_vote;

static struct entry entry_of(const struct raft_entry *entry) {
  return (struct entry){.term = entry->term, .type = entry->type, .data = entry->buf.base, .size = entry->buf.len};
}

static int load(struct raft_io *io, raft_term *term, raft_id *vote, struct raft_snapshot **snapshot, raft_index *first,
                struct raft_entry *loaded[], size_t *count) {
  int error = own.load(io, term, vote, snapshot, first, loaded, count);
  if (error != 0) return error;
  struct entry *entries = calloc(*count + 1, sizeof *entries);
  struct stored log = {.entries = entries};
  if (*snapshot != NULL) log.snapshot_index = (*snapshot)->index, log.snapshot_term = (*snapshot)->term;
  for (size_t place = 0; place < *count; place++)
    if (*first + place > log.snapshot_index) entries[log.count++] = entry_of(&(*loaded)[place]);
  record_start(&(struct recovered){.term = durable_term = *term, .vote = *vote, .log = log});
  free(entries);
  return 0;
}

static int set_term(struct raft_io *io, raft_term term) {
  int error = own.set_term(io, term);
  if (error == 0) record_durable_vote(durable_term = term, 0);
  return error;
}

static int set_vote(struct raft_io *io, raft_id vote) {
  int error = own.set_vote(io, vote);
  if (error == 0) record_durable_vote(durable_term, vote);
  return error;
}

// The log

struct append {
  struct raft_io_append request, *asked;
  raft_io_append_cb done;
  raft_index first;
  struct sync sync;
};

static void on_appended(struct raft_io_append *request, int error) {
  struct append append = *(struct append *)request;
  free(request);
  if (error == 0) record_sync(append.sync);
  append.done(append.asked, error);
  // After a failed write, older versions drop the entries without telling their storage.
  if (error != 0 && raft_last_index(raft) < append.first) record_failed_write(raft_last_index(raft) + 1);
}

static int append(struct raft_io *io, struct raft_io_append *asked, const struct raft_entry entries[], unsigned count,
                  raft_io_append_cb done) {
  struct append *append = malloc(sizeof *append);
  *append = (struct append){.asked = asked, .done = done, .first = raft_last_index(raft) + 1 - count};
  int error = own.append(io, &append->request, entries, count, on_appended);
  if (error != 0) {
    free(append);
    return error;
  }
  for (unsigned place = 0; place < count; place++) record_entry(append->first + place, entry_of(&entries[place]));
  append->sync = begin_sync();
  return 0;
}

static int truncate_from(struct raft_io *io, raft_index index) {
  record_truncation(index);
  return own.truncate(io, index);
}

// The library stores one snapshot at a time.
static struct {
  struct stored log;
  raft_io_snapshot_put_cb done;
} installation;

static void on_installed(struct raft_io_snapshot_put *request, int error) {
  if (error == 0) record_installed(&installation.log);
  installation.done(request, error);
}

static int put_snapshot(struct raft_io *io, unsigned trailing, struct raft_io_snapshot_put *request,
                        const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb done) {
  // Only a leader's snapshot leaves no trailing entries.
  if (trailing > 0) return own.snapshot_put(io, trailing, request, snapshot, done);
  record_installing();
  installation.log = (struct stored){.snapshot_index = snapshot->index, .snapshot_term = snapshot->term};
  installation.done = done;
  return own.snapshot_put(io, trailing, request, snapshot, on_installed);
}

// Messages

static struct acknowledgement acknowledgement_in(const struct raft_message *message) {
  return (struct acknowledgement){message->append_entries_result.term, message->append_entries_result.last_log_index};
}

static bool acknowledges(const struct raft_message *message) {
  return (int)message->type == APPEND_ENTRIES_RESULT && message->append_entries_result.rejected == 0;
}

static int send_message(struct raft_io *io, struct raft_io_send *request, const struct raft_message *message,
                        raft_io_send_cb done) {
  raft_id leader;
  const char *address;
  raft_leader(raft, &leader, &address);
  // The answer to a deposed leader's snapshot looks like an acknowledgement too.
  if (acknowledges(message) && message->server_id == leader)
    record_sent_acknowledgement(leader, acknowledgement_in(message));
  if ((int)message->type == REQUEST_VOTE_RESULT && is_asked_for_vote && message->request_vote_result.vote_granted)
    record_sent_vote(message->server_id, message->request_vote_result.term);
  return own.send(io, request, message, done);
}

static void receive(struct raft_io *io, struct raft_message *message) {
  if (acknowledges(message)) record_received_acknowledgement(message->server_id, acknowledgement_in(message));
  is_asked_for_vote = (int)message->type == REQUEST_VOTE && !message->request_vote.pre_vote;
  bool has_snapshot = (int)message->type == INSTALL_SNAPSHOT;
  raft_index last_index = raft_last_index(raft);
  own_receive(io, message);
  is_asked_for_vote = false;
  // The library gives up its log at once, also if the storage is still busy with another snapshot.
  if (has_snapshot && raft_last_index(raft) != last_index) record_installing();
}

static int start(struct raft_io *io, unsigned tick_ms, raft_io_tick_cb tick, raft_io_recv_cb on_message) {
  own_receive = on_message;
  return own.start(io, tick_ms, tick, receive);
}

void watch_io(struct raft_io *io, struct raft *server) {
  raft = server;
  own = *io;
  io->load = load;
  io->set_term = set_term;
  io->set_vote = set_vote;
  io->append = append;
  io->truncate = truncate_from;
  io->snapshot_put = put_snapshot;
  io->send = send_message;
  io->start = start;
}
