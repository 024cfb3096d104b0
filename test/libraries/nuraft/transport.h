// NuRaft's own clients, which also record the acknowledgements that they get. No callback shows those of snapshots.
#pragma once

#include "../node/node.h"
#include "bytes.h"

class WatchedClient : public rpc_client {
public:
  explicit WatchedClient(ptr<rpc_client> own) : own(own) {
  }

  void send(ptr<req_msg> &request, rpc_handler &when_done, uint64_t timeout_ms) override {
    rpc_handler watched = [sent = request->get_last_log_idx(), when_done](ptr<resp_msg> &answer,
                                                                          ptr<rpc_exception> &error) {
      if (answer && answer->get_accepted()) note(*answer, sent);
      when_done(answer, error);
    };
    own->send(request, watched, timeout_ms);
  }

  uint64_t get_id() const override {
    return own->get_id();
  }

  bool is_abandoned() const override {
    return own->is_abandoned();
  }

private:
  const ptr<rpc_client> own;

  static void note(const resp_msg &answer, ulong snapshot_index) {
    if (answer.get_type() == append_entries_response)
      record_received_acknowledgement(answer.get_src(), {answer.get_term(), answer.get_next_idx() - 1});
    // Only the answer to the last part has a context.
    if (answer.get_type() == install_snapshot_response && answer.get_ctx())
      record_received_acknowledgement(answer.get_src(), {answer.get_term(), snapshot_index});
  }
};

class WatchedClients : public rpc_client_factory {
public:
  explicit WatchedClients(ptr<rpc_client_factory> own) : own(own) {
  }

  ptr<rpc_client> create_client(const std::string &endpoint) override {
    ptr<rpc_client> client = own->create_client(endpoint);
    return client ? cs_new<WatchedClient>(client) : client;
  }

private:
  const ptr<rpc_client_factory> own;
};
