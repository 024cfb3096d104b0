// NuRaft's state manager. It recovers all that the node has stored.
#pragma once

#include "log.h"
#include "machine.h"

#include <libnuraft/error_code.hxx>

// Each id has its own port, so that a server which has lost its disk gets no messages for its former self.
inline int port_of(int id) {
  return 7000 + id;
}

inline ptr<srv_config> server_of(int id, bool is_learner = false) {
  std::string endpoint = "n" + std::to_string(number_of(id)) + ":" + std::to_string(port_of(id));
  int priority = option("priorities") ? MOST_NODES + 1 - number_of(id) : srv_config::INIT_PRIORITY;
  return cs_new<srv_config>(id, 0, endpoint, "", is_learner, priority);
}

class Manager : public state_mgr {
  Journal journal;
  ptr<srv_state> recovered_state;
  ptr<cluster_config> recovered_config = cs_new<cluster_config>();

public:
  const ptr<Log> log = cs_new<Log>(journal);
  const ptr<Machine> machine = cs_new<Machine>(journal);
  std::function<void(const srv_state &)> on_state_saved;

  Manager() {
    for (unsigned id = 1; id <= founder_count(); id++) recovered_config->get_servers().push_back(server_of(id));
    if (founder_count() == 0) recovered_config->get_servers().push_back(server_of(own_id()));
    ulong compacted = 0;
    journal.open([&](Journal::Kind kind, ulong index, const std::string &bytes) {
      if (kind == Journal::ENTRY) log->put(index, bytes);
      if (kind == Journal::COMPACTION) compacted = std::max(compacted, index);
      if (kind == Journal::STATE) recovered_state = decode<srv_state>(bytes);
      if (kind == Journal::CONFIG) recovered_config = decode<cluster_config>(bytes);
      if (kind == Journal::SNAPSHOT) machine->keep_snapshot(index, bytes);
      if (kind == Journal::SNAPSHOT_PART) machine->keep_part(index, bytes);
    });
    machine->restore();
    // NuRaft installs a snapshot in three steps: it compacts the log, applies the snapshot, and saves its members.
    // After a crash between them, the second step decides whether the other two count.
    if (ptr<snapshot> latest = machine->last_snapshot()) {
      // Entries before an installed snapshot may be wrong, so they must never come back.
      log->drop(std::min(compacted, option("lazyCompaction") ? machine->installed.load() : latest->get_last_log_idx()));
      ptr<cluster_config> config = latest->get_last_config();
      if (config->get_log_idx() > recovered_config->get_log_idx()) recovered_config = config;
    }
    log->flush();
    record_recovered();
  }

  ptr<srv_state> read_state() override {
    return recovered_state;
  }

  ptr<cluster_config> load_config() override {
    return recovered_config;
  }

  ptr<log_store> load_log_store() override {
    return log;
  }

  int32 server_id() override {
    return own_id();
  }

  void save_state(const srv_state &state) override {
    // Another thread may change `state` meanwhile.
    std::string bytes = bytes_of(*state.serialize());
    journal.write(Journal::STATE, 0, bytes);
    journal.sync();
    ptr<srv_state> saved = decode<srv_state>(bytes);
    record_durable_vote(saved->get_term(), std::max(saved->get_voted_for(), 0));
    on_state_saved(state);
  }

  void save_config(const cluster_config &config) override {
    journal.write(Journal::CONFIG, 0, bytes_of(*config.serialize()));
    journal.sync();
  }

  void system_exit(int code) override {
    // A node that is cut off for long only advises a restart, and NuRaft goes on. Every other code is a defect.
    bool is_advice = code == N22_unrecoverable_isolation;
    fprintf(stderr, "%s: %s\n", is_advice ? "NuRaft advises a restart" : "fatal: NuRaft exits", raft_err_msg[-code]);
    if (!is_advice) _exit(1);
  }

private:
  void record_recovered() {
    ptr<snapshot> latest = machine->last_snapshot();
    ptr<srv_state> saved = recovered_state ? recovered_state : cs_new<srv_state>();
    log->describe(
        latest ? latest->get_last_log_idx() : 0, latest ? latest->get_last_log_term() : 0, [&](const stored &rest) {
          recovered all{saved->get_term(), ulong(std::max(saved->get_voted_for(), 0)), rest, saved->is_catching_up()};
          record_start(&all);
        });
  }
};
