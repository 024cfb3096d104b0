// Volumes, which other machines may see too. Each is a mount of a folder of the disk, and the simulator orders the
// changes that the others have made.
#include "files.h"

#include <sys/mount.h>

// From linux/mount.h, which clashes with sys/mount.h.
#define CALL_OPEN_TREE 428
#define AS_NEW_MOUNT 1

typedef struct Mount {
  struct Mount *next;
  char *path;
  bool is_read_only;
} Mount;

static Mount *mounts;

void add_volume(const VolumeOrder *order) {
  Mount *added = allocate(sizeof *added);
  *added = (Mount){mounts, strdup(order->path), order->is_read_only};
  mounts = added;
}

bool has_volumes(void) {
  return mounts;
}

bool is_volume(const char *path) {
  const Mount *each = mounts;
  while (each && strcmp(each->path, path) != 0) each = each->next;
  return each;
}

static void mount_outermost_first(const Mount *last) {
  uint64_t attributes[4] = {MS_RDONLY};
  if (!last) return;
  mount_outermost_first(last->next);
  MUST(mount(last->path, last->path, NULL, MS_BIND | MS_REC, NULL));
  if (last->is_read_only) MUST(syscall(CALL_MOUNT_SETATTR, AT_FDCWD, last->path, 0, attributes, sizeof attributes));
}

void mount_volumes(void) {
  if (!mounts) return;
  // From now on, a relative path names the disk beneath all mounts, where nothing is read-only.
  MUST(fchdir((int)MUST(syscall(CALL_OPEN_TREE, AT_FDCWD, "/", AS_NEW_MOUNT | O_CLOEXEC))));
  mount_outermost_first(mounts);
}

void move_file(const MoveFileOrder *order) {
  if ((order->to[0] ? rename(order->path, order->to) : remove(order->path)) < 0) fail("moving %s", order->path);
}

void patch_file(const PatchFileOrder *order) {
  struct stat status;
  MUST(lstat(order->path, &status));
  Inode *inode = inode_of(&status);
  mode_t mode = (mode_t)order->mode;
  inode->mode = mode;
  inode->accessed = order->accessed;
  inode->modified = order->modified;
  inode->changed = order->changed;
  inode->reserved = order->reserved;
  if (mode != status.st_mode && !S_ISLNK(mode)) MUST(chmod(order->path, mode & ALLPERMS));
  if (!S_ISREG(mode) || (order->size == status.st_size && order->bytes.length == 0)) return;
  int file = (int)MUST(open(order->path, O_WRONLY | O_CLOEXEC));
  if (order->size != status.st_size) MUST(ftruncate(file, order->size));
  write_real(file, order->bytes.at, order->bytes.length, order->offset);
  close(file);
  note_cut(inode, order->size);
  note_written(inode, order->offset, order->bytes.at, order->bytes.length);
}

void report_lock(const Thread *thread, int number) {
  if (!mounts) return;
  Descriptor file = borrow(thread, number);
  const Inode *inode = file.kind == STORED ? inode_of(&file.status) : NULL;
  if (inode) TELL(FileLocked, .file = inode->file);
}

// It traps only on a machine with volumes.
HANDLER(inotify_add_watch, int number, Address path) {
  struct stat status;
  const Inode *inode = path && stat_as(thread, AT_FDCWD, path, 0, &status) ? inode_of(&status) : NULL;
  if (inode) TELL(FileWatched, .file = inode->file);
  return PASS;
}
