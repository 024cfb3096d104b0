// Writable shared mappings. A store to memory makes no system call, so a mapped file is compared with a copy of what
// the simulator knows: at each sync, and when the process is killed.
#include "disk.h"

#include <sys/mman.h>

// No file of the simulator is larger.
#define MOST_FILE_BYTES (256L << 20)

// A file of which a shared mapping is or may become writable.
typedef struct Mapped {
  struct Mapped *next;
  ino_t number;
  int file;
  // NULL until a mapping is writable.
  char *known;
  off_t known_bytes;
} Mapped;

static Mapped *all;
static bool is_any_writable;

bool has_mappings(void) {
  return is_any_writable;
}

static Mapped *mapped_with(ino_t number) {
  Mapped *mapped = all;
  while (mapped && mapped->number != number) mapped = mapped->next;
  return mapped;
}

static void remember(Mapped *mapped, off_t offset, const char *bytes, size_t length) {
  memcpy(mapped->known + offset, bytes, length);
  if (offset + (off_t)length > mapped->known_bytes) mapped->known_bytes = offset + (off_t)length;
}

// Compares the file's pages, skipping holes.
static void compare(Mapped *mapped, bool reports) {
  static char chunk[16 * PAGE_BYTES];
  for (off_t at = lseek(mapped->file, 0, SEEK_DATA); at >= 0; at = lseek(mapped->file, at, SEEK_DATA)) {
    ssize_t length = MUST(pread(mapped->file, chunk, sizeof chunk, at));
    for (ssize_t from = 0; from < length; from += PAGE_BYTES, at += PAGE_BYTES) {
      int32_t count = (int32_t)least(PAGE_BYTES, length - from);
      if (memcmp(mapped->known + at, chunk + from, count) == 0) continue;
      remember(mapped, at, chunk + from, count);
      if (reports)
        tell((Message){.kind = FILE_STORED, .length = count, .a = (int64_t)mapped->number, .b = at}, chunk + from);
    }
  }
}

static void watch_stores(Mapped *mapped) {
  if (mapped->known) return;
  mapped->known =
      mmap(NULL, MOST_FILE_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (mapped->known == MAP_FAILED) fail("copying a mapped file");
  compare(mapped, false);
  is_any_writable = true;
}

void report_stores(const Inode *inode) {
  Mapped *mapped = mapped_with(inode->number);
  if (mapped && mapped->known) compare(mapped, true);
}

void report_all_stores(void) {
  for (Mapped *mapped = all; mapped; mapped = mapped->next) {
    if (mapped->known) compare(mapped, true);
  }
}

void note_written(const Inode *inode, off_t offset, const char *bytes, size_t length) {
  Mapped *mapped = mapped_with(inode->number);
  if (mapped && mapped->known) remember(mapped, offset, bytes, length);
}

void note_cut(const Inode *inode, off_t size) {
  Mapped *mapped = mapped_with(inode->number);
  if (!mapped || size >= mapped->known_bytes) return;
  memset(mapped->known + size, 0, mapped->known_bytes - size);
  mapped->known_bytes = size;
}

// The filter lets anonymous mappings pass.
long on_mmap(Thread *thread, const uint64_t *args) {
  Descriptor file = borrow(thread, args[4]);
  if (file.kind != ON_DISK || !S_ISREG(file.status.st_mode)) return PASS;
  if (disk.is_unreadable) return -EIO;
  if (!(args[3] & MAP_SHARED) || (file.flags & O_ACCMODE) != O_RDWR) return PASS;
  Mapped *mapped = mapped_with(file.status.st_ino);
  if (!mapped) {
    mapped = allocate(sizeof *mapped);
    *mapped = (Mapped){.next = all, .number = file.status.st_ino, .file = reopen(file.copy, O_RDONLY)};
    all = mapped;
  }
  if (args[2] & PROT_WRITE) watch_stores(mapped);
  // Returning a result instead of PASS lets the scheduler end the turn before the first store.
  return make_call(thread);
}

// The next shared mapping of a file of the disk that overlaps the range.
static bool next_mapping(FILE *maps, const uint64_t range[2], Region *region) {
  while (next_region(maps, region) && region->from < range[0] + range[1]) {
    if (region->to > range[0] && region->is_shared && region->device == disk.device) return true;
  }
  return false;
}

// The filter lets it pass unless it allows writing.
long on_mprotect(Thread *thread, const uint64_t *args) {
  const Mapped *unwatched = all;
  while (unwatched && unwatched->known) unwatched = unwatched->next;
  if (!unwatched) return PASS;
  FILE *maps = open_about(thread->id, "maps");
  for (Region region; next_mapping(maps, args, &region);) {
    Mapped *mapped = mapped_with(region.inode);
    if (mapped) watch_stores(mapped);
  }
  fclose(maps);
  return make_call(thread);
}

// Syncs more than Linux must: the whole file, or all files if the range has several.
long on_msync(Thread *thread, const uint64_t *args) {
  long result = make_call(thread);
  if (result != 0 || !(args[2] & MS_SYNC)) return result;
  const Inode *found = NULL;
  bool has_several = false;
  FILE *maps = open_about(thread->id, "maps");
  for (Region region; next_mapping(maps, args, &region);) {
    const Inode *inode = inode_of(&(struct stat){.st_dev = region.device, .st_ino = region.inode});
    has_several |= found && inode && inode != found;
    if (inode) found = inode;
  }
  fclose(maps);
  return found ? await_sync(thread, has_several ? NULL : found, 0) : 0;
}
