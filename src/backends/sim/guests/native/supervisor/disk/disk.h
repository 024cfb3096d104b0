// The node's files are real, on a tmpfs. Each change is also made on the simulator's disk, which knows what is durable.
// Each process begins with a new tmpfs that is filled from there.
#pragma once
#include "../calls/calls.h"
#include "../wire.h"

// A file or folder that the simulator's disk has too. Messages name it by its real number.
typedef struct {
  ino_t number;
  Nanos modified;
} Inode;

typedef struct {
  dev_t device;
  bool is_full, is_unreadable;
} Disk;
extern Disk disk;

// inodes.c

void open_disk(void);
// For the messages PUT_FOLDER, PUT_FILE and PUT_LINK.
void restore(Message message, const char *path, const char *content);
// Call it during a turn. Before the first turn the simulator does not read, and both pipes could fill up.
void report_restored(void);
Inode *add_inode(ino_t number, Nanos modified);
// NULL if the simulator does not have it.
Inode *inode_of(const struct stat *status);
// Whether the node may write to this file system.
bool is_nodes_own(dev_t device);

// paths.c

// A name in a folder.
typedef struct {
  // From the root, without links in its folders.
  char path[PATH_MAX];
  // NULL unless the simulator has them.
  Inode *folder, *inode;
  bool exists;
  struct stat status;
} Place;

// Opens a path as the thread would.
int open_as(const Thread *thread, int folder, const char *path, int flags);
// Opens the file of a descriptor anew.
int reopen(int descriptor, int flags);
void path_of(int descriptor, char path[PATH_MAX]);
// Leaves `place` empty if the path is invalid: the kernel will report the error.
void locate(const Thread *thread, uint64_t folder, Address path, Place *place);

// names.c

Handler on_open, on_create, on_link, on_remove, on_rename, on_chmod;

// contents.c

long write_file(Thread *thread, const Transfer *transfer);
// Lets the thread wait until the simulator has synced the inode, or all for NULL.
long await_sync(Thread *thread, const Inode *inode, long result);
void end_sync(pid_t id);
// Records the file's new size.
void note_size(Inode *inode, off_t size);
Handler on_truncate, on_fallocate, on_sync;

// submissions.c

// The thread's sync has ended. If it is in io_submit, that request is done.
void complete_submission(Thread *thread);
Handler on_io_setup, on_io_submit, on_io_getevents, on_io_destroy;

// mappings.c

// Whether the program may store into a file through a mapping.
bool has_mappings(void);
// Tells the simulator what has been stored since the last report.
void report_stores(const Inode *inode);
void report_all_stores(void);
// The simulator already knows these changes.
void note_written(const Inode *inode, off_t offset, const char *bytes, size_t length);
void note_cut(const Inode *inode, off_t size);
Handler on_mmap, on_mprotect, on_msync;

// status.c

Handler on_stat, on_statx, on_statfs;
