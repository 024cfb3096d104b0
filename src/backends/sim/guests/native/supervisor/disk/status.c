// Removes real timestamps and host-specific numbers from the results of stat.
#include "disk.h"

#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>

// 2024-01-01, before any run begins.
#define LONG_AGO ((struct timespec){.tv_sec = 1704067200})
#define BLOCKS (1 << 19)

// The kernel numbers devices anew for each mount. The program sees them numbered in the order in which it meets them.
static dev_t steady_device(dev_t device) {
  static dev_t met[256];
  static size_t count;
  size_t at = 0;
  while (at < count && met[at] != device) at++;
  if (at == count && count < COUNT(met)) met[count++] = device;
  return makedev(0, at + 1);
}

static void steady(struct stat *status) {
  const Inode *inode = inode_of(status);
  bool is_own = is_nodes_own(status->st_dev);
  // Host files keep their modification time, which is an input: Python compares it with the one stored in a compiled
  // file.
  if (inode) status->st_mtim = (struct timespec){inode->modified / SECOND, inode->modified % SECOND};
  else if (is_own || !S_ISREG(status->st_mode) || status->st_size == 0) status->st_mtim = LONG_AGO;
  status->st_atim = status->st_ctim = status->st_mtim;
  if (S_ISSOCK(status->st_mode) || S_ISFIFO(status->st_mode)) status->st_ino = is_own ? status->st_ino : 1;
  if (S_ISDIR(status->st_mode) && !is_own) {
    status->st_size = PAGE_BYTES;
    status->st_nlink = 1;
  }
  status->st_blksize = PAGE_BYTES;
  status->st_blocks = (status->st_size + PAGE_BYTES - 1) / PAGE_BYTES * (PAGE_BYTES / 512);
  status->st_dev = steady_device(status->st_dev);
}

long on_stat(Thread *thread, const uint64_t *args) {
  struct stat status;
  Address at = args[thread->call.number == SYS_newfstatat ? 2 : 1];
  long result = make_call(thread);
  if (result != 0 || !peek(thread, at, &status, sizeof status)) return result;
  steady(&status);
  return give(thread, at, &status, sizeof status);
}

long on_statx(Thread *thread, const uint64_t *args) {
  struct statx real;
  long result = make_call(thread);
  if (result != 0 || !peek(thread, args[4], &real, sizeof real)) return result;
  struct stat status = {
      .st_dev = makedev(real.stx_dev_major, real.stx_dev_minor),
      .st_ino = real.stx_ino,
      .st_mode = real.stx_mode,
      .st_nlink = real.stx_nlink,
      .st_size = (off_t)real.stx_size,
      .st_mtim = {real.stx_mtime.tv_sec, real.stx_mtime.tv_nsec},
  };
  steady(&status);
  struct statx_timestamp time = {.tv_sec = status.st_mtim.tv_sec, .tv_nsec = status.st_mtim.tv_nsec};
  struct statx shown = {
      .stx_mask = STATX_BASIC_STATS,
      .stx_blksize = status.st_blksize,
      .stx_nlink = status.st_nlink,
      .stx_uid = real.stx_uid,
      .stx_gid = real.stx_gid,
      .stx_mode = real.stx_mode,
      .stx_ino = status.st_ino,
      .stx_size = status.st_size,
      .stx_blocks = status.st_blocks,
      .stx_atime = time,
      .stx_ctime = time,
      .stx_mtime = time,
      .stx_rdev_major = real.stx_rdev_major,
      .stx_rdev_minor = real.stx_rdev_minor,
      .stx_dev_minor = minor(status.st_dev),
  };
  return give(thread, args[4], &shown, sizeof shown);
}

long on_statfs(Thread *thread, const uint64_t *args) {
  long result = make_call(thread);
  if (result != 0) return result;
  fsblkcnt_t unused = disk.is_full ? 0 : BLOCKS - BLOCKS / 8;
  struct statfs system = {
      .f_type = EXT4_SUPER_MAGIC,
      .f_bsize = PAGE_BYTES,
      .f_frsize = PAGE_BYTES,
      .f_blocks = BLOCKS,
      .f_bfree = unused,
      .f_bavail = unused,
      .f_files = BLOCKS,
      .f_ffree = unused,
      .f_namelen = NAME_MAX,
  };
  return give(thread, args[1], &system, sizeof system);
}
