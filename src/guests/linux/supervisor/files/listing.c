// The entries of a folder, in an order that depends on neither the machine's file system nor its kernel.
#include "files.h"

#include <dirent.h>
#include <search.h>
#include <stddef.h>

typedef struct dirent64 Entry;

// lseek does not trap, so the kernel must keep the position in a folder. It is the number of the last name that was
// listed, which stays valid while entries come and go.
typedef struct {
  const char *name;
  off_t number;
} Position;

static const char **names;
static size_t name_count, name_capacity;

static int compare_positions(const void *one, const void *other) {
  return strcmp(((const Position *)one)->name, ((const Position *)other)->name);
}

static off_t position_after(const char *name) {
  static void *met;
  Position **known = tfind(&(Position){.name = name}, &met, compare_positions);
  if (known) return (*known)->number;
  names = grow(names, &name_capacity, name_count + 1, sizeof *names);
  Position *position = allocate(sizeof *position);
  position->name = names[name_count++] = strdup(name);
  position->number = (off_t)name_count;
  tsearch(position, &met, compare_positions);
  return (off_t)name_count;
}

static int rank_of(const char *name) {
  return strcmp(name, ".") == 0 ? 0 : strcmp(name, "..") == 0 ? 1 : 2;
}

static int compare_names(const char *one, const char *other, int direction) {
  return rank_of(one) - rank_of(other) ?: direction * strcmp(one, other);
}

static int compare_entries(const void *one, const void *other, void *direction) {
  return compare_names((*(Entry *const *)one)->d_name, (*(Entry *const *)other)->d_name, *(int *)direction);
}

// Returns the number of bytes, or an error. They are valid until the next call.
static long read_entries(int folder, char **entries) {
  static char *all;
  static size_t capacity;
  lseek(folder, 0, SEEK_SET);
  for (long length = 0;;) {
    *entries = all = grow(all, &capacity, length + 8L * BLOCK_BYTES, 1);
    long more = syscall(SYS_getdents64, folder, all + length, capacity - length);
    if (more <= 0) return more < 0 ? -errno : length;
    length += more;
  }
}

static void write_entry(const Thread *thread, const Descriptor *folder, const Entry *entry, char *to) {
  // The older getdents has the type in the last byte, and the name in its place.
  bool is_older = call_number(&thread->registers) != SYS_getdents64;
  Entry head = {
      .d_ino = listed_number(folder->status.st_dev, entry->d_ino),
      .d_off = position_after(entry->d_name),
      .d_reclen = entry->d_reclen,
  };
  memset(to, 0, entry->d_reclen);
  memcpy(to, &head, offsetof(Entry, d_type));
  memcpy(to + offsetof(Entry, d_name) - is_older, entry->d_name, strlen(entry->d_name) + 1);
  to[is_older ? entry->d_reclen - 1U : offsetof(Entry, d_type)] = (char)entry->d_type;
}

static long list_sorted(Thread *thread, const Descriptor *folder, Address to, unsigned room) {
  static Entry **left;
  static size_t capacity;
  // A rising order on the disk would hide the bug of a program that does not sort the segments of its log.
  int direction = is_nodes_own(folder->status.st_dev) ? -1 : 1;
  off_t position = lseek(folder->copy, 0, SEEK_CUR);
  if (position < 0) return -errno;
  if (position > (off_t)name_count) return 0;
  char *entries = NULL;
  long length = read_entries(folder->copy, &entries);
  lseek(folder->copy, position, SEEK_SET);
  size_t count = 0;
  for (long at = 0; at < length;) {
    Entry *entry = (void *)(entries + at);
    left = grow(left, &capacity, count + 1, sizeof(Entry *));
    if (position == 0 || compare_names(entry->d_name, names[position - 1], direction) > 0) left[count++] = entry;
    at += entry->d_reclen;
  }
  if (count == 0) return least(length, 0);
  qsort_r(left, count, sizeof(Entry *), compare_entries, &direction);
  char *shown = buffer_for(length);
  long used = 0;
  size_t given = 0;
  for (; given < count && used + left[given]->d_reclen <= room; used += left[given++]->d_reclen) {
    write_entry(thread, folder, left[given], shown + used);
  }
  if (given == 0) return -EINVAL;
  if (!poke(thread, to, shown, used)) return -EFAULT;
  MUST(lseek(folder->copy, position_after(left[given - 1]->d_name), SEEK_SET));
  return used;
}

// The older getdents has an entry's inode and length in the same places.
static long list_as_kernel(Thread *thread, const Descriptor *folder, Address to) {
  long length = make_call(thread);
  if (length <= 0) return length;
  char *entries = buffer_for(length);
  peek(thread, to, entries, length);
  for (Entry *entry = (void *)entries; (char *)entry < entries + length;) {
    entry->d_ino = listed_number(folder->status.st_dev, entry->d_ino);
    entry = (void *)((char *)entry + entry->d_reclen);
  }
  return give(thread, to, entries, length) ?: length;
}

HANDLER(getdents64, int number, Address to, unsigned room) {
  Descriptor folder = borrow(thread, number);
  if (folder.kind != STORED || !S_ISDIR(folder.status.st_mode)) return PASS;
  bool is_of_machine = !is_nodes_own(folder.status.st_dev) && !is_in_real_proc(&folder.status);
  if (!is_of_machine) drop_stale_links();
  if (pins_host && !is_in_real_proc(&folder.status)) return list_sorted(thread, &folder, to, room);
  return is_of_machine ? PASS : list_as_kernel(thread, &folder, to);
}
