// The calls that map files.
#include "files.h"

#include <sys/mman.h>

#include "../entries/entries.h"

// The filter lets anonymous mappings pass.
HANDLER(mmap, Address wanted, size_t length, int rights, int flags, int number) {
  Descriptor file = borrow(thread, number);
  if (file.kind != STORED || !S_ISREG(file.status.st_mode)) return PASS;
  Inode *inode = inode_of(&file.status);
  if (read_fault(inode)) return -EIO;
  bool may_store = inode && flags & MAP_SHARED && (file.flags & O_ACCMODE) == O_RDWR;
  if (!may_store && !(rights & PROT_EXEC)) return PASS;
  if (may_store) add_shared_mapping(file.copy, inode);
  if (may_store && rights & PROT_WRITE) watch_stores(inode);
  // Returning a result instead of PASS lets the scheduler end the turn before the first store.
  long at = make_call(thread);
  if (at < 0 || !(rights & PROT_EXEC)) return at;
  trap_revealing_instructions(thread, at, at + length);
  plant_sites(thread, at, at + length);
  return at;
}

// Finds the next shared mapping of one of the simulator's files that overlaps the range.
static Inode *next_mapping(FILE *maps, Address from, Address to, Region *region) {
  while (next_region(maps, region) && region->from < to) {
    Inode *inode = inode_of(&(struct stat){.st_dev = region->device, .st_ino = region->inode});
    if (region->to > from && region->is_shared && is_mapped(inode)) return inode;
  }
  return NULL;
}

// The filter lets it pass unless it allows writing.
HANDLER(mprotect, Address from, size_t length) {
  Region region;
  if (!has_unwatched_mappings()) return PASS;
  FILE *maps = open_about(thread->id, "maps");
  for (Inode *inode = NULL; (inode = next_mapping(maps, from, from + length, &region));) watch_stores(inode);
  fclose(maps);
  return make_call(thread);
}

// The filter lets it pass unless it punches a hole.
HANDLER(madvise, Address from, size_t length) {
  Region region;
  FILE *maps = open_about(thread->id, "maps");
  bool is_in_file = next_mapping(maps, from, from + length, &region);
  fclose(maps);
  return is_in_file ? refuse(EOPNOTSUPP, "MADV_REMOVE in a file") : PASS;
}

HANDLER(msync, Address from, size_t length, int flags) {
  Region region;
  long result = make_call(thread);
  if (result != 0 || !(flags & MS_SYNC) || length == 0) return result;
  length = (length + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
  FILE *maps = open_about(thread->id, "maps");
  for (Inode *inode = NULL; (inode = next_mapping(maps, from, from + length, &region));) {
    int64_t first = greatest((int64_t)from, (int64_t)region.from);
    off_t covered = least((int64_t)(from + length), (int64_t)region.to) - first;
    start_sync(thread, inode, (Scope){true, (off_t)(region.offset + first - region.from), covered});
  }
  fclose(maps);
  return await_syncs(thread, 0);
}
