// Tells the simulator which files of the machine or the image a program uses, so that they can be packed.
#include "files.h"

#include <elf.h>

bool reports_uses;

static void report_use(const Thread *thread, int folder, const char *path, bool is_read, bool is_listed) {
  char start[PATH_MAX] = "";
  char real[PATH_MAX];
  char named[2 * PATH_MAX];
  struct stat status;
  int found = open_as(thread, folder, path, O_PATH);
  if (found < 0) found = open_as(thread, folder, path, O_PATH | O_NOFOLLOW);
  if (found < 0) return;
  MUST(fstat(found, &status));
  path_of(found, real);
  close(found);
  bool is_own = is_nodes_own(status.st_dev);
  if (real[0] != '/' || is_in_real_proc(&status)) return;
  int above = path[0] == '/' ? -1 : open_as(thread, folder, ".", O_PATH);
  if (above >= 0) {
    path_of(above, start);
    close(above);
  }
  snprintf(named, sizeof named, "%s/%s", start, path + (path[0] == '/'));
  TELL(UsedFile, .named = named, .real = real, .is_own = is_own, .is_read = is_read, .is_listed = is_listed);
}

static void report_path(const Thread *thread, int folder, Address path_at, bool is_read) {
  char path[PATH_MAX];
  if (peek_path(thread, path_at, path) && path[0]) report_use(thread, folder, path, is_read, false);
}

bool is_untrapped_use(long number) {
  return number == CALL_ACCESS || number == SYS_faccessat || number == SYS_faccessat2 || number == SYS_chdir ||
         number == SYS_inotify_add_watch;
}

void report_uses(const Thread *thread) {
  // Calls that name a file begin in one of these two ways.
  union {
    Address path;
    struct {
      uint64_t descriptor, path, flags;
    } at;
  } given;
  memcpy(&given, thread->call.args, sizeof given);
  int folder = (int)given.at.descriptor;
  switch (thread->call.number) {
    case SYS_openat:
      return report_path(thread, folder, given.at.path, !(given.at.flags & (O_PATH | O_DIRECTORY)));
    case SYS_execveat:
      return report_path(thread, folder, given.at.path, true);
    case SYS_execve:
      return report_path(thread, AT_FDCWD, given.path, true);
    case SYS_newfstatat:
    case SYS_statx:
    case SYS_readlinkat:
    case SYS_mkdirat:
    case SYS_faccessat:
    case SYS_faccessat2:
      return report_path(thread, folder, given.at.path, false);
    case CALL_ACCESS:
    case SYS_chdir:
    case SYS_statfs:
      return report_path(thread, AT_FDCWD, given.path, false);
    case SYS_inotify_add_watch:
      return report_path(thread, AT_FDCWD, given.at.path, false);
    case SYS_getdents64:
      return report_use(thread, folder, ".", false, true);
    default:
      return;
  }
}

void report_launch(const Thread *thread) {
  FILE *vector = open_about(thread->id, "auxv");
  if (!vector) return;
  for (uint64_t pair[2]; fread(pair, sizeof pair, 1, vector) == 1;) {
    if (pair[0] == AT_EXECFN) report_path(thread, AT_FDCWD, pair[1], true);
  }
  fclose(vector);
}
