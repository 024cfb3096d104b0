// NuRaft's log store: the entries in memory, and each change in the journal.
#pragma once

#include "background.h"
#include "bytes.h"
#include "journal.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <mutex>

// Equal sets of voters have equal hashes.
inline uint64_t hash_of_voters(const cluster_config &config) {
  uint64_t sum = 0;
  for (const auto &server : config.get_servers()) {
    int id = server->get_id();
    if (!server->is_learner() && !server->is_new_joiner()) sum ^= hash_of(1, &id, sizeof id);
  }
  return sum;
}

class Log : public log_store {
public:
  // If it is set, a thread of its own syncs each batch, and then calls this.
  std::function<void()> on_synced;

  // Of the last configuration that this process has stored.
  std::atomic<uint64_t> latest_voters = 0;

  explicit Log(Journal &journal) : journal(journal) {
  }

  // Replaces the entries from this index on, in memory. A gap means that a snapshot was installed.
  void put(ulong index, const std::string &entry) {
    if (index > end()) drop(index - 1);
    if (index < end()) truncations++;
    entries.resize(index - start);
    entries.push_back(entry);
    durable = std::min(durable, index - 1);
  }

  // Drops the entries up to this index, in memory.
  void drop(ulong last) {
    if (last < start) return;
    entries.erase(entries.begin(), entries.begin() + std::min(last + 1 - start, ulong(entries.size())));
    start = last + 1;
    durable = std::max(durable, last);
  }

  // Passes the snapshot and the entries after it to `record`.
  void describe(ulong index, ulong term, const std::function<void(const stored &)> &record) const {
    std::lock_guard guard(lock);
    std::vector<entry> later;
    for (ulong each = index + 1; each < end(); each++) {
      later.push_back(each < start ? entry{} : entry_of(entries[each - start]));
      // Unlike Raft, NuRaft keeps the entries after a snapshot that conflicts with them, until the leader sends others.
      if (later.back().term < term) later.back().term = 0;
    }
    record({index, term, later.data(), later.size()});
  }

  ulong next_slot() const override {
    std::lock_guard guard(lock);
    return end();
  }

  ulong start_index() const override {
    std::lock_guard guard(lock);
    return start;
  }

  ulong last_durable_index() override {
    std::lock_guard guard(lock);
    return durable;
  }

  ptr<log_entry> last_entry() const override {
    std::lock_guard guard(lock);
    return at(end() - 1);
  }

  ptr<log_entry> entry_at(ulong index) override {
    std::lock_guard guard(lock);
    return index < end() ? at(index) : nullptr;
  }

  ulong term_at(ulong index) override {
    std::lock_guard guard(lock);
    return at(index)->get_term();
  }

  ptr<std::vector<ptr<log_entry>>> log_entries(ulong from, ulong to) override {
    std::lock_guard guard(lock);
    if (from < start || to > end()) return nullptr;
    auto found = cs_new<std::vector<ptr<log_entry>>>();
    for (ulong index = from; index < to; index++) found->push_back(at(index));
    return found;
  }

  ulong append(ptr<log_entry> &entry) override {
    std::lock_guard guard(lock);
    store(end(), bytes_of(*entry->serialize()));
    return end() - 1;
  }

  void write_at(ulong index, ptr<log_entry> &entry) override {
    std::lock_guard guard(lock);
    store(index, bytes_of(*entry->serialize()));
  }

  void end_of_append_batch(ulong, ulong) override {
    if (!on_synced) return void(flush());
    background.run([this] {
      flush();
      on_synced();
    });
  }

  bool flush() override {
    std::unique_lock guard(lock);
    ulong last = end() - 1, truncations_before = truncations;
    guard.unlock();
    journal.sync();
    guard.lock();
    if (truncations == truncations_before) durable = std::max(durable, last);
    return true;
  }

  ptr<buffer> pack(ulong from, int32 count) override {
    std::lock_guard guard(lock);
    size_t size = 0;
    for (ulong index = from; index < from + count; index++) size += sizeof(uint32_t) + entries.at(index - start).size();
    ptr<buffer> packed = buffer::alloc(size);
    buffer_serializer writer(packed);
    for (ulong index = from; index < from + count; index++) writer.put_str(entries[index - start]);
    return packed;
  }

  void apply_pack(ulong index, buffer &packed) override {
    for (buffer_serializer reader(packed); reader.pos() < packed.size(); index++) {
      std::lock_guard guard(lock);
      std::string entry = reader.get_str();
      // A pack holds committed entries, and may arrive twice. So it must not truncate what matches.
      if (index >= end() || (index >= start && entries[index - start] != entry)) store(index, entry);
    }
    flush();
  }

  bool compact(ulong last) override {
    std::lock_guard guard(lock);
    journal.write(Journal::COMPACTION, last);
    drop(last);
    return true;
  }

private:
  Journal &journal;
  mutable std::mutex lock;
  std::deque<std::string> entries;
  ulong start = 1, durable = 0, truncations = 0;

  ulong end() const {
    return start + entries.size();
  }

  // The interface asks for an entry with the term 0 in place of a missing one.
  ptr<log_entry> at(ulong index) const {
    if (index < start || index >= end()) return cs_new<log_entry>(0, buffer::alloc(sizeof(ulong)));
    return decode<log_entry>(entries[index - start]);
  }

  static struct entry entry_of(const std::string &bytes) {
    return {decode<log_entry>(bytes)->get_term(), 0, bytes.data(), bytes.size()};
  }

  void store(ulong index, const std::string &entry) {
    if (index < start) throw std::out_of_range("NuRaft overwrites an entry that it has compacted");
    record_truncation(index);
    journal.write(Journal::ENTRY, index, entry);
    put(index, entry);
    record_entry(index, entry_of(entry));
    ptr<log_entry> added = at(index);
    if (added->get_val_type() == conf) latest_voters = hash_of_voters(*cluster_config::deserialize(added->get_buf()));
  }
};
