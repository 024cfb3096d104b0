// Finds what the program's paths name. The supervisor has the same root.
#include "files.h"

// The supervisor would find itself under these names.
static const char *const OWN_NAMES[][2] = {
    {"/proc/self/", ""},    {"/proc/thread-self/", ""}, {"/dev/fd/", "fd/"},
    {"/dev/stdin", "fd/0"}, {"/dev/stdout", "fd/1"},    {"/dev/stderr", "fd/2"},
};

int open_as(const Thread *thread, int folder, const char *path, int flags) {
  char full[PATH_MAX + 64];
  if (path[0] == '/') snprintf(full, sizeof full, "%s", path);
  else if (folder == AT_FDCWD) snprintf(full, sizeof full, REAL_PROC "/%d/cwd/%s", thread->id, path);
  else snprintf(full, sizeof full, REAL_PROC "/%d/fd/%d/%s", thread->id, folder, path);
  for (size_t at = 0; at < COUNT(OWN_NAMES); at++) {
    if (!starts_with(path, OWN_NAMES[at][0])) continue;
    snprintf(full, sizeof full, REAL_PROC "/%d/%s%s", thread->id, OWN_NAMES[at][1], path + strlen(OWN_NAMES[at][0]));
  }
  return open(full, flags | O_CLOEXEC);
}

bool stat_as(const Thread *thread, int folder, Address path_at, int flags, struct stat *status) {
  char path[PATH_MAX] = "";
  if (path_at && !peek_path(thread, path_at, path)) return false;
  int found = path[0] || folder == AT_FDCWD
                  ? open_as(thread, folder, path, O_PATH | (flags & AT_SYMLINK_NOFOLLOW ? O_NOFOLLOW : 0))
                  : copy_descriptor(thread, folder);
  if (found < 0) return false;
  MUST(fstat(found, status));
  close(found);
  return true;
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

void locate_text(const Thread *thread, int folder, char *path, Place *place) {
  const char *name = NULL;
  struct stat status;
  *place = (Place){0};
  int above = open_as(thread, folder, split(path, &name), O_PATH | O_DIRECTORY);
  if (above < 0) return;
  MUST(fstat(above, &status));
  place->folder = inode_of(&status);
  place->exists = fstatat(above, name, &place->status, AT_SYMLINK_NOFOLLOW) == 0;
  if (place->exists) place->inode = inode_of(&place->status);
  place->above = close_later(above);
  snprintf(place->name, sizeof place->name, "%s", name);
}

void locate(const Thread *thread, int folder, Address path_at, Place *place) {
  char path[PATH_MAX];
  if (peek_path(thread, path_at, path)) locate_text(thread, folder, path, place);
  else *place = (Place){0};
}
