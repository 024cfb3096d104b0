// Takes, sends, receives and loads snapshots.
#include "parts.h"

#include <assert.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static struct snapshot *latest, *being_taken;
static int incoming;
static size_t incoming_size;

static void adopt(struct snapshot *snapshot) {
  free(latest);
  latest = snapshot;
}

static void load(struct snapshot *snapshot) {
  adopt(snapshot);
  store_load(snapshot->dump, strlen(snapshot->dump));
  for (const struct member *member = snapshot->members; member < snapshot->members + MOST_MEMBERS; member++) {
    if (member->id == raft_get_nodeid(raft)) raft_node_set_voting(raft_get_my_node(raft), member->votes);
    else if (member->votes) raft_add_node(raft, NULL, member->id, 0);
    else if (member->id != 0) raft_add_non_voting_node(raft, NULL, member->id, 0);
  }
}

void restore_snapshot(struct snapshot *snapshot) {
  load(snapshot);
  check(raft_restore_snapshot(raft, snapshot->term, snapshot->index));
}

static struct snapshot *capture(void) {
  char *dump = store_dump();
  size_t size = sizeof(struct snapshot) + strlen(dump) + 1;
  struct snapshot *snapshot = calloc(1, size);
  snapshot->size = size;
  snapshot->term = raft_get_last_applied_term(raft);
  snapshot->index = raft_get_last_applied_idx(raft);
  struct member *member = snapshot->members;
  for (int place = 0; place < raft_get_num_nodes(raft); place++) {
    raft_node_t *node = raft_get_node_from_idx(raft, place);
    if (raft_node_is_addition_committed(node))
      *member++ = (struct member){.id = raft_node_get_id(node), .votes = raft_node_is_voting_committed(node)};
  }
  strcpy(snapshot->dump, dump);
  free(dump);
  return snapshot;
}

static void end_snapshot(void) {
  if (journal_put_snapshot(being_taken) == 0) {
    adopt(being_taken);
    check(raft_end_snapshot(raft));
  } else {
    free(being_taken);
    raft_cancel_snapshot(raft);
  }
  being_taken = NULL;
}

void advance_snapshot(void) {
  if (being_taken != NULL) return end_snapshot();
  // The library would apply the whole backlog at once, and a slow node would answer nobody meanwhile.
  if (raft_get_last_applied_idx(raft) < raft_get_commit_idx(raft)) return;
  if (raft_get_num_snapshottable_logs(raft) < option("snapshotEntries") || raft_begin_snapshot(raft) != 0) return;
  being_taken = capture();
  if (option_is("snapshots", "at-once")) end_snapshot();
}

static int get_chunk(raft_server_t *server, void *data, raft_node_t *node, raft_size_t offset,
                     raft_snapshot_chunk_t *chunk) {
  if (offset >= latest->size) return RAFT_ERR_DONE;
  raft_size_t most = option("snapshotChunkBytes");
  chunk->data = (char *)latest + offset;
  chunk->last_chunk = latest->size - offset <= most;
  chunk->len = chunk->last_chunk ? latest->size - offset : most;
  return 0;
}

static int store_chunk(raft_server_t *server, void *data, raft_index_t index, raft_size_t offset,
                       raft_snapshot_chunk_t *chunk) {
  incoming_size = offset + chunk->len;
  return pwrite(incoming, chunk->data, chunk->len, offset) == (ssize_t)chunk->len ? 0 : -1;
}

static int clear_chunks(raft_server_t *server, void *data) {
  return ftruncate(incoming, 0);
}

static int load_chunks(raft_server_t *server, void *data, raft_term_t term, raft_index_t index) {
  // The node's own snapshot would replace this one when it ends.
  if (being_taken != NULL) return -1;
  struct snapshot *snapshot = malloc(incoming_size);
  if (pread(incoming, snapshot, incoming_size, 0) != (ssize_t)incoming_size) die("read the received snapshot");
  assert(snapshot->size == incoming_size && snapshot->index == index && snapshot->term == term);
  if (journal_put_snapshot(snapshot) != 0) {
    free(snapshot);
    return -1;
  }
  int error = raft_begin_load_snapshot(raft, term, index);
  assert(error == 0);
  load(snapshot);
  return raft_end_load_snapshot(raft);
}

void add_snapshot_callbacks(raft_cbs_t *callbacks) {
  incoming = open("incoming", O_RDWR | O_CREAT, 0644);
  if (incoming < 0) die("create the file for received snapshots");
  callbacks->get_snapshot_chunk = get_chunk;
  callbacks->store_snapshot_chunk = store_chunk;
  callbacks->clear_snapshot = clear_chunks;
  callbacks->load_snapshot = load_chunks;
}
