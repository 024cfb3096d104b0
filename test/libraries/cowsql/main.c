// A register store over the callback API of cowsql/raft, with the library's own storage and transport.
#include "../node/node.h"
#include "watched_io.h"

#include <raft.h>
#include <raft/uv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// Older versions lack these.
__attribute__((weak)) void raft_set_max_inflight_entries(struct raft *r, unsigned n);
__attribute__((weak)) void raft_set_capacity_threshold(struct raft *r, unsigned short min);
__attribute__((weak)) void raft_uv_set_disk_retry(struct raft_io *io, unsigned msecs);

static struct raft raft;

// The state machine

static int apply(struct raft_fsm *fsm, const struct raft_buffer *command, void **result) {
  const char *before = store_apply(raft_last_applied(&raft) + 1, command->base);
  *result = raft_state(&raft) == RAFT_LEADER ? strdup(before) : NULL;
  return 0;
}

// The library wants its own memory, in multiples of 8 bytes.
static struct raft_buffer buffer_of(const char *text) {
  size_t size = (strlen(text) + 8) / 8 * 8;
  return (struct raft_buffer){.base = strcpy(raft_calloc(1, size), text), .len = size};
}

static int take_snapshot(struct raft_fsm *fsm, struct raft_buffer *buffers[], unsigned *count) {
  char *dump = store_dump();
  *buffers = raft_malloc(sizeof **buffers);
  **buffers = buffer_of(dump);
  *count = 1;
  free(dump);
  return 0;
}

static int restore(struct raft_fsm *fsm, struct raft_buffer *dump) {
  store_load(dump->base, dump->len);
  raft_free(dump->base);
  return 0;
}

static struct state state_now(void) {
  struct state state = {.role = "follower", .term = raft.current_term, .vote = raft.voted_for};
  if (raft_state(&raft) == RAFT_LEADER) state.role = "leader";
  if (raft_state(&raft) == RAFT_CANDIDATE)
    state.role = raft.candidate_state.in_pre_vote ? "pre-candidate" : "candidate";
  raft_id leader;
  const char *address;
  raft_leader(&raft, &leader, &address);
  state.leader = leader;
  state.commit_index = raft.commit_index;
  state.last_index = raft_last_index(&raft);
  for (unsigned place = 0; place < raft.configuration.n; place++) {
    const struct raft_server *server = &raft.configuration.servers[place];
    state.is_voter[number_of(server->id)] = server->role == RAFT_VOTER;
  }
  return state;
}

// Requests

struct call {
  union {
    struct raft_apply apply;
    struct raft_barrier barrier;
    struct raft_change change;
    struct raft_transfer transfer;
  };
  struct request *request;
};

static void finish(struct call *call, int status, const char *text) {
  answer(call->request, status, text);
  free(call);
}

// Takes the result of submitting a call. Only two errors prove that its entry is in no log.
static void submitted(struct call *call, int error) {
  if (error != 0)
    finish(call, error == RAFT_NOTLEADER || error == RAFT_CANTCHANGE ? REFUSED : UNKNOWN, raft_strerror(error));
}

static void on_applied(struct raft_apply *apply, int error, void *result) {
  if (error != 0) return finish((struct call *)apply, UNKNOWN, raft_strerror(error));
  finish((struct call *)apply, DONE, result);
  free(result);
}

static void on_readable(struct raft_barrier *barrier, int error) {
  struct call *call = (struct call *)barrier;
  if (error != 0) finish(call, REFUSED, raft_strerror(error));
  else finish(call, DONE, store_read(path_of(call->request)));
}

static const char *address_of(raft_id id) {
  static char address[32];
  sprintf(address, "10.0.0.%u:9000", number_of(id));
  return address;
}

// The member that a path such as `/remove/n2` names, or NULL.
static const struct raft_server *member_in(const char *path) {
  for (unsigned place = 0; place < raft.configuration.n; place++)
    if (number_of(raft.configuration.servers[place].id) == number_in(path)) return &raft.configuration.servers[place];
  return NULL;
}

// A spare gets no entries, so no server stays one: it would count as left behind.
static int next_role(const struct raft_server *server, const char *path) {
  if (!has_verb(path, "/promote/")) return RAFT_STANDBY;
  return server->role == RAFT_STANDBY && option_is("promotedFrom", "spare") ? RAFT_SPARE : RAFT_VOTER;
}

static void on_changed(struct raft_change *change, int error);

// Submits the next step of a change of members. Returns false if none is left.
static bool take_step(struct call *call) {
  const char *path = path_of(call->request);
  const struct raft_server *server = member_in(path);
  raft_id added = has_verb(path, "/add/") ? atoi(strrchr(path, '/') + 1) : 0;
  if (server == NULL) {
    if (has_verb(path, "/remove/")) return false;
    submitted(call, added == 0 ? RAFT_NOTFOUND : raft_add(&raft, &call->change, added, address_of(added), on_changed));
  } else if (has_verb(path, "/remove/") || (added != 0 && added != server->id)) {
    submitted(call, raft_remove(&raft, &call->change, server->id, on_changed));
  } else {
    int role = next_role(server, path);
    if (server->role == role || (added != 0 && server->role == RAFT_VOTER)) return false;
    submitted(call, raft_assign(&raft, &call->change, server->id, role, on_changed));
  }
  return true;
}

static void on_changed(struct raft_change *change, int error) {
  struct call *call = (struct call *)change;
  if (error != 0) finish(call, UNKNOWN, raft_strerror(error));
  else if (!take_step(call)) finish(call, DONE, "");
}

static void on_members_committed(struct raft_barrier *barrier, int error) {
  finish((struct call *)barrier, error == 0 ? DONE : UNKNOWN, error == 0 ? "" : raft_strerror(error));
}

static void on_transferred(struct raft_transfer *transfer) {
  finish((struct call *)transfer, DONE, "");
}

static void handle(struct request *request, const char *path) {
  if (has_verb(path, "/status")) {
    struct state state = state_now();
    state.applied = raft_last_applied(&raft);
    state.digest = store_digest();
    return answer(request, DONE, status_of(&state));
  }
  if (raft_state(&raft) != RAFT_LEADER) return answer(request, REFUSED, "not the leader");
  struct call *call = calloc(1, sizeof *call);
  call->request = request;
  if (has_verb(path, "/read/") && option_is("reads", "barrier")) {
    submitted(call, raft_barrier(&raft, &call->barrier, on_readable));
  } else if (is_command(path)) {
    struct raft_buffer command = buffer_of(path);
    submitted(call, raft_apply(&raft, &call->apply, &command, 1, on_applied));
  } else if (has_verb(path, "/transfer/")) {
    const struct raft_server *target = member_in(path);
    submitted(call, target == NULL ? RAFT_BADID : raft_transfer(&raft, &call->transfer, target->id, on_transferred));
  } else if (!take_step(call)) {
    // The members are as requested, but that may be uncommitted, or this leader may have been deposed.
    submitted(call, raft_barrier(&raft, &call->barrier, on_members_committed));
  }
}

// The start

static void require(int error, const char *what, const char *message) {
  if (error == 0) return;
  fprintf(stderr, "%s: %s: %s\n", what, raft_strerror(error), message);
  exit(1);
}

static void configure(struct raft_io *io) {
  raft_set_election_timeout(&raft, option("electionTimeoutMs"));
  raft_set_heartbeat_timeout(&raft, option("electionTimeoutMs") / option("heartbeats"));
  raft_set_install_snapshot_timeout(&raft, option("installSnapshotTimeoutMs"));
  raft_set_pre_vote(&raft, option("preVote"));
  raft_set_snapshot_threshold(&raft, option("snapshotEntries"));
  raft_set_snapshot_trailing(&raft, option("trailingEntries"));
  raft_set_max_catch_up_rounds(&raft, option("catchUpRounds"));
  raft_set_max_catch_up_round_duration(&raft, option("catchUpRoundMs"));
  if (raft_set_max_inflight_entries) raft_set_max_inflight_entries(&raft, option("maxEntriesInFlight"));
  unsigned segment_kib = 4 * option("segmentBlocks");
  raft_uv_set_segment_size(io, 1024 * segment_kib);
  if (raft_set_capacity_threshold) raft_set_capacity_threshold(&raft, option("checksCapacity") ? segment_kib : 0);
  raft_uv_set_connect_retry_delay(io, option("connectRetryMs"));
  if (raft_uv_set_disk_retry) raft_uv_set_disk_retry(io, option("diskRetryMs"));
  if (!option("compression")) raft_uv_set_snapshot_compression(io, false);
}

static void bootstrap(void) {
  struct raft_configuration founders;
  raft_configuration_init(&founders);
  for (raft_id id = 1; id <= founder_count(); id++) raft_configuration_add(&founders, id, address_of(id), RAFT_VOTER);
  int error = raft_bootstrap(&raft, &founders);
  if (error != RAFT_CANTBOOTSTRAP) require(error, "raft_bootstrap", raft_errmsg(&raft));
  raft_configuration_close(&founders);
}

static void before_waiting(uv_prepare_t *handle) {
  // After an error, older versions stop for good and leave the rest to the application.
  int role = raft_state(&raft);
  if (role != RAFT_FOLLOWER && role != RAFT_CANDIDATE && role != RAFT_LEADER)
    require(RAFT_SHUTDOWN, "the library is unavailable", raft_errmsg(&raft));
  struct state state = state_now();
  record_state(&state);
}

int main(void) {
  static struct raft_fsm fsm = {.version = 1, .apply = apply, .snapshot = take_snapshot, .restore = restore};
  static struct raft_uv_transport transport;
  static struct raft_io io;
  static uv_prepare_t observer;
  uv_loop_t *loop = uv_default_loop();
#ifdef RAFT_VERSION_MAJOR
  transport.version = 1;
#endif
  open_trace();
  require(raft_uv_tcp_init(&transport, loop), "raft_uv_tcp_init", "");
  require(raft_uv_init(&io, loop, "/assay/data", &transport), "raft_uv_init", io.errmsg);
  watch_io(&io, &raft);
  // The library has seeded rand() from the clocks alone. Nodes that start together would split one vote after another.
  srand(arc4random());
  require(raft_init(&raft, &io, &fsm, own_id(), address_of(own_id())), "raft_init", raft.errmsg);
  configure(&io);
  if (founder_count() > 0) bootstrap();
  require(raft_start(&raft), "raft_start", raft.errmsg);
  uv_prepare_init(loop, &observer);
  uv_prepare_start(&observer, before_waiting);
  serve(handle);
  return uv_run(loop, UV_RUN_DEFAULT);
}
