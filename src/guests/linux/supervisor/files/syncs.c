// The calls that make changes durable. Each covers only what Linux promises.
#include "files.h"

void start_sync(Thread *thread, Inode *inode, Scope scope) {
  if (inode && !is_on_disk(inode)) return;
  if (inode) report_stores(inode, scope);
  else report_all_stores(false);
  TELL(FileSync, .file = inode ? inode->file : 0, .thread = thread->id, .is_data_only = scope.is_data_only,
       .offset = scope.offset, .length = scope.length);
  thread->call.syncs++;
}

long await_syncs(Thread *thread, long result) {
  return thread->call.syncs > 0 ? park(thread, NO_DEADLINE, result) : result;
}

Thread *end_sync(pid_t id, long error) {
  Thread *thread = thread_with(id);
  if (thread && thread->call.syncs > 0 && error) thread->call.result = error;
  return thread && thread->call.syncs > 0 && --thread->call.syncs == 0 ? thread : NULL;
}

// The machine's files are not synced, which would only load its disk.
static long sync_file(Thread *thread, int number, Scope scope) {
  Descriptor file = borrow(thread, number);
  if (file.kind != STORED) return PASS;
  if (inode_of(&file.status)) start_sync(thread, inode_of(&file.status), scope);
  return await_syncs(thread, 0);
}

HANDLER(fsync, int number) {
  return sync_file(thread, number, (Scope){0});
}

HANDLER(fdatasync, int number) {
  return sync_file(thread, number, (Scope){.is_data_only = true});
}

// It promises no durability on Linux either. It traps only so that a story can say that.
HANDLER(sync_file_range, int number) {
  Descriptor file = borrow(thread, number);
  const Inode *inode = file.kind == STORED ? inode_of(&file.status) : NULL;
  if (inode) TELL(FileFlushed, .file = inode->file);
  return PASS;
}

HANDLER(sync) {
  start_sync(thread, NULL, (Scope){0});
  return await_syncs(thread, 0);
}

HANDLER(syncfs, int number) {
  Descriptor file = borrow(thread, number);
  if (wrong_kind(&file) == -EBADF) return -EBADF;
  if (is_nodes_own(file.status.st_dev) && !is_shared_memory(file.status.st_dev)) start_sync(thread, NULL, (Scope){0});
  return await_syncs(thread, 0);
}
