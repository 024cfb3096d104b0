// A register store over RedisLabs/raft, which follows the library's docs/Using.md.
#include "parts.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

raft_server_t *raft;

// The request that waits until its node has caught up.
static struct {
  struct request *request;
  raft_node_id_t id;
} promotion;

void check(int error) {
  if (error != RAFT_ERR_SHUTDOWN && error != RAFT_ERR_MISUSE) return;
  fprintf(stderr, "the library has returned the error \"%s\"\n", raft_get_error_str(error));
  exit(1);
}

static struct state state_now(void) {
  raft_node_id_t vote = raft_get_voted_for(raft), leader = raft_get_leader_id(raft);
  struct state state = {
      .role = raft_get_state_str(raft),
      .term = raft_get_current_term(raft),
      .commit_index = raft_get_commit_idx(raft),
      .last_index = raft_get_current_idx(raft),
      .vote = vote == RAFT_NODE_ID_NONE ? 0 : vote,
      .leader = leader == RAFT_NODE_ID_NONE ? 0 : leader,
  };
  for (int place = 0; place < raft_get_num_nodes(raft); place++) {
    raft_node_t *node = raft_get_node_from_idx(raft, place);
    if (raft_node_is_voting(node)) state.is_voter[number_of(raft_node_get_id(node))] = true;
  }
  return state;
}

// Entries. One holds a command, the id of a node, or nothing. On the leader, its `user_data` is the client's request.

static void settle(raft_entry_t *entry, int status, const char *text) {
  if (entry->user_data != NULL) answer(entry->user_data, status, text);
  entry->user_data = NULL;
}

void abandon(raft_entry_t *entry) {
  settle(entry, UNKNOWN, "the entry has left the log");
}

static raft_node_id_t id_in(raft_server_t *server, void *data, raft_entry_t *entry, raft_index_t index) {
  return *(raft_node_id_t *)entry->data;
}

static int apply(raft_server_t *server, void *data, raft_entry_t *entry, raft_index_t index) {
  bool has_command = entry->type == RAFT_LOGTYPE_NORMAL && entry->data_len > 0;
  settle(entry, DONE, has_command ? store_apply(index, entry->data) : "");
  // The library would now free the node that stands for this server.
  if (entry->type == RAFT_LOGTYPE_REMOVE_NODE && id_in(server, data, entry, index) == raft_get_nodeid(raft)) exit(0);
  return 0;
}

static void submit(struct request *request, int type, const void *data, size_t size) {
  raft_entry_t *entry = raft_entry_new(size);
  entry->type = type;
  entry->user_data = request;
  memcpy(entry->data, data, size);
  raft_index_t before = raft_get_current_idx(raft);
  int error = raft_recv_entry(raft, entry, NULL);
  check(error);
  if (raft_get_current_idx(raft) == before) settle(entry, REFUSED, raft_get_error_str(error));
  raft_entry_release(entry);
}

// Members

// Only one change may be unapplied. The library sees to that only among changes of the voters.
static bool may_change(int type) {
  for (raft_index_t index = raft_get_last_applied_idx(raft) + 1; index <= raft_get_current_idx(raft); index++) {
    raft_entry_t *entry = raft_get_entry_from_idx(raft, index);
    int other = entry->type;
    raft_entry_release(entry);
    if (other == RAFT_LOGTYPE_NORMAL || other == RAFT_LOGTYPE_NO_OP) continue;
    if (other == RAFT_LOGTYPE_ADD_NONVOTING_NODE || type == RAFT_LOGTYPE_ADD_NONVOTING_NODE) return false;
  }
  return true;
}

static void change(struct request *request, int type, raft_node_id_t id) {
  if (may_change(type)) submit(request, type, &id, sizeof id);
  else answer(request, REFUSED, "another change is under way");
}

static void end_promotion(const char *reason) {
  if (promotion.request != NULL) answer(promotion.request, REFUSED, reason);
  promotion.request = NULL;
}

static int on_caught_up(raft_server_t *server, void *data, raft_node_t *node) {
  struct request *request = promotion.request;
  if (request != NULL && promotion.id == raft_node_get_id(node) && raft_node_is_active(node)) {
    promotion.request = NULL;
    change(request, RAFT_LOGTYPE_ADD_NODE, promotion.id);
  }
  // Ask to be told again, because the request may come later, and the entry may be lost.
  return -1;
}

// The member that a path such as `/remove/n2` names, or NULL.
static raft_node_t *member_in(const char *path) {
  for (int place = 0; place < raft_get_num_nodes(raft); place++) {
    raft_node_t *node = raft_get_node_from_idx(raft, place);
    if (raft_node_is_active(node) && number_of(raft_node_get_id(node)) == number_in(path)) return node;
  }
  return NULL;
}

static void administer(struct request *request, const char *path) {
  raft_node_t *node = member_in(path);
  if (node == NULL && has_verb(path, "/add/")) {
    change(request, RAFT_LOGTYPE_ADD_NONVOTING_NODE, atoi(strrchr(path, '/') + 1));
  } else if (node == NULL && !has_verb(path, "/remove/")) {
    answer(request, REFUSED, "no such member");
  } else if (node != NULL && has_verb(path, "/remove/")) {
    change(request, RAFT_LOGTYPE_REMOVE_NODE, raft_node_get_id(node));
  } else if (has_verb(path, "/promote/") && !raft_node_is_voting(node)) {
    // The library lets a server without a vote become leader.
    if (node == raft_get_my_node(raft)) return change(request, RAFT_LOGTYPE_ADD_NODE, own_id());
    end_promotion("another promotion was requested");
    promotion.request = request;
    promotion.id = raft_node_get_id(node);
  } else if (has_verb(path, "/transfer/")) {
    int error = raft_transfer_leader(raft, raft_node_get_id(node), 0);
    answer(request, error == 0 ? DONE : REFUSED, error == 0 ? "" : raft_get_error_str(error));
  } else {
    // The members are as requested, but that may be uncommitted, or this leader may have been deposed.
    submit(request, RAFT_LOGTYPE_NORMAL, "", 0);
  }
}

// Requests

static void on_readable(void *request, int can_read) {
  if (can_read) answer(request, DONE, store_read(path_of(request)));
  else answer(request, REFUSED, "no longer the leader");
}

static void handle(struct request *request, const char *path) {
  if (has_verb(path, "/status")) {
    struct state state = state_now();
    state.applied = raft_get_last_applied_idx(raft);
    state.digest = store_digest();
    answer(request, DONE, status_of(&state));
  } else if (!raft_is_leader(raft)) {
    answer(request, REFUSED, "not the leader");
  } else if (has_verb(path, "/read/") && option_is("reads", "quorum")) {
    check(raft_recv_read_request(raft, on_readable, request));
  } else if (is_command(path)) {
    submit(request, RAFT_LOGTYPE_NORMAL, path, strlen(path) + 1);
  } else {
    administer(request, path);
  }
}

// The loop

static int heartbeat_ms(void) {
  return option("electionTimeoutMs") / option("heartbeats");
}

static void on_tick(uv_timer_t *timer) {
  forget_messages_in_flight();
  check(raft_periodic(raft));
  advance_snapshot();
  if (!raft_is_leader(raft)) end_promotion("no longer the leader");
}

static void before_waiting(uv_prepare_t *handle) {
  // The followers get new entries before this node syncs them.
  if (!option("autoFlush")) check(raft_flush(raft, 0));
  // This also repeats a sync that has failed.
  if (!journal_is_synced() && journal_sync() == 0) check(raft_flush(raft, raft_get_current_idx(raft)));
  struct state state = state_now();
  record_state(&state);
}

static int persist_metadata(raft_server_t *server, void *data, raft_term_t term, raft_node_id_t vote) {
  if (journal_put_metadata(&(struct metadata){.term = term, .vote = vote}) != 0) return -1;
  record_durable_vote(term, vote == RAFT_NODE_ID_NONE ? 0 : vote);
  return 0;
}

static raft_time_t now_us(raft_server_t *server, void *data) {
  return uv_hrtime() / 1000;
}

static void start_raft(void) {
  raft_cbs_t callbacks = {
      .applylog = apply,
      .persist_metadata = persist_metadata,
      .get_node_id = id_in,
      .node_has_sufficient_logs = on_caught_up,
      .timestamp = now_us,
  };
  add_transport_callbacks(&callbacks);
  add_snapshot_callbacks(&callbacks);
  raft = raft_new_with_log(&journal_log, NULL);
  raft_set_callbacks(raft, &callbacks, NULL);
  raft_config(raft, 1, RAFT_CONFIG_ELECTION_TIMEOUT, (int)option("electionTimeoutMs"));
  // A little less than a tick, so that each tick sends a heartbeat.
  raft_config(raft, 1, RAFT_CONFIG_REQUEST_TIMEOUT, heartbeat_ms() - 1);
  raft_config(raft, 1, RAFT_CONFIG_AUTO_FLUSH, (int)option("autoFlush"));
  raft_config(raft, 1, RAFT_CONFIG_NONBLOCKING_APPLY, option_is("snapshots", "while-applying"));
  raft_add_non_voting_node(raft, NULL, own_id(), 1);

  struct metadata metadata = {.vote = RAFT_NODE_ID_NONE};
  struct snapshot *snapshot = journal_open(&metadata);
  if (snapshot != NULL) restore_snapshot(snapshot);
  check(raft_restore_log(raft));
  raft_restore_metadata(raft, metadata.term, metadata.vote);
  // The first node founds the cluster alone, and the adapter adds the others.
  if (own_id() == 1 && metadata.term == 0) {
    if (raft_set_current_term(raft, 1) != 0 || raft_become_leader(raft) != 0) die("found the cluster");
    change(NULL, RAFT_LOGTYPE_ADD_NODE, own_id());
  }
}

int main(void) {
  static uv_timer_t ticker;
  static uv_prepare_t flusher;
  uv_loop_t *loop = uv_default_loop();
  // The library draws its timeouts with rand().
  srand(arc4random());
  open_trace();
  start_raft();
  uv_timer_init(loop, &ticker);
  uv_timer_start(&ticker, on_tick, 0, heartbeat_ms());
  uv_prepare_init(loop, &flusher);
  uv_prepare_start(&flusher, before_waiting);
  listen_to_peers();
  serve(handle);
  return uv_run(loop, UV_RUN_DEFAULT);
}
