// The calls that create, link, rename and remove. The kernel makes each, and the simulator is told if it succeeded.
#include "disk.h"

#define CURRENT_FOLDER ((uint64_t)AT_FDCWD)

// The rest of /proc/self would reveal real time and real memory usage.
static bool is_hidden(const char *path) {
  static const char *const FOLDERS[] = {"/proc/self/", "/proc/thread-self/"};
  static const char *const SHOWN[] = {"maps", "exe", "fd", "cmdline", "environ", "comm", "cwd", "root"};
  for (size_t folder = 0; folder < COUNT(FOLDERS); folder++) {
    if (strncmp(path, FOLDERS[folder], strlen(FOLDERS[folder])) != 0) continue;
    const char *name = path + strlen(FOLDERS[folder]);
    size_t length = strcspn(name, "/");
    for (size_t at = 0; at < COUNT(SHOWN); at++) {
      if (length == strlen(SHOWN[at]) && strncmp(name, SHOWN[at], length) == 0) return false;
    }
    return true;
  }
  return false;
}

static bool lacks_room(const Place *place) {
  return disk.is_full && place->folder && !place->exists;
}

static void touch(const Place *place) {
  if (place->folder) place->folder->modified = wall_now();
  has_changed = true;
}

static void report_creation(const struct stat *status, const char *path, const char *target) {
  add_inode(status->st_ino, wall_now());
  tell_texts((Message){.kind = FILE_CREATE, .a = (int64_t)status->st_ino, .b = status->st_mode}, path, target);
}

static void report_opening(const Thread *thread, long number, const Place *before, int flags) {
  Descriptor opened = borrow(thread, number);
  if (opened.status.st_dev != disk.device || !S_ISREG(opened.status.st_mode)) return;
  Inode *inode = inode_of(&opened.status);
  bool was_empty = before->inode == inode && before->status.st_size == 0;
  if (inode && flags & O_TRUNC && !was_empty) {
    ask((Message){.kind = FILE_RESIZE, .a = (int64_t)inode->number}, NULL);
    note_size(inode, 0);
  }
  // A link may have led elsewhere.
  if (inode || !before->folder || (before->exists && !S_ISLNK(before->status.st_mode))) return;
  char path[PATH_MAX];
  path_of(opened.copy, path);
  report_creation(&opened.status, path, "");
  touch(before);
}

long on_open(Thread *thread, const uint64_t *args) {
  uint64_t at[6] = {CURRENT_FOLDER, args[0], args[1], args[2]};
  if (thread->call.number == SYS_openat) memcpy(at, args, sizeof at);
  if (thread->call.number == SYS_creat) {
    at[2] = O_CREAT | O_WRONLY | O_TRUNC;
    at[3] = args[1];
  }
  int flags = (int)at[2];
  char path[PATH_MAX];
  if (peek_path(thread, at[1], path) && is_hidden(path)) return -ENOENT;
  if ((flags & O_TMPFILE) == O_TMPFILE) return -EOPNOTSUPP;
  if (!(flags & (O_CREAT | O_TRUNC | O_DIRECT))) return PASS;
  Place place;
  locate(thread, at[0], at[1], &place);
  if (flags & O_CREAT && lacks_room(&place)) return -ENOSPC;
  // Drop O_DIRECT: an older tmpfs rejects it, and it promises no durability.
  at[2] &= ~O_DIRECT;
  long number = make_other_call(thread, SYS_openat, at);
  if (number >= 0) report_opening(thread, number, &place, flags);
  return number;
}

static void locate_created(const Thread *thread, const uint64_t *args, Place *place) {
  long call = thread->call.number;
  if (call == SYS_symlink || call == SYS_symlinkat) args++;
  if (call == SYS_mkdirat || call == SYS_mknodat || call == SYS_symlinkat) locate(thread, args[0], args[1], place);
  else locate(thread, CURRENT_FOLDER, args[0], place);
}

// Pipes and sockets have no content. They stay on the tmpfs, and end with the process.
long on_create(Thread *thread, const uint64_t *args) {
  Place place;
  char target[PATH_MAX] = "";
  locate_created(thread, args, &place);
  if (lacks_room(&place)) return -ENOSPC;
  long result = make_call(thread);
  if (result != 0 || !place.folder) return result;
  MUST(lstat(place.path, &place.status));
  if (S_ISLNK(place.status.st_mode)) MUST(readlink(place.path, target, sizeof target - 1));
  if (!S_ISFIFO(place.status.st_mode) && !S_ISSOCK(place.status.st_mode))
    report_creation(&place.status, place.path, target);
  touch(&place);
  return 0;
}

static void locate_both(const Thread *thread, const uint64_t *args, Place *from, Place *to) {
  bool has_folders = thread->call.number != SYS_link && thread->call.number != SYS_rename;
  locate(thread, has_folders ? args[0] : CURRENT_FOLDER, args[has_folders ? 1 : 0], from);
  locate(thread, has_folders ? args[2] : CURRENT_FOLDER, args[has_folders ? 3 : 1], to);
}

long on_link(Thread *thread, const uint64_t *args) {
  Place from;
  Place to;
  locate_both(thread, args, &from, &to);
  if (lacks_room(&to)) return -ENOSPC;
  long result = make_call(thread);
  if (result != 0 || !to.folder) return result;
  MUST(lstat(to.path, &to.status));
  if (inode_of(&to.status)) tell_texts((Message){.kind = FILE_LINK, .a = (int64_t)to.status.st_ino}, to.path, "");
  touch(&to);
  return 0;
}

long on_remove(Thread *thread, const uint64_t *args) {
  Place place;
  if (thread->call.number == SYS_unlinkat) locate(thread, args[0], args[1], &place);
  else locate(thread, CURRENT_FOLDER, args[0], &place);
  long result = make_call(thread);
  if (result != 0) return result;
  if (place.inode) tell_texts((Message){.kind = FILE_REMOVE}, place.path, "");
  touch(&place);
  return 0;
}

long on_rename(Thread *thread, const uint64_t *args) {
  Place from;
  Place to;
  // Fail like a file system that cannot exchange two names.
  if (thread->call.number == SYS_renameat2 && (unsigned)args[4] & ~RENAME_NOREPLACE) return -EINVAL;
  locate_both(thread, args, &from, &to);
  long result = make_call(thread);
  if (result != 0) return result;
  if (from.inode) tell_texts((Message){.kind = FILE_RENAME}, from.path, to.path);
  else if (to.inode) tell_texts((Message){.kind = FILE_REMOVE}, to.path, "");
  touch(&from);
  touch(&to);
  return 0;
}

long on_chmod(Thread *thread, const uint64_t *args) {
  char path[PATH_MAX];
  struct stat status;
  long call = thread->call.number;
  long result = make_call(thread);
  if (result != 0) return result;
  int file = -1;
  if (call == SYS_fchmod) file = copy_descriptor(thread, (int)args[0]);
  else if (peek_path(thread, args[call == SYS_chmod ? 0 : 1], path))
    file = open_as(thread, call == SYS_chmod ? AT_FDCWD : (int)args[0], path, O_PATH);
  if (file < 0) return 0;
  MUST(fstat(file, &status));
  close(file);
  if (inode_of(&status)) tell((Message){.kind = FILE_MODE, .a = (int64_t)status.st_ino, .b = status.st_mode}, NULL);
  return 0;
}
