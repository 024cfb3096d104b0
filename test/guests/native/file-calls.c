// `file-calls DEVICE FOLDER` mounts an ext4, and makes the calls on its stdin: see test/support/ext4/sequences.ts. At
// each `cut`, it cuts the power, recovers, and prints a line with the failed calls and the files.
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#define EXT4_IOC_SHUTDOWN _IOR('X', 125, unsigned)
#define WITHOUT_FLUSH 2
#define MUST(call) ((call) < 0 ? err(1, #call) : (void)0)
#define IS(name) (strcmp(call->kind, name) == 0)

typedef struct {
  char kind[16], path[16], to[16], letter;
  long offset, length;
} Call;

static const char *const FILES[] = {"a", "b", "sub/c"};
static const char *device, *folder;
static char bytes[1 << 20];

static int fill_disk(void) {
  int file = open("other", O_WRONLY | O_APPEND);
  for (size_t length = sizeof bytes; length >= 4096; length /= 2) {
    while (write(file, bytes, length) > 0) continue;
    MUST(fsync(file));
  }
  return close(file);
}

static int commit_journal(void) {
  int file = open("other", O_WRONLY | O_APPEND);
  MUST(write(file, "x", 1));
  MUST(fsync(file));
  return close(file);
}

static long make_on(int file, const Call *call) {
  long offset = call->offset, length = call->length;
  if (IS("write") || IS("append") || IS("dsync")) return pwrite(file, memset(bytes, call->letter, length), length, offset);
  if (IS("truncate")) return ftruncate(file, offset);
  if (IS("allocate")) return fallocate(file, 0, 0, offset + length);
  if (IS("punch")) return fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset, length);
  if (IS("zero")) return fallocate(file, FALLOC_FL_ZERO_RANGE | FALLOC_FL_KEEP_SIZE, offset, length);
  if (IS("fsync") || IS("sync-folder")) return fsync(file);
  if (IS("fdatasync")) return fdatasync(file);
  if (IS("write-back")) return sync_file_range(file, offset, length, SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
  return 0;
}

static long make(const Call *call) {
  if (IS("fill")) return fill_disk();
  if (IS("commit")) return commit_journal();
  if (IS("mkdir")) return mkdir(call->path, 0755);
  if (IS("remove")) return unlink(call->path);
  if (IS("rename")) return rename(call->path, call->to);
  if (IS("exchange")) return renameat2(AT_FDCWD, call->path, AT_FDCWD, call->to, RENAME_EXCHANGE);
  int flags = O_RDWR | O_CREAT | (IS("append") ? O_APPEND : 0) | (IS("dsync") ? O_DSYNC : 0);
  int file = IS("sync-folder") ? open(strchr(call->path, '/') ? "sub" : ".", O_RDONLY) : open(call->path, flags, 0644);
  if (file < 0) return -1;
  long result = make_on(file, call);
  close(file);
  return result;
}

// As runs of equal bytes: "a=3A2." is "AAA" and two zeros.
static void print_file(const char *path) {
  int file = open(path, O_RDONLY);
  if (file < 0) return;
  long size = read(file, bytes, sizeof bytes);
  printf(" %s=", path);
  for (long from = 0, to = 0; from < size; from = to) {
    while (to < size && bytes[to] == bytes[from]) to++;
    printf("%ld%c", to - from, bytes[from] ?: '.');
  }
  close(file);
}

// Mounts the disk, prints its files, and durably removes them. Returns a descriptor of its root.
static int recover(void) {
  MUST(mount(device, folder, "ext4", 0, NULL));
  MUST(chdir(folder));
  for (size_t at = 0; at < sizeof FILES / sizeof *FILES; at++) {
    print_file(FILES[at]);
    remove(FILES[at]);
  }
  mkdir("sub", 0755);
  close(creat("other", 0644));
  int root = open(".", O_RDONLY);
  MUST(syncfs(root));
  return root;
}

int main(int count, char **arguments) {
  if (count != 3) return 2;
  device = arguments[1];
  folder = arguments[2];
  // No mount outlives the process.
  MUST(unshare(CLONE_NEWNS));
  MUST(mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL));
  int root = recover();
  for (Call call; scanf("%15s", call.kind) == 1;) {
    if (strcmp(call.kind, "cut") == 0) {
      MUST(ioctl(root, EXT4_IOC_SHUTDOWN, &(unsigned){WITHOUT_FLUSH}));
      close(root);
      MUST(chdir("/"));
      MUST(umount(folder));
      root = recover();
      puts("");
    } else if (scanf("%15s %15s %ld %ld %c", call.path, call.to, &call.offset, &call.length, &call.letter) != 5) {
      errx(2, "%s lacks an argument", call.kind);
    } else if (make(&call) < 0) {
      printf(" %c:%s", call.letter, errno == ENOSPC ? "ENOSPC" : errno == ENOENT ? "ENOENT" : strerror(errno));
    }
  }
}
