// A register store over eBay/NuRaft and its own transport. ../README.md describes the protocol.
#include "manager.h"
#include "transport.h"

#include <condition_variable>
#include <uv.h>

namespace {

using namespace std::chrono_literals;

// Set once, before the server starts.
ptr<Manager> manager;
ptr<raft_server> raft;

class Logger : public logger {
  int get_level() override {
    return level;
  }
  void put_details(int, const char *, const char *, size_t, const std::string &line) override {
    fprintf(stderr, "%s\n", line.c_str());
  }
  const int level = option("logLevel");
};

// NuRaft's getters cannot read role and term at one instant, so its callbacks maintain them here.
std::mutex observed_lock;
state observed{"follower"};
// The index of a snapshot that is installed, until NuRaft has moved its commit index there.
std::atomic<ulong> installed = 0;

void observe(const std::function<void()> &change = [] {}) {
  std::lock_guard guard(observed_lock);
  change();
  // A joining server commits copies of the log without learning the leader's term, which is no step of Raft.
  if (raft->is_catching_up() || raft->get_target_committed_log_idx() < installed) return;
  installed = 0;
  observed.commit_index = raft->get_target_committed_log_idx();
  std::fill(std::begin(observed.is_voter), std::end(observed.is_voter), false);
  ptr<cluster_config> config = raft->get_config();
  for (const auto &server : config->get_servers())
    observed.is_voter[number_of(server->get_id())] = !server->is_learner() && !server->is_new_joiner();
  // Until a change is committed, the leader that has proposed it may count by the new voters, and others by the old
  // ones.
  observed.are_voters_unknown = manager->log->latest_voters != hash_of_voters(*config);
  record_state(&observed);
}

void observe_saved(const srv_state &saved) {
  observe([&] {
    observed.vote = std::max(saved.get_voted_for(), 0);
    if (saved.get_term() != observed.term) observed.role = observed.vote == own_id() ? "candidate" : "follower";
    observed.term = saved.get_term();
  });
}

void observe_installed(const snapshot &received) {
  installed = received.get_last_log_idx();
  manager->log->describe(received.get_last_log_idx(), received.get_last_log_term(),
                         [](const stored &rest) { record_installed(&rest); });
}

std::mutex config_lock;
std::condition_variable config_changed;

cb_func::ReturnCode on_event(cb_func::Type event, cb_func::Param *parameter) {
  if (event == cb_func::BecomeLeader) observe([] { observed.role = "leader"; });
  if (event == cb_func::BecomeFollower) observe([] { observed.role = "follower"; });
  if (event == cb_func::SentAppendEntriesResp) {
    auto *sent = static_cast<resp_msg *>(parameter->ctx);
    if (sent && sent->get_accepted())
      record_sent_acknowledgement(sent->get_dst(), {sent->get_term(), sent->get_next_idx() - 1});
    observe();
  }
  if (event == cb_func::NewConfig) {
    std::lock_guard guard(config_lock);
    config_changed.notify_all();
  }
  return cb_func::Ok;
}

// It has the applied index in place of the commit index, so that a state machine which hangs counts as left behind.
std::string status() {
  std::lock_guard guard(observed_lock);
  state now = observed;
  now.leader = std::max(raft->get_leader(), 0);
  now.commit_index = raft->get_committed_log_idx();
  now.last_index = raft->get_last_log_idx();
  manager->machine->describe(now);
  return status_of(&now);
}

struct Answer {
  int status;
  std::string text;
};

Answer execute(const std::string &command) {
  auto result = raft->append_entries({buffer_of(command)});
  ptr<buffer> value = result->get();
  if (result->get_result_code() == OK && value) return {DONE, bytes_of(*value)};
  bool is_refused = !result->get_accepted() && result->get_result_code() == NOT_LEADER;
  return {is_refused ? REFUSED : UNKNOWN, result->get_result_str()};
}

// The server with this number in its name, in the committed configuration.
ptr<srv_config> member(unsigned number) {
  ptr<cluster_config> config = raft->get_config();
  for (const auto &server : config->get_servers())
    if (number_of(server->get_id()) == number) return server;
  return nullptr;
}

Answer change_members(const std::string &change, unsigned number, int new_id) {
  auto is_done = [&] {
    ptr<srv_config> server = member(number);
    if (!server) return change == "remove";
    if (change == "add") return server->get_id() == new_id;
    if (change == "promote") return !server->is_learner() && !server->is_new_joiner();
    return change == "demote" && server->is_learner();
  };
  // A committed read shows that this node's configuration is the latest.
  if (execute("/read/members").status != DONE || !raft->is_leader()) return {REFUSED, "it does not lead"};
  if (is_done()) return {DONE, ""};
  if (number == number_of(own_id())) {
    raft->yield_leadership();
    return {REFUSED, "it must resign first"};
  }
  ptr<srv_config> server = member(number);
  if ((change == "add") == (server != nullptr)) return {REFUSED, server ? "it has another id" : "it is no member"};
  auto result = change == "add"      ? raft->add_srv(*server_of(new_id, option("joinAsLearner")))
                : change == "remove" ? raft->remove_srv(server->get_id())
                                     : raft->flip_learner_flag(server->get_id(), change == "demote");
  std::unique_lock guard(config_lock);
  if (config_changed.wait_for(guard, 1s, is_done)) return {DONE, ""};
  return {UNKNOWN, result->get_result_code() == OK ? "it is not committed yet" : result->get_result_str()};
}

Answer transfer(unsigned number) {
  ptr<srv_config> target = member(number);
  if (!target || target->is_learner() || target->is_new_joiner()) return {REFUSED, "that node has no vote"};
  if (target->get_id() != int(own_id())) raft->yield_leadership(false, target->get_id());
  return {DONE, ""};
}

Answer perform(const char *path) {
  if (is_command(path)) return execute(path);
  if (has_verb(path, "/transfer/")) return transfer(number_in(path));
  return change_members({path + 1, strchr(path + 1, '/')}, number_in(path), atoi(strrchr(path, '/') + 1));
}

// NuRaft's calls block, so each request gets a thread. Only libuv's thread may answer.
std::mutex answers_lock;
std::vector<std::pair<request *, Answer>> answers;
uv_async_t answers_ready;

void send_answers(uv_async_t *) {
  std::lock_guard guard(answers_lock);
  for (const auto &[asked, given] : answers) answer(asked, given.status, given.text.c_str());
  answers.clear();
}

void handle(request *asked, const char *path) {
  if (strcmp(path, "/status") == 0) return answer(asked, DONE, status().c_str());
  if (!raft->is_leader() && !(is_command(path) && option("forward"))) return answer(asked, REFUSED, "it does not lead");
  background.run([=] {
    Answer given = perform(path);
    std::lock_guard guard(answers_lock);
    answers.emplace_back(asked, given);
    uv_async_send(&answers_ready);
  });
}

raft_params parameters() {
  raft_params params;
  params.election_timeout_lower_bound_ = option("electionTimeoutMs");
  params.election_timeout_upper_bound_ = 2 * option("electionTimeoutMs");
  params.heart_beat_interval_ = option("electionTimeoutMs") / 2;
  params.leadership_expiry_ = option("leadershipExpires") ? 0 : -1;
  params.wait_for_sm_catchup_on_becoming_leader_ = option("leaderAppliesFirst");
  params.grace_period_of_lagging_state_machine_ = option("candidateAppliesFirst") ? option("electionTimeoutMs") : 0;
  params.max_append_size_ = params.log_sync_batch_size_ = option("maxEntriesPerMessage");
  params.max_log_gap_in_stream_ = option("streamedEntries");
  params.max_bytes_in_flight_in_stream_ = option("streamedBytes");
  params.parallel_log_appending_ = option("parallelAppends");
  params.use_bg_thread_for_urgent_commit_ = option("appendThread");
  params.use_full_consensus_among_healthy_members_ = option("fullConsensus");
  params.track_peers_sm_commit_idx_ = option("awaitFollowers");
  params.snapshot_distance_ = option("snapshotEntries");
  params.enable_randomized_snapshot_creation_ = option("randomSnapshots");
  // With uneven logs, some servers keep the library's default, which is more than a run appends.
  if (!option("unevenLogs") || number_of(own_id()) % 2 == 1) params.reserved_log_items_ = option("trailingEntries");
  params.use_bg_thread_for_snapshot_io_ = option("snapshotThread");
  params.log_sync_stop_gap_ = option("joinGap");
  params.use_new_joiner_type_ = option("newJoiners");
  params.auto_forwarding_ = option("forward");
  params.auto_forwarding_req_timeout_ = params.client_req_timeout_ + 1000;
  // A forwarded request that blocks holds one of the leader's few workers, which must commit it.
  bool is_blocking = option("blocking") && !option("forward");
  params.return_method_ = is_blocking ? raft_params::blocking : raft_params::async_handler;
  params.locking_method_type_ = option("singleMutex") ? raft_params::single_mutex : raft_params::dual_mutex;
  return params;
}

} // namespace

int main() {
  open_trace();
  uv_async_init(uv_default_loop(), &answers_ready, send_answers);
  serve(handle);

  manager = cs_new<Manager>();
  manager->on_state_saved = observe_saved;
  manager->machine->on_commit = [] { observe(); };
  manager->machine->on_installed = observe_installed;
  if (option("parallelAppends")) manager->log->on_synced = [] { raft->notify_log_append_completion(true); };
  ptr<srv_state> recovered = manager->read_state();
  if (recovered) observed.term = recovered->get_term(), observed.vote = std::max(recovered->get_voted_for(), 0);

  asio_service::options network;
  network.thread_pool_size_ = option("workers");
  network.streaming_mode_ = option("streamedEntries") > 0;
  ptr<logger> log = cs_new<Logger>();
  auto service = cs_new<asio_service>(network, log);
  ptr<rpc_listener> listener = service->create_rpc_listener(port_of(own_id()), log);
  if (!listener) die("listen for peers");

  // These are the steps of `raft_launcher`, but the server starts only once the callbacks can use `raft`.
  raft_server::init_options start;
  start.raft_callback_ = on_event;
  start.start_server_in_constructor_ = false;
  auto clients = cs_new<WatchedClients>(service);
  raft =
      cs_new<raft_server>(new context(manager, manager->machine, listener, log, clients, service, parameters()), start);
  // A new server must not elect itself while it waits to be added. NuRaft stores that wish until a leader has called.
  raft->start_server(founder_count() == 0 && !recovered);
  listener->listen(raft);
  return uv_run(uv_default_loop(), UV_RUN_DEFAULT);
}
