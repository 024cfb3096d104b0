// Reads memory, and brings no page in: that would fill the holes of a mapped file, or let a stack grow.
#include "inspection.h"

// Where the bytes of one region come from.
typedef struct {
  int memory, pagemap;
  // -1 if the region has no file, or if that has no name any more.
  int file;
  const Region *region;
} Sources;

static int open_file_of(const Region *region) {
  struct stat status;
  if (region->path[0] != '/' || stat(region->path, &status) < 0 || !S_ISREG(status.st_mode)) return -1;
  return open(region->path, O_RDONLY | O_CLOEXEC);
}

static off_t offset_in_file(const Region *region, Address at) {
  return (off_t)(region->offset + at - region->from);
}

// Where the code has a trap, the file has what the program would see.
static void hide_traps(const Sources *sources, Address page, char *code, char *original) {
  ssize_t length = pread(sources->file, original, PAGE_BYTES, offset_in_file(sources->region, page));
  for (ssize_t at = 0; at + (ssize_t)sizeof(Trap) <= length; at += sizeof(Trap)) {
    Trap found = 0;
    memcpy(&found, code + at, sizeof found);
    if (may_be_planted(found)) memcpy(code + at, original + at, sizeof found);
  }
}

// `to` has room for two pages.
static bool read_page(const Sources *sources, Address page, char *to) {
  const Region *region = sources->region;
  uint64_t entry = 0;
  memset(to, 0, PAGE_BYTES);
  if (pread(sources->pagemap, &entry, sizeof entry, (off_t)(page / PAGE_BYTES * sizeof entry)) <= 0) return false;
  if (!(entry & PAGE_IS_PRESENT_OR_SWAPPED)) {
    if (sources->file >= 0) return pread(sources->file, to, PAGE_BYTES, offset_in_file(region, page)) > 0;
    if (region->inode == 0 && !region->is_shared) return true;
  }
  if (pread(sources->memory, to, PAGE_BYTES, (off_t)page) <= 0) return false;
  if (region->is_executable && sources->file >= 0) hide_traps(sources, page, to, to + PAGE_BYTES);
  return true;
}

size_t memory_as_seen(const Thread *thread, Address from, char *to, size_t length) {
  FILE *maps = open_about(thread->id, "maps");
  FILE *memory = open_about(thread->id, "mem");
  FILE *pagemap = open_about(thread->id, "pagemap");
  char *page = allocate(2 * PAGE_BYTES);
  Address at = from;
  for (Region region; at < from + length && next_region(maps, &region) && region.from <= at;) {
    if (region.to <= at) continue;
    Sources sources = {fileno(memory), fileno(pagemap), open_file_of(&region), &region};
    while (at < region.to && at < from + length && read_page(&sources, at - at % PAGE_BYTES, page)) {
      size_t count = least(PAGE_BYTES - at % PAGE_BYTES, from + length - at);
      memcpy(to + (at - from), page + at % PAGE_BYTES, count);
      at += count;
    }
    if (sources.file >= 0) close(sources.file);
  }
  free(page);
  fclose(pagemap);
  fclose(memory);
  fclose(maps);
  return at - from;
}
