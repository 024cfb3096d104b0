// Finds what the program's paths name. The supervisor has the same root.
#include "disk.h"

int open_as(const Thread *thread, int folder, const char *path, int flags) {
  static const char SELF[] = "/proc/self/";
  char full[PATH_MAX + 64];
  if (strncmp(path, SELF, strlen(SELF)) == 0)
    snprintf(full, sizeof full, REAL_PROC "/%d/%s", thread->id, path + strlen(SELF));
  else if (path[0] == '/') snprintf(full, sizeof full, "%s", path);
  else if (folder == AT_FDCWD) snprintf(full, sizeof full, REAL_PROC "/%d/cwd/%s", thread->id, path);
  else snprintf(full, sizeof full, REAL_PROC "/%d/fd/%d/%s", thread->id, folder, path);
  return open(full, flags | O_CLOEXEC);
}

int reopen(int descriptor, int flags) {
  char link[64];
  snprintf(link, sizeof link, REAL_PROC "/self/fd/%d", descriptor);
  return (int)MUST(open(link, flags | O_CLOEXEC));
}

void path_of(int descriptor, char path[PATH_MAX]) {
  char link[64];
  snprintf(link, sizeof link, REAL_PROC "/self/fd/%d", descriptor);
  path[MUST(readlink(link, path, PATH_MAX - 1))] = 0;
}

// Splits a path in place, and returns its folder.
static const char *split(char *path, const char **name) {
  size_t length = strlen(path);
  while (length > 1 && path[length - 1] == '/') path[--length] = 0;
  char *slash = strrchr(path, '/');
  *name = slash ? slash + 1 : path;
  if (!slash) return ".";
  *slash = 0;
  return slash == path ? "/" : path;
}

void locate(const Thread *thread, uint64_t folder, Address path, Place *place) {
  char given[PATH_MAX];
  const char *name = NULL;
  struct stat status;
  *place = (Place){0};
  if (!peek_path(thread, path, given)) return;
  int above = open_as(thread, (int)folder, split(given, &name), O_PATH | O_DIRECTORY);
  if (above < 0) return;
  MUST(fstat(above, &status));
  place->folder = inode_of(&status);
  place->exists = fstatat(above, name, &place->status, AT_SYMLINK_NOFOLLOW) == 0;
  if (place->exists) place->inode = inode_of(&place->status);
  path_of(above, place->path);
  size_t length = strcmp(place->path, "/") == 0 ? 0 : strlen(place->path);
  snprintf(place->path + length, PATH_MAX - length, "/%s", name);
  close(above);
}
