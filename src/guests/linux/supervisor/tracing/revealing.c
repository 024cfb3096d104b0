// Makes the instructions trap that read the processor's random numbers, and on arm64 its counter, by changing them in a
// process's memory. Hiding a feature is not enough: only some processors can hide it, and a program need not ask.
#include "tracing.h"

#include <elf.h>
#include <sys/mman.h>
#include <sys/ptrace.h>

// A file with code, and these instructions, at their offsets in the file.
typedef struct Scanned {
  struct Scanned *next;
  struct stat status;
  Revealing *instructions;
  size_t count, capacity;
} Scanned;

static void scan_code(Scanned *scanned, Bytes file, size_t offset, size_t length, const char *path) {
  if (offset > file.length || offset % sizeof(Trap) != 0) return;
  Bytes code = {file.at + offset, least(length, file.length - offset)};
  // The search needs some bytes after the last instruction.
  Bytes padded = {code.at, least(code.length + sizeof(Code), file.length - offset)};
  for (Revealing found = {0}; find_revealing_instruction(padded, &found); found.offset++) {
    if (!found.is_sure) {
      TELL(Untrapped, .path = path);
      continue;
    }
    scanned->instructions = grow(scanned->instructions, &scanned->capacity, scanned->count + 1, sizeof found);
    scanned->instructions[scanned->count++] = (Revealing){offset + found.offset, found.trap, true};
  }
}

// Prefers the sections, because an executable segment may hold data too.
static void scan_elf(Scanned *scanned, Bytes file, const char *path) {
  Elf64_Ehdr head;
  if (file.length < sizeof head || memcmp(file.at, ELFMAG, SELFMAG) != 0) return;
  memcpy(&head, file.at, sizeof head);
  if (head.e_shnum > 0 && head.e_shoff < file.length &&
      head.e_shnum * sizeof(Elf64_Shdr) <= file.length - head.e_shoff) {
    for (size_t at = 0; at < head.e_shnum; at++) {
      Elf64_Shdr section;
      memcpy(&section, file.at + head.e_shoff + at * sizeof section, sizeof section);
      if (section.sh_flags & SHF_EXECINSTR) scan_code(scanned, file, section.sh_offset, section.sh_size, path);
    }
  } else if (head.e_phoff < file.length && head.e_phnum * sizeof(Elf64_Phdr) <= file.length - head.e_phoff) {
    for (size_t at = 0; at < head.e_phnum; at++) {
      Elf64_Phdr segment;
      memcpy(&segment, file.at + head.e_phoff + at * sizeof segment, sizeof segment);
      if (segment.p_type == PT_LOAD && segment.p_flags & PF_X) {
        scan_code(scanned, file, segment.p_offset, segment.p_filesz, path);
      }
    }
  }
}

static bool is_same_file(const struct stat *one, const struct stat *other) {
  return one->st_dev == other->st_dev && one->st_ino == other->st_ino && one->st_size == other->st_size;
}

// NULL if the file is gone.
static const Scanned *scan(const char *path) {
  static Scanned *all;
  struct stat status;
  if (stat(path, &status) < 0 || !S_ISREG(status.st_mode)) return NULL;
  for (const Scanned *scanned = all; scanned; scanned = scanned->next) {
    if (is_same_file(&scanned->status, &status)) return scanned;
  }
  Scanned *scanned = allocate(sizeof *scanned);
  *scanned = (Scanned){.next = all, .status = status};
  all = scanned;
  int file = open(path, O_RDONLY | O_CLOEXEC);
  void *bytes = mmap(NULL, status.st_size, PROT_READ, MAP_PRIVATE, file, 0);
  close(file);
  if (bytes == MAP_FAILED) return scanned;
  scan_elf(scanned, (Bytes){bytes, status.st_size}, path);
  munmap(bytes, status.st_size);
  return scanned;
}

static void put_trap(const Thread *thread, Address at, Trap trap) {
  Address word_at = at - at % sizeof(long);
  long word = ptrace(PTRACE_PEEKTEXT, thread->id, word_at, 0);
  memcpy((char *)&word + (at - word_at), &trap, sizeof trap);
  MUST(ptrace(PTRACE_POKETEXT, thread->id, word_at, word));
}

void trap_revealing_instructions(const Thread *thread, Address from, Address to) {
  FILE *maps = open_about(thread->id, "maps");
  for (Region region; next_region(maps, &region) && region.from < to;) {
    if (region.to <= from || !region.is_executable || region.is_shared || region.path[0] != '/') continue;
    const Scanned *scanned = scan(region.path);
    for (size_t at = 0; scanned && at < scanned->count; at++) {
      Address address = region.from + scanned->instructions[at].offset - region.offset;
      if (address >= region.from && address < region.to) put_trap(thread, address, scanned->instructions[at].trap);
    }
  }
  fclose(maps);
}
