// Which files the simulator has, and how they come back for a new process.
#include "disk.h"

Disk disk;

// By number: a tmpfs counts its inodes from 1.
static Inode **inodes;
static size_t capacity;

typedef struct {
  ino_t number;
  char *path;
} Restored;

static Restored *restored;
static size_t restored_count, restored_capacity;

void open_disk(void) {
  struct stat root;
  MUST(stat("/", &root));
  disk.device = root.st_dev;
}

Inode *add_inode(ino_t number, Nanos modified) {
  inodes = grow(inodes, &capacity, number + 1, sizeof(Inode *));
  if (!inodes[number]) inodes[number] = allocate(sizeof(Inode));
  *inodes[number] = (Inode){.number = number, .modified = modified};
  return inodes[number];
}

Inode *inode_of(const struct stat *status) {
  return status->st_dev == disk.device && status->st_ino < capacity ? inodes[status->st_ino] : NULL;
}

bool is_nodes_own(dev_t device) {
  static struct stat memory;
  if (!memory.st_dev) MUST(stat("/dev/shm", &memory));
  return device == disk.device || device == memory.st_dev;
}

static void restore_file(Message message, const char *path, const char *content) {
  size_t length = message.length - (content - path);
  int file = (int)MUST(open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, (mode_t)message.a & ALLPERMS));
  if (write(file, content, length) != (ssize_t)length) fail("restoring %s", path);
  MUST(ftruncate(file, message.c));
  close(file);
}

void restore(Message message, const char *path, const char *content) {
  struct stat status;
  if (message.kind == PUT_LINK) {
    MUST(link(content, path));
    return;
  }
  if (message.kind == PUT_FOLDER) {
    if (mkdir(path, (mode_t)message.a & ALLPERMS) < 0 && errno != EEXIST) fail("restoring %s", path);
  } else if (S_ISLNK(message.a)) {
    MUST(symlink(content, path));
  } else {
    restore_file(message, path, content);
  }
  MUST(lstat(path, &status));
  add_inode(status.st_ino, message.b * MICROSECOND);
  restored = grow(restored, &restored_capacity, restored_count + 1, sizeof *restored);
  restored[restored_count++] = (Restored){status.st_ino, strdup(path)};
}

void report_restored(void) {
  for (size_t at = 0; at < restored_count; at++) {
    tell_texts((Message){.kind = RESTORED, .a = (int64_t)restored[at].number}, restored[at].path, "");
    free(restored[at].path);
  }
  restored_count = 0;
}
