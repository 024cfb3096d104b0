// NuRaft's state machine. The store is in memory, and starts from the latest snapshot.
#pragma once

#include "../node/node.h"
#include "background.h"
#include "bytes.h"
#include "journal.h"

#include <map>
#include <mutex>

class Machine : public state_machine {
public:
  // Called before a command is applied.
  std::function<void()> on_commit;
  // Called once a leader's snapshot is durable.
  std::function<void(const snapshot &)> on_installed;

  // The index of the latest snapshot that came from a leader.
  std::atomic<ulong> installed = 0;

  explicit Machine(Journal &journal) : journal(journal) {
  }

  // Keeps a snapshot in memory. `record` is NuRaft's description of it, followed by the store's dump.
  void keep_snapshot(ulong index, const std::string &record) {
    std::lock_guard guard(snapshots_lock);
    ptr<buffer> source = buffer_of(record);
    buffer_serializer reader(source);
    ptr<snapshot> description = snapshot::deserialize(reader);
    snapshots[index] = {description, record.substr(reader.pos())};
    if (parts.count(index)) installed = std::max(installed.load(), index);
    if (long(snapshots.size()) > option("keptSnapshots")) snapshots.erase(snapshots.begin());
  }

  // Keeps a received part in memory. `record` begins with a byte for the part's number.
  void keep_part(ulong index, const std::string &record) {
    std::lock_guard guard(snapshots_lock);
    parts[index][record[0]] = record.substr(1);
  }

  void restore() {
    if (!snapshots.empty()) load(snapshots.rbegin()->first, snapshots.rbegin()->second.dump);
  }

  // Adds the applied index and the digest, unless that would have to wait for a slow call.
  void describe(state &now) {
    std::unique_lock guard(store_lock, std::try_to_lock);
    if (guard) now.applied = applied, now.digest = store_digest();
  }

  ptr<buffer> commit(ulong index, buffer &command) override {
    on_commit();
    std::lock_guard guard(store_lock);
    ptr<buffer> result = buffer_of(store_apply(index, bytes_of(command).c_str()));
    applied = index;
    return result;
  }

  void commit_config(ulong index, ptr<cluster_config> &) override {
    applied = index;
  }

  ulong last_commit_index() override {
    return applied;
  }

  ptr<snapshot> last_snapshot() override {
    std::lock_guard guard(snapshots_lock);
    return snapshots.empty() ? nullptr : snapshots.rbegin()->second.description;
  }

  void create_snapshot(snapshot &wanted, async_result<bool>::handler_type &when_done) override {
    auto finish = [this, index = wanted.get_last_log_idx(), record = bytes_of(*wanted.serialize()) + dump(),
                   when_done] {
      save_snapshot(index, record);
      bool succeeded = true;
      ptr<std::exception> error;
      when_done(succeeded, error);
    };
    if (option("backgroundSnapshots")) background.run(finish);
    else finish();
  }

  int read_logical_snp_obj(snapshot &wanted, void *&, ulong part, ptr<buffer> &out, bool &is_last) override {
    store_delay();
    if (part == 0 && option("snapshotThread") && is_cold.exchange(false)) usleep(1000 * option("coldSnapshotMs"));
    std::lock_guard guard(snapshots_lock);
    auto found = snapshots.find(wanted.get_last_log_idx());
    if (found == snapshots.end() || part >= part_count) return -1;
    const std::string &dump = found->second.dump;
    size_t from = dump.size() * part / part_count, to = dump.size() * (part + 1) / part_count;
    out = buffer_of(char(part) + dump.substr(from, to - from));
    is_last = part + 1 == part_count;
    if (is_last) is_cold = true;
    return 0;
  }

  // Each part is synced, because the leader goes on with the next one even after this node has restarted.
  void save_logical_snp_obj(snapshot &received, ulong &next, buffer &part, bool, bool) override {
    journal.write(Journal::SNAPSHOT_PART, received.get_last_log_idx(), bytes_of(part));
    journal.sync();
    keep_part(received.get_last_log_idx(), bytes_of(part));
    std::lock_guard guard(snapshots_lock);
    const auto &known = parts[received.get_last_log_idx()];
    for (next = 0; next + 1 < part_count && known.count(next);) next++;
  }

  bool apply_snapshot(snapshot &received) override {
    ulong index = received.get_last_log_idx();
    std::string dump;
    {
      std::lock_guard guard(snapshots_lock);
      if (parts[index].size() != part_count) return false;
      for (const auto &[number, part] : parts[index]) dump += part;
    }
    save_snapshot(index, bytes_of(*received.serialize()) + dump);
    on_installed(received);
    load(index, dump);
    return true;
  }

private:
  struct Snapshot {
    ptr<snapshot> description;
    std::string dump;
  };
  Journal &journal;
  const ulong part_count = option("snapshotParts");
  std::mutex store_lock, snapshots_lock;
  std::atomic<ulong> applied = 0;
  // A slow opening may outlast its snapshot. So the next ones are quick until one was read, or none might ever be sent.
  std::atomic<bool> is_cold = true;
  // Both by the snapshot's index. All nodes have the same bytes for it, so parts from different leaders fit together.
  std::map<ulong, Snapshot> snapshots;
  std::map<ulong, std::map<char, std::string>> parts;

  void save_snapshot(ulong index, const std::string &record) {
    journal.write(Journal::SNAPSHOT, index, record);
    journal.sync();
    keep_snapshot(index, record);
  }

  std::string dump() {
    std::lock_guard guard(store_lock);
    return std::unique_ptr<char, decltype(&free)>(store_dump(), free).get();
  }

  void load(ulong index, const std::string &dump) {
    std::lock_guard guard(store_lock);
    store_load(dump.data(), dump.size());
    applied = index;
  }
};
