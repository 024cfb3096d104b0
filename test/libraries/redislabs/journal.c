// The log in memory, and one file with all its changes, the votes and the snapshots. The file is never compacted.
#include "parts.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum kind { ENTRY, TRUNCATION, METADATA, SNAPSHOT };

struct record {
  // Also covers all earlier records, so that the remains of a failed write never pass for a later record.
  uint64_t checksum;
  uint32_t kind, size;
  char data[];
};

static int file;
// The whole file. After a failed sync, the kernel may have dropped the bytes after `synced`, so they are written again.
static char *bytes;
static size_t size, synced;
static uint64_t checksum;

static raft_entry_t **entries;
static raft_index_t first = 1, count;

static uint64_t checksum_with(const struct record *record) {
  return hash_of(checksum + 1, &record->kind, record->data + record->size - (char *)&record->kind);
}

static size_t size_of(size_t data_size) {
  return sizeof(struct record) + (data_size + 7) / 8 * 8;
}

static void add(enum kind kind, const void *data, size_t data_size) {
  bytes = realloc(bytes, size + size_of(data_size));
  struct record *record = memset(bytes + size, 0, size_of(data_size));
  *record = (struct record){.kind = kind, .size = data_size};
  memcpy(record->data, data, data_size);
  checksum = record->checksum = checksum_with(record);
  size += size_of(data_size);
}

bool journal_is_synced(void) {
  return synced == size;
}

int journal_sync(void) {
  if (journal_is_synced()) return 0;
  if (pwrite(file, bytes + synced, size - synced, synced) != (ssize_t)(size - synced) || fdatasync(file) != 0)
    return -1;
  synced = size;
  record_sync(begin_sync());
  return 0;
}

static int put(enum kind kind, const void *data, size_t data_size) {
  uint64_t before = checksum;
  add(kind, data, data_size);
  if (journal_sync() == 0) return 0;
  size -= size_of(data_size);
  checksum = before;
  return -1;
}

int journal_put_metadata(const struct metadata *metadata) {
  return put(METADATA, metadata, sizeof *metadata);
}

int journal_put_snapshot(const struct snapshot *snapshot) {
  return put(SNAPSHOT, snapshot, snapshot->size);
}

// The log

static struct entry entry_of(const raft_entry_t *entry) {
  return (struct entry){.term = entry->term, .type = entry->type, .data = entry->data, .size = entry->data_len};
}

static void keep(raft_entry_t *entry) {
  entries = realloc(entries, (count + 1) * sizeof *entries);
  entries[count++] = entry;
}

static void drop(raft_entry_t *entry) {
  abandon(entry);
  raft_entry_release(entry);
}

static void drop_from(raft_index_t index) {
  while (count > 0 && first + count > index) drop(entries[--count]);
}

// The record of a snapshot implies this.
static int drop_before(void *log, raft_index_t index) {
  raft_index_t dropped = index - first < count ? index - first : count;
  for (raft_index_t place = 0; place < dropped; place++) drop(entries[place]);
  count -= dropped;
  if (count > 0) memmove(entries, entries + dropped, count * sizeof *entries);
  first = index;
  return 0;
}

static void reset(void *log, raft_index_t index, raft_term_t term) {
  drop_from(first);
  add(TRUNCATION, &first, sizeof first);
  first = index;
  // The node has stored the snapshot before.
  record_installed(&(struct stored){.snapshot_index = index - 1, .snapshot_term = term});
}

static int append(void *log, raft_entry_t *entry) {
  add(ENTRY, entry, sizeof *entry + entry->data_len);
  raft_entry_hold(entry);
  keep(entry);
  record_entry(first + count - 1, entry_of(entry));
  return 0;
}

static int pop(void *log, raft_index_t index) {
  record_truncation(index);
  add(TRUNCATION, &index, sizeof index);
  drop_from(index);
  return 0;
}

static raft_entry_t *get(void *log, raft_index_t index) {
  if (index < first || index >= first + count) return NULL;
  raft_entry_hold(entries[index - first]);
  return entries[index - first];
}

static raft_index_t get_batch(void *log, raft_index_t index, raft_index_t most, raft_entry_t **batch) {
  raft_index_t found = 0;
  while (found < most && (batch[found] = get(log, index + found)) != NULL) found++;
  return found;
}

static void *init(void *server, void *argument) {
  return &entries;
}

static raft_index_t first_index(void *log) {
  return first;
}

static raft_index_t last_index(void *log) {
  return first + count - 1;
}

static raft_index_t entry_count(void *log) {
  return count;
}

static int sync_log(void *log) {
  return journal_sync();
}

const raft_log_impl_t journal_log = {
    .init = init,
    .reset = reset,
    .append = append,
    .poll = drop_before,
    .pop = pop,
    .get = get,
    .get_batch = get_batch,
    .first_idx = first_index,
    .current_idx = last_index,
    .count = entry_count,
    .sync = sync_log,
};

// The start

raft_entry_t *copy_entry(const raft_entry_t *entry) {
  raft_entry_t *copy = raft_entry_new(entry->data_len);
  copy->term = entry->term;
  copy->id = entry->id;
  copy->type = entry->type;
  memcpy(copy->data, entry->data, entry->data_len);
  return copy;
}

static size_t read_file(void) {
  int old = open("journal", O_RDONLY | O_CREAT, 0644);
  off_t length = lseek(old, 0, SEEK_END);
  if (length < 0 || pread(old, bytes = malloc(length + 1), length, 0) != length) die("read the journal");
  close(old);
  return length;
}

// What a process reads need not be durable, and a sync does not make it so if an earlier one has failed.
static void write_file_anew(void) {
  int folder = open(".", O_RDONLY);
  file = open("journal.new", O_WRONLY | O_CREAT | O_TRUNC, 0644);
  if (journal_sync() != 0 || rename("journal.new", "journal") != 0 || fsync(folder) != 0) die("write the journal");
  close(folder);
}

static void record_recovered(const struct metadata *metadata, const struct snapshot *snapshot) {
  struct entry *all = calloc(count + 1, sizeof *all);
  for (raft_index_t place = 0; place < count; place++) all[place] = entry_of(entries[place]);
  record_start(&(struct recovered){
      .term = metadata->term,
      .vote = metadata->vote == RAFT_NODE_ID_NONE ? 0 : metadata->vote,
      .log = {first - 1, snapshot == NULL ? 0 : snapshot->term, all, count},
  });
  free(all);
}

struct snapshot *journal_open(struct metadata *metadata) {
  struct snapshot *snapshot = NULL;
  for (size_t length = read_file(); size + sizeof(struct record) <= length;) {
    struct record *record = (struct record *)(bytes + size);
    if (size + size_of(record->size) > length || record->checksum != checksum_with(record)) break;
    checksum = record->checksum;
    size += size_of(record->size);
    if (record->kind == ENTRY) keep(copy_entry((raft_entry_t *)record->data));
    if (record->kind == TRUNCATION) drop_from(*(raft_index_t *)record->data);
    if (record->kind == METADATA) *metadata = *(struct metadata *)record->data;
    if (record->kind == SNAPSHOT) {
      snapshot = memcpy(realloc(snapshot, record->size), record->data, record->size);
      drop_before(NULL, snapshot->index + 1);
    }
  }
  write_file_anew();
  record_recovered(metadata, snapshot);
  return snapshot;
}
