// Messages as the bytes of their structs, over one TCP connection from each node to each other. None arrives twice.
#include "parts.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

enum { PEER_PORT = 9000, READ_BYTES = 65536, MOST_QUEUED_BYTES = 65536 };

struct message {
  size_t size;
  enum { VOTE, VOTE_ANSWER, APPEND, APPEND_ANSWER, SNAPSHOT, SNAPSHOT_ANSWER, TIMEOUT_NOW } kind;
  raft_node_id_t from, to;
  union {
    raft_requestvote_req_t vote;
    raft_requestvote_resp_t vote_answer;
    raft_appendentries_req_t append;
    raft_appendentries_resp_t append_answer;
    raft_snapshot_req_t snapshot;
    raft_snapshot_resp_t snapshot_answer;
  };
  // The entries or the chunk.
  char data[];
};

struct connection {
  uv_tcp_t socket;
  uv_connect_t connect;
  // The peer's number if this node has connected, else 0.
  unsigned peer;
  char *received;
  size_t size;
};

static struct connection *outgoing[MOST_NODES + 1];
static long in_flight[MOST_NODES + 1];

static size_t padded(size_t size) {
  return (size + 7) / 8 * 8;
}

static void receive(struct message *message);

// Connections

static void on_closed(uv_handle_t *socket) {
  free(((struct connection *)socket)->received);
  free(socket);
}

static void hang_up(uv_stream_t *socket) {
  if (uv_is_closing((uv_handle_t *)socket)) return;
  outgoing[((struct connection *)socket)->peer] = NULL;
  uv_close((uv_handle_t *)socket, on_closed);
}

static void on_space_needed(uv_handle_t *socket, size_t suggested, uv_buf_t *buffer) {
  struct connection *connection = (struct connection *)socket;
  connection->received = realloc(connection->received, connection->size + READ_BYTES);
  *buffer = uv_buf_init(connection->received + connection->size, READ_BYTES);
}

static void on_read(uv_stream_t *socket, ssize_t size, const uv_buf_t *buffer) {
  struct connection *connection = (struct connection *)socket;
  if (size < 0) return hang_up(socket);
  connection->size += size;
  struct message *message = (struct message *)connection->received;
  while (connection->size >= sizeof *message && connection->size >= message->size) {
    // Another id is that of a former or later server on this machine.
    if (message->to == raft_get_nodeid(raft)) receive(message);
    connection->size -= message->size;
    memmove(message, connection->received + message->size, connection->size);
  }
}

static struct connection *new_connection(unsigned peer) {
  struct connection *connection = calloc(1, sizeof *connection);
  connection->peer = peer;
  uv_tcp_init(uv_default_loop(), &connection->socket);
  return connection;
}

static void on_connected(uv_connect_t *connect, int error) {
  if (error != 0 || uv_read_start(connect->handle, on_space_needed, on_read) != 0) hang_up(connect->handle);
}

static void on_connection(uv_stream_t *listener, int error) {
  uv_stream_t *socket = (uv_stream_t *)new_connection(0);
  if (uv_accept(listener, socket) != 0 || uv_read_start(socket, on_space_needed, on_read) != 0) hang_up(socket);
}

void listen_to_peers(void) {
  static uv_tcp_t listener;
  listen_on(&listener, PEER_PORT, on_connection);
}

static uv_stream_t *socket_to(unsigned peer) {
  if (outgoing[peer] == NULL) {
    char host[16];
    struct sockaddr_in address;
    sprintf(host, "10.0.0.%u", peer);
    uv_ip4_addr(host, PEER_PORT, &address);
    struct connection *connection = outgoing[peer] = new_connection(peer);
    if (uv_tcp_connect(&connection->connect, &connection->socket, (struct sockaddr *)&address, on_connected) != 0)
      hang_up((uv_stream_t *)connection);
  }
  return (uv_stream_t *)outgoing[peer];
}

// Sending

static void on_written(uv_write_t *write, int error) {
  if (error != 0) hang_up(write->handle);
  free(write);
}

// A message that cannot be sent is lost, as it could be on its way.
static int send_to(raft_node_id_t to, struct message header, const void *data, size_t size) {
  uv_stream_t *socket = socket_to(number_of(to));
  if (socket == NULL || uv_stream_get_write_queue_size(socket) > MOST_QUEUED_BYTES) return 0;
  header.size = sizeof header + padded(size);
  header.from = raft_get_nodeid(raft);
  header.to = to;
  uv_write_t *write = calloc(1, sizeof *write + header.size);
  struct message *message = memcpy(write + 1, &header, sizeof header);
  if (size > 0) memcpy(message->data, data, size);
  uv_buf_t buffer = uv_buf_init((char *)message, header.size);
  if (uv_write(write, socket, &buffer, 1, on_written) != 0) {
    hang_up(socket);
    free(write);
  }
  return 0;
}

static int send_vote(raft_server_t *server, void *data, raft_node_t *node, raft_requestvote_req_t *request) {
  return send_to(raft_node_get_id(node), (struct message){.kind = VOTE, .vote = *request}, NULL, 0);
}

static int send_append(raft_server_t *server, void *data, raft_node_t *node, raft_appendentries_req_t *request) {
  char *entries = NULL;
  size_t size = 0;
  for (raft_index_t place = 0; place < request->n_entries; place++) {
    size_t entry_size = sizeof(raft_entry_t) + request->entries[place]->data_len;
    entries = realloc(entries, size + padded(entry_size));
    memcpy(entries + size, request->entries[place], entry_size);
    size += padded(entry_size);
  }
  in_flight[number_of(raft_node_get_id(node))]++;
  send_to(raft_node_get_id(node), (struct message){.kind = APPEND, .append = *request}, entries, size);
  free(entries);
  return 0;
}

static int send_snapshot(raft_server_t *server, void *data, raft_node_t *node, raft_snapshot_req_t *request) {
  struct message header = {.kind = SNAPSHOT, .snapshot = *request};
  return send_to(raft_node_get_id(node), header, request->chunk.data, request->chunk.len);
}

static int send_timeout_now(raft_server_t *server, void *data, raft_node_t *node) {
  return send_to(raft_node_get_id(node), (struct message){.kind = TIMEOUT_NOW}, NULL, 0);
}

static int is_congested(raft_server_t *server, void *data, raft_node_t *node) {
  return in_flight[number_of(raft_node_get_id(node))] >= option("maxMessagesInFlight");
}

void forget_messages_in_flight(void) {
  memset(in_flight, 0, sizeof in_flight);
}

static raft_index_t choose_entries(raft_server_t *server, void *data, raft_node_t *node, raft_index_t index,
                                   raft_index_t count, raft_entry_t **entries) {
  raft_index_t most = option("maxEntriesPerMessage");
  return journal_log.get_batch(NULL, index, count < most ? count : most, entries);
}

void add_transport_callbacks(raft_cbs_t *callbacks) {
  callbacks->send_requestvote = send_vote;
  callbacks->send_appendentries = send_append;
  callbacks->send_snapshot = send_snapshot;
  callbacks->send_timeoutnow = send_timeout_now;
  callbacks->backpressure = is_congested;
  callbacks->get_entries_to_send = choose_entries;
}

// Receiving

static int receive_append(raft_node_t *node, struct message *message, raft_appendentries_resp_t *answer) {
  raft_appendentries_req_t *request = &message->append;
  request->entries = calloc(request->n_entries + 1, sizeof *request->entries);
  const char *data = message->data;
  for (raft_index_t place = 0; place < request->n_entries; place++) {
    request->entries[place] = copy_entry((const raft_entry_t *)data);
    data += padded(sizeof(raft_entry_t) + request->entries[place]->data_len);
  }
  int error = raft_recv_appendentries(raft, node, request, answer);
  raft_entry_release_list(request->entries, request->n_entries);
  return error;
}

static struct acknowledgement acknowledgement_in(const raft_appendentries_resp_t *answer) {
  return (struct acknowledgement){answer->term, answer->current_idx};
}

static void receive(struct message *message) {
  raft_node_t *node = raft_get_node(raft, message->from);
  struct message reply = {0};
  int error = 0;
  switch (message->kind) {
    case VOTE:
      reply.kind = VOTE_ANSWER;
      error = raft_recv_requestvote(raft, node, &message->vote, &reply.vote_answer);
      if (error == 0 && reply.vote_answer.vote_granted && !reply.vote_answer.prevote)
        record_sent_vote(message->from, reply.vote_answer.term);
      break;
    case APPEND:
      reply.kind = APPEND_ANSWER;
      error = receive_append(node, message, &reply.append_answer);
      if (error == 0 && reply.append_answer.success)
        record_sent_acknowledgement(message->from, acknowledgement_in(&reply.append_answer));
      break;
    case SNAPSHOT:
      reply.kind = SNAPSHOT_ANSWER;
      message->snapshot.chunk.data = message->data;
      error = raft_recv_snapshot(raft, node, &message->snapshot, &reply.snapshot_answer);
      break;
    case VOTE_ANSWER:
      return check(raft_recv_requestvote_response(raft, node, &message->vote_answer));
    case APPEND_ANSWER:
      if (in_flight[number_of(message->from)] > 0) in_flight[number_of(message->from)]--;
      if (message->append_answer.success)
        record_received_acknowledgement(message->from, acknowledgement_in(&message->append_answer));
      return check(raft_recv_appendentries_response(raft, node, &message->append_answer));
    case SNAPSHOT_ANSWER:
      return check(raft_recv_snapshot_response(raft, node, &message->snapshot_answer));
    case TIMEOUT_NOW:
      return check(raft_timeout_now(raft));
  }
  check(error);
  // After an error, the answer may claim a success.
  if (error == 0) send_to(message->from, reply, NULL, 0);
}
