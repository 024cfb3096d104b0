// Writes, sizes and syncs. The simulator decides first, because its disk may be full. Then the supervisor changes the
// real file.
#include "disk.h"

#include <linux/falloc.h>

static _Noreturn void overflow(void) {
  unsupported("Let it keep less.", "filled the 2 GiB of its files");
}

long await_sync(Thread *thread, const Inode *inode, long result) {
  if (inode) report_stores(inode);
  else report_all_stores();
  tell((Message){.kind = FILE_SYNC, .a = inode ? (int64_t)inode->number : 0, .b = thread->id}, NULL);
  return park(thread, NO_DEADLINE, result);
}

void end_sync(pid_t id) {
  Thread *thread = thread_with(id);
  if (!thread) return;
  complete_submission(thread);
  answer(thread, thread->call.result);
}

long write_file(Thread *thread, const Transfer *transfer) {
  const Descriptor *file = &transfer->descriptor;
  Inode *inode = inode_of(&file->status);
  off_t offset = transfer->offset >= 0 ? transfer->offset : lseek(file->copy, 0, SEEK_CUR);
  if (file->flags & O_APPEND) offset = file->status.st_size;
  if (transfer->length == 0) return 0;
  bool syncs = file->flags & O_DSYNC || transfer->must_sync;
  // The simulator can undo a write only while it is the last change.
  if (syncs) report_stores(inode);
  const char *bytes = gather(thread, transfer, transfer->length);
  if (!bytes) return -EFAULT;
  Message question = {
      .kind = FILE_WRITE, .length = (int32_t)transfer->length, .a = (int64_t)inode->number, .b = offset};
  long count = ask(question, bytes).a;
  if (count < 0) return count;
  if (pwrite(file->copy, bytes, count, offset) != count) overflow();
  if (transfer->offset < 0) lseek(file->copy, offset + count, SEEK_SET);
  inode->modified = wall_now();
  note_written(inode, offset, bytes, count);
  has_changed = true;
  return syncs ? await_sync(thread, inode, count) : count;
}

void note_size(Inode *inode, off_t size) {
  inode->modified = wall_now();
  note_cut(inode, size);
  has_changed = true;
}

static long resize(int file, Inode *inode, off_t size) {
  long error = ask((Message){.kind = FILE_RESIZE, .a = (int64_t)inode->number, .b = size}, NULL).a;
  if (error) return error;
  MUST(ftruncate(file, size));
  note_size(inode, size);
  return 0;
}

static bool is_writable_file(const Descriptor *file) {
  return file->kind == ON_DISK && S_ISREG(file->status.st_mode) && (file->flags & O_ACCMODE) != O_RDONLY;
}

static long truncate_path(const Thread *thread, Address at, off_t size) {
  char path[PATH_MAX];
  struct stat status;
  int found = peek_path(thread, at, path) ? open_as(thread, AT_FDCWD, path, O_PATH) : -1;
  if (found < 0) return PASS;
  MUST(fstat(found, &status));
  long result = PASS;
  if (inode_of(&status) && S_ISREG(status.st_mode) && status.st_mode & S_IWUSR) {
    int file = reopen(found, O_WRONLY);
    result = resize(file, inode_of(&status), size);
    close(file);
  }
  close(found);
  return result;
}

long on_truncate(Thread *thread, const uint64_t *args) {
  off_t size = (off_t)args[1];
  if (size < 0) return -EINVAL;
  if (thread->call.number == SYS_truncate) return truncate_path(thread, args[0], size);
  Descriptor file = borrow(thread, args[0]);
  return is_writable_file(&file) ? resize(file.copy, inode_of(&file.status), size) : PASS;
}

// Nothing is allocated: that would be real memory.
long on_fallocate(Thread *thread, const uint64_t *args) {
  Descriptor file = borrow(thread, args[0]);
  int mode = (int)args[1];
  off_t offset = (off_t)args[2];
  off_t length = (off_t)args[3];
  if (!is_writable_file(&file)) return PASS;
  if (offset < 0 || length <= 0) return -EINVAL;
  if (mode & ~FALLOC_FL_KEEP_SIZE) return -EOPNOTSUPP;
  off_t end = later(offset, length);
  if (end <= file.status.st_size) return 0;
  if (mode & FALLOC_FL_KEEP_SIZE) return disk.is_full ? -ENOSPC : 0;
  return resize(file.copy, inode_of(&file.status), end);
}

long on_sync(Thread *thread, const uint64_t *args) {
  if (thread->call.number == SYS_sync || thread->call.number == SYS_syncfs) return await_sync(thread, NULL, 0);
  Descriptor file = borrow(thread, args[0]);
  if (file.kind == ON_DISK) return await_sync(thread, inode_of(&file.status), 0);
  // Do not really sync host files, which would only load the host's disk.
  bool is_file = S_ISREG(file.status.st_mode) || S_ISDIR(file.status.st_mode);
  return is_file && !(file.flags & O_PATH) ? 0 : PASS;
}
