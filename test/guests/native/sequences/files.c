// Calls on files and their names.
#include "sequences.h"

#include <dirent.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/time.h>
#include <sys/uio.h>

// A time before this was set by a call. A later one is the present, which the clocks tell differently.
#define SET_TIMES_END 1000000000

static const char *any_path(void) {
  static const char *const PATHS[] = {"a", "a", "b", "b", "c", "d", "d/a", "d/b", "d/", "./a", "d/../b", "\xff", "a/x"};
  return PATHS[below(COUNT(PATHS))];
}

static void show_status(const struct stat *status) {
  detail("mode %o, %ld links", status->st_mode, (long)status->st_nlink);
  if (!S_ISDIR(status->st_mode)) detail("size %ld", status->st_size);
  if (status->st_mtime < SET_TIMES_END) detail("modified %ld.%09ld", status->st_mtime, status->st_mtim.tv_nsec);
}

static void open_file(void) {
  const char *path = any_path();
  int flags = ONE_OF(O_RDONLY, O_WRONLY, O_RDWR, O_RDWR) | O_NONBLOCK;
  flags |= below(3) ? O_CREAT : sometimes(8, O_PATH);
  flags |= sometimes(6, O_EXCL);
  flags |= sometimes(6, O_TRUNC);
  flags |= sometimes(5, O_APPEND);
  flags |= sometimes(12, O_DSYNC);
  flags |= sometimes(10, O_NOFOLLOW);
  int mode = ONE_OF(0666, 0666, 0600, 0400);
  show(below(2) ? open(path, flags, mode) : OLDER_CALL(open, path, flags, mode), "open(%s, %#x, %o)", path, flags,
       mode);
}

static void use_mapping(int number) {
  struct stat status;
  if (fstat(number, &status) < 0 || !S_ISREG(status.st_mode) || status.st_size == 0) return;
  int flags = ONE_OF(MAP_SHARED, MAP_SHARED, MAP_PRIVATE);
  char *mapped = mmap(NULL, status.st_size, PROT_READ | PROT_WRITE, flags, number, 0);
  if (show(mapped == MAP_FAILED ? -1 : 0, "mmap(%d, %d)", number, flags) < 0) return;
  detail("byte %d", mapped[below(status.st_size)]);
  mapped[below(status.st_size)] = 'M';
  // A store sets the file's time, but POSIX leaves open when.
  show(msync(mapped, status.st_size, MS_SYNC) + futimens(number, NULL), "msync");
  munmap(mapped, status.st_size);
}

void step_on_file(void) {
  int number = any_descriptor();
  int other = any_descriptor();
  size_t length = some_bytes();
  off_t offset = ONE_OF(0, 0, 1, 5, 50, 4090, 9000, -1);
  int choice = below(3);
  struct stat status = {0};
  struct stat target;
  struct flock lock = {.l_type = (short)choice, .l_start = below(4), .l_len = below(4)};
  bool is_regular = fstat(number, &status) == 0 && S_ISREG(status.st_mode);
  switch (below(20)) {
    case 0:
      show_bytes(show(pread(number, bytes, length, offset), "pread(%d, %zu, %ld)", number, length, offset));
      break;
    case 1:
      show(pwrite(number, bytes, length, offset), "pwrite(%d, %zu, %ld)", number, length, offset);
      break;
    case 2:
      choice = ONE_OF(0, RWF_DSYNC, RWF_APPEND);
      show(pwritev2(number, &(struct iovec){bytes, length}, 1, offset, choice), "pwritev2(%d, %zu, %ld, %d)", number,
           length, offset, choice);
      break;
    case 3:
      if (is_regular) show(lseek(number, offset, choice), "lseek(%d, %ld, %d)", number, offset, choice);
      break;
    case 4:
      show(ftruncate(number, offset), "ftruncate(%d, %ld)", number, offset);
      break;
    case 5:
      // Left out: zeroed ranges, which tmpfs lacks.
      if (choice == 2) choice = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
      // File systems differ in whether this sets the file's time.
      if (show(fallocate(number, choice, offset, length), "fallocate(%d, %d, %ld, %zu)", number, choice, offset,
               length) == 0)
        futimens(number, NULL);
      break;
    case 6:
      show(choice ? fsync(number) : fdatasync(number), "fsync(%d)", number);
      break;
    case 7:
    case 8:
      if (show(choice ? fstat(number, &status) : syscall(SYS_fstat, number, &status), "fstat(%d)", number) == 0)
        show_status(&status);
      break;
    case 9:
      choice = ONE_OF(LOCK_SH, LOCK_EX, LOCK_UN) | LOCK_NB;
      show(flock(number, choice), "flock(%d, %d)", number, choice);
      break;
    case 10:
      show(fcntl(number, F_OFD_SETLK, &lock), "lock(%d, %d, %ld, %ld)", number, choice, lock.l_start, lock.l_len);
      break;
    case 11:
      use_mapping(number);
      break;
    case 12:
      // Left out: from a file to itself.
      if (is_regular && length > 0 && offset >= 0 && fstat(other, &target) == 0 && target.st_ino != status.st_ino)
        show(sendfile(other, number, choice ? &offset : NULL, length), "sendfile(%d, %d, %zu)", other, number, length);
      break;
    case 13:
      show(fcntl(number, F_SETFL, O_NONBLOCK | (choice ? O_APPEND : 0)), "fcntl(%d, F_SETFL, %d)", number, choice);
      break;
    case 14:
      show(futimens(number, (struct timespec[]){{5, 6}, {7, ONE_OF(8, UTIME_OMIT, UTIME_NOW, -2)}}), "futimens(%d)",
           number);
      break;
    case 15:
      // The output is a pipe, so the limit does not affect it.
      if (choice == 0) show(setrlimit(RLIMIT_FSIZE, &(struct rlimit){4096, 4096}), "setrlimit(RLIMIT_FSIZE)");
      break;
    default:
      open_file();
  }
}

static void list_folder(const char *path) {
  struct dirent **entries = NULL;
  struct stat status;
  int count = show(scandir(path, &entries, NULL, alphasort), "scandir(%s)", path);
  for (int at = 0; at < count; at++) {
    snprintf(bytes, sizeof bytes, "%s/%s", path, entries[at]->d_name);
    bool agrees = lstat(bytes, &status) < 0 || status.st_ino == entries[at]->d_ino;
    detail("%s %d%s", entries[at]->d_name, entries[at]->d_type, agrees ? "" : " with another inode");
  }
}

void step_on_name(void) {
  const char *path = any_path();
  const char *other = any_path();
  int choice = below(3);
  struct stat status;
  struct statx extended;
  switch (below(16)) {
    case 0:
      show(mkdir(choice ? "d" : path, 0777), "mkdir(%s)", choice ? "d" : path);
      break;
    case 1:
      show(choice ? unlink(path) : rmdir(path), "%s(%s)", choice ? "unlink" : "rmdir", path);
      break;
    case 2:
    case 3:
      show(choice == 1 ? rename(path, other)
                       : renameat2(AT_FDCWD, path, AT_FDCWD, other, choice ? RENAME_EXCHANGE : RENAME_NOREPLACE),
           "rename(%s, %s, %d)", path, other, choice);
      break;
    case 4:
      show(linkat(AT_FDCWD, path, AT_FDCWD, other, choice ? 0 : AT_SYMLINK_FOLLOW), "link(%s, %s, %d)", path, other,
           choice);
      break;
    case 5:
      show(symlink(path, other), "symlink(%s, %s)", path, other);
      break;
    case 6:
      show_bytes(show(readlink(path, bytes, 3), "readlink(%s)", path));
      break;
    case 7:
      choice = ONE_OF(0700, 0755, 0500, 0300);
      show(chmod(path, choice), "chmod(%s, %o)", path, choice);
      break;
    case 8:
      choice = ONE_OF(0, 7, 5000, -1);
      // File systems differ in whether the same size sets the file's time.
      if (show(truncate(path, choice), "truncate(%s, %d)", path, choice) == 0) utimes(path, NULL);
      break;
    case 9:
      if (choice)
        show(utimensat(AT_FDCWD, path, (struct timespec[]){{1, 2}, {3, 4}}, choice == 1 ? 0 : AT_SYMLINK_NOFOLLOW),
             "utimensat(%s, %d)", path, choice);
      else show(OLDER_CALL(utimes, path, (struct timeval[]){{1, 2}, {-3, 4}}), "utimes(%s)", path);
      break;
    case 10:
      list_folder(choice ? "." : "d");
      break;
    case 11:
      if (choice == 0) show(mkfifo(path, 0600), "mkfifo(%s)", path);
      break;
    case 12:
      if (show(statx(AT_FDCWD, path, 0, STATX_BASIC_STATS, &extended) + stat(path, &status), "statx(%s)", path) == 0)
        detail("%d", extended.stx_ino == status.st_ino && extended.stx_mtime.tv_nsec == status.st_mtim.tv_nsec);
      break;
    default:
      if (show(choice ? stat(path, &status) : OLDER_CALL(lstat, path, &status), "stat(%s, %d)", path, choice) == 0)
        show_status(&status);
  }
}
