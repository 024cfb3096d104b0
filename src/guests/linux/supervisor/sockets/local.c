// The names of sockets of AF_UNIX, which are files.
#include "sockets.h"

#include <sys/un.h>

typedef struct {
  struct sockaddr_un address;
  char end;
} LocalName;

// NULL unless the name is a path.
static char *path_in(const Thread *thread, Address at, int length, LocalName *name) {
  *name = (LocalName){0};
  if (length < 0 || !peek(thread, at, &name->address, least(length, sizeof name->address))) return NULL;
  return name->address.sun_family == AF_UNIX && name->address.sun_path[0] ? name->address.sun_path : NULL;
}

bool is_foreign_socket(const Thread *thread, Address at, int length) {
  LocalName name;
  struct stat status;
  const char *path = path_in(thread, at, length, &name);
  int found = path ? open_as(thread, AT_FDCWD, path, O_PATH) : -1;
  if (found < 0) return false;
  MUST(fstat(found, &status));
  close(found);
  return !is_nodes_own(status.st_dev);
}

long bind_locally(Thread *thread, Address at, int length) {
  LocalName name;
  Place place;
  char *path = path_in(thread, at, length, &name);
  if (!path) return PASS;
  locate_text(thread, AT_FDCWD, path, &place);
  return create_name(thread, &place);
}
