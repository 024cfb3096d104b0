#include "entries.h"

#include <sys/ptrace.h>

// As in ../../breakpoints.ts.
typedef enum { UNWANTED, WANTED_ONCE, WATCHED } Interest;

typedef struct {
  uint32_t offset;
  Interest interest;
  // Whether a trap was ever planted, and what it has replaced.
  bool was_planted;
  Trap original;
} Site;

// A file with code. Its sites are in the order of their offsets.
typedef struct CodeFile {
  struct CodeFile *next;
  dev_t device;
  ino_t inode;
  int64_t number;
  Site *sites;
  size_t count;
} CodeFile;

// Where a process has mapped a file with sites. An address is `bias` plus an offset in the file.
typedef struct {
  pid_t process;
  Address from, to, bias;
  const CodeFile *file;
} Placement;

bool has_sites;

static CodeFile *files;
static Placement *placements;
static size_t placement_count, placement_capacity;

// NULL for a new file, unless the simulator may be asked.
static const CodeFile *file_of(const Region *region, bool may_ask) {
  for (const CodeFile *file = files; file; file = file->next) {
    if (file->device == region->device && file->inode == region->inode) return file;
  }
  if (!may_ask) return NULL;
  struct stat status = {0};
  stat(region->path, &status);
  Answer told = ASK(Code, .path = region->path, .size = status.st_size, .modified_seconds = status.st_mtime);
  size_t count = told.control.length;
  CodeFile *file = allocate(sizeof *file);
  *file = (CodeFile){files, region->device, region->inode, told.result, allocate((count + 1) * sizeof(Site)), count};
  for (size_t at = 0; at < count; at++) {
    memcpy(&file->sites[at].offset, told.bytes.at + at * sizeof(uint32_t), sizeof(uint32_t));
    file->sites[at].interest = told.control.at[at];
  }
  return files = file;
}

// Renews the placements of the thread's process, and drops those of processes that have ended.
static void survey(const Thread *thread, bool may_ask) {
  pid_t process = thread->process->id;
  size_t kept = 0;
  for (size_t at = 0; at < placement_count; at++) {
    if (placements[at].process != process && thread_with(placements[at].process)) placements[kept++] = placements[at];
  }
  placement_count = kept;
  FILE *maps = open_about(thread->id, "maps");
  for (Region region; next_region(maps, &region);) {
    if (!region.is_executable || region.is_shared || region.path[0] != '/') continue;
    const CodeFile *file = file_of(&region, may_ask);
    if (!file || file->count == 0) continue;
    placements = grow(placements, &placement_capacity, placement_count + 1, sizeof *placements);
    placements[placement_count++] = (Placement){process, region.from, region.to, region.from - region.offset, file};
  }
  fclose(maps);
}

// 0 unless the site lies in this placement.
static Address address_of(const Placement *placement, const Site *site) {
  Address at = placement->bias + site->offset;
  return placement->from <= at && at < placement->to && at % sizeof(Trap) == 0 ? at : 0;
}

// Sets or removes the site's trap in a copy of the code. False if there was nothing to change.
static bool change_code(Trap *code, Site *site, bool is_set) {
  if ((*code == TRAP) == is_set) return false;
  if (is_set) site->original = *code;
  site->was_planted |= is_set;
  *code = is_set ? TRAP : site->original;
  return true;
}

static void set_trap(pid_t thread, const Placement *placement, Site *site, bool is_set) {
  Address at = address_of(placement, site);
  if (!at) return;
  Address word_at = at - at % sizeof(long);
  lift_breakpoints();
  errno = 0;
  union {
    long word;
    Trap parts[sizeof(long) / sizeof(Trap)];
  } text = {ptrace(PTRACE_PEEKTEXT, thread, word_at, 0)};
  if (errno == 0 && change_code(&text.parts[(at - word_at) / sizeof(Trap)], site, is_set))
    MUST(ptrace(PTRACE_POKETEXT, thread, word_at, text.word));
}

// Plants the wanted sites of one block of code, with one read and one write. False if the kernel refuses either.
static bool plant_block(int memory, const Placement *placement, Site *first, const Site *end) {
  Trap block[BLOCK_BYTES / sizeof(Trap)];
  Address from = placement->bias + first->offset / BLOCK_BYTES * BLOCK_BYTES;
  if (pread(memory, block, sizeof block, (off_t)from) != sizeof block) return false;
  for (Site *site = first; site < end; site++) {
    Address at = address_of(placement, site);
    if (at && site->interest != UNWANTED) change_code(&block[(at - from) / sizeof(Trap)], site, true);
  }
  return pwrite(memory, block, sizeof block, (off_t)from) == sizeof block;
}

// A large server has tens of thousands of sites, and each of its starts plants them.
static void plant_wanted(const Thread *thread, const Placement *placement) {
  int memory = open_memory(thread);
  const Site *last = placement->file->sites + placement->file->count;
  for (Site *site = placement->file->sites; site < last; site++) {
    if (site->interest == UNWANTED || !address_of(placement, site)) continue;
    Site *end = site + 1;
    while (end < last && end->offset / BLOCK_BYTES == site->offset / BLOCK_BYTES) end++;
    if (plant_block(memory, placement, site, end)) site = end - 1;
    else set_trap(thread->id, placement, site, true);
  }
  if (memory >= 0) close(memory);
}

void plant_sites(const Thread *thread, Address from, Address to) {
  if (!has_sites || thread->state == GONE || thread->process->origin) return;
  survey(thread, true);
  lift_breakpoints();
  for (const Placement *each = placements; each < placements + placement_count; each++) {
    if (each->process == thread->process->id && from < each->to && each->from < to) plant_wanted(thread, each);
  }
}

void plant_new_image(const Thread *thread) {
  if (thread->process->has_new_image) plant_sites(thread, 0, UINT64_MAX);
  thread->process->has_new_image = false;
}

void watch_sites(const WatchOrder *order) {
  // A process may have forked, or dropped a library.
  for (size_t at = 0; at < thread_count; at++) {
    const Thread *thread = threads[at];
    if (thread->id == thread->process->id && thread->state != GONE && !thread->process->origin) survey(thread, false);
  }
  const CodeFile *file = files;
  while (file->number != order->file) file = file->next;
  for (size_t at = 0; at < order->sites.length; at += sizeof(uint32_t)) {
    uint32_t number = 0;
    memcpy(&number, order->sites.at + at, sizeof number);
    file->sites[number].interest = WATCHED;
    for (const Placement *each = placements; each < placements + placement_count; each++) {
      if (each->file == file) set_trap(each->process, each, &file->sites[number], true);
    }
  }
}

static int compare_offsets(const void *one, const void *other) {
  uint32_t left = ((const Site *)one)->offset;
  uint32_t right = ((const Site *)other)->offset;
  return (left > right) - (left < right);
}

static const Placement *placement_at(const Thread *thread, Address at) {
  for (const Placement *each = placements; each < placements + placement_count; each++) {
    if (each->process == thread->process->id && each->from <= at && at < each->to) return each;
  }
  return NULL;
}

static Site *site_in(const Placement *placement, Address at) {
  Site wanted = {.offset = (uint32_t)(at - placement->bias)};
  return bsearch(&wanted, placement->file->sites, placement->file->count, sizeof wanted, compare_offsets);
}

// NULL for a trap of the program's own. A forked child is surveyed at its first trap.
static Site *site_at(const Thread *thread, Address at, const Placement **placement) {
  if (!placement_at(thread, at)) survey(thread, false);
  *placement = placement_at(thread, at);
  Site *site = *placement ? site_in(*placement, at) : NULL;
  return site && site->was_planted ? site : NULL;
}

bool has_site_within(const Thread *thread, Address first, Address last) {
  if (has_sites && !thread->process->origin && !placement_at(thread, first)) survey(thread, false);
  const Placement *placement = placement_at(thread, first);
  for (Address at = first; placement && at <= last; at++) {
    if (site_in(placement, at)) return true;
  }
  return false;
}

// Also in the other processes, or each child of a server would trap there again.
static void lift(const Thread *thread, const CodeFile *file, Site *site) {
  for (const Placement *each = placements; each < placements + placement_count; each++) {
    if (each->file == file)
      set_trap(each->process == thread->process->id ? thread->id : each->process, each, site, false);
  }
}

// Returns any stop that comes instead of the step.
static int step_over(Thread *thread, const Placement *placement, Site *site) {
  Walk walk = {.thread = thread, .other_stop = NO_STOP};
  look(&walk);
  set_trap(thread->id, placement, site, false);
  step(&walk);
  set_trap(thread->id, placement, site, true);
  return preempt_if_spinning(thread, walk.other_stop);
}

int pass_site(Thread *thread, int status) {
  while (has_sites && is_trap(thread, status, CODE_OF_TRAP)) {
    Registers registers;
    const Placement *placement = NULL;
    get_registers(thread->id, &registers);
    return_to_trap(&registers);
    Site *site = site_at(thread, next_instruction(&registers), &placement);
    if (!site) break;
    set_registers(thread->id, &registers);
    const CodeFile *file = placement->file;
    Answer told = {0};
    if (site->interest != UNWANTED) {
      told = ASK_IF(site->interest == WATCHED, Site, .file = file->number, .site = site - file->sites,
                    .thread = thread->id);
    }
    site->interest = told.flags ? WATCHED : UNWANTED;
    thread->is_held = told.result != 0;
    if (site->interest == UNWANTED) lift(thread, file, site);
    status = site->interest == UNWANTED || thread->is_held ? NO_STOP : step_over(thread, placement, site);
  }
  return status;
}
