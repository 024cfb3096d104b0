// Everything besides the general registers in which a loop could leave a trace.
#include "loops.h"

// A region this large is a sanitizer's shadow. It only mirrors other memory, and listing its pages takes many seconds.
#define SHADOW_BYTES (1UL << 40)

static void add_page(Snapshot *snapshot, const Thread *thread, Address page) {
  char block[BLOCK_BYTES];
  for (Address at = page; at < page + PAGE_BYTES && peek(thread, at, block, sizeof block); at += sizeof block) {
    snapshot->blocks = grow(snapshot->blocks, &snapshot->capacity, snapshot->count + 1, sizeof *snapshot->blocks);
    snapshot->blocks[snapshot->count].at = at;
    snapshot->blocks[snapshot->count++].hash = hash_bytes(0, block, sizeof block);
  }
}

static void add_region(Snapshot *snapshot, const Thread *thread, int pagemap, const Region *region) {
  uint64_t entries[512];
  for (Address from = region->from; from < region->to; from += COUNT(entries) * PAGE_BYTES) {
    size_t count = least(COUNT(entries), (region->to - from) / PAGE_BYTES);
    MUST(pread(pagemap, entries, count * sizeof *entries, from / PAGE_BYTES * sizeof *entries));
    for (size_t at = 0; at < count; at++) {
      if (entries[at] & PAGE_IS_PRESENT_OR_SWAPPED) add_page(snapshot, thread, from + at * PAGE_BYTES);
    }
  }
}

void take_snapshot(const Thread *thread, Snapshot *snapshot) {
  snapshot->count = 0;
  snapshot->vectors = hash_other_registers(thread->id);
  FILE *maps = open_about(thread->id, "maps");
  FILE *pagemap = open_about(thread->id, "pagemap");
  for (Region region; next_region(maps, &region);) {
    if (!region.is_writable || region.to - region.from >= SHADOW_BYTES) continue;
    add_region(snapshot, thread, fileno(pagemap), &region);
  }
  fclose(pagemap);
  fclose(maps);
}

// The kernel may bring in pages, or give them up, by itself. A loop that stores into a new page changes it again in its
// next round, or changes a pointer.
long changed_blocks(const Thread *thread, const Snapshot *before, Address *blocks, long most) {
  static Snapshot after;
  take_snapshot(thread, &after);
  long count = 0;
  for (size_t at = 0, old = 0; at < after.count; at++) {
    while (old < before->count && before->blocks[old].at < after.blocks[at].at) old++;
    if (old == before->count || before->blocks[old].at != after.blocks[at].at) continue;
    if (before->blocks[old].hash == after.blocks[at].hash) continue;
    if (count == most) return -1;
    blocks[count++] = after.blocks[at].at;
  }
  return after.vectors == before->vectors ? count : -1;
}
