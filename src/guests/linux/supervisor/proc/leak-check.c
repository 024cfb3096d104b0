// Turns off ASan's check for leaks. It needs ptrace, and without that it makes every exit fail.
//
// Sanitizers read their options from /proc/self/environ. An option that is added there also reaches a program that a
// script starts, and changes nothing for programs without ASan.
#include "proc.h"

#include <fcntl.h>
#include <sys/mman.h>

#define VARIABLE "LSAN_OPTIONS="
#define OPTION ":detect_leaks=0"
#define ASAN_SYMBOL "__asan_init"

bool is_environment_of_asan(const char *path) {
  char program[PATH_MAX];
  const char *name = basename(path);
  if (strcmp(name, "environ") != 0) return false;
  snprintf(program, sizeof program, "%.*sexe", (int)(name - path), path);
  int file = open(program, O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  size_t size = lseek(file, 0, SEEK_END);
  void *bytes = mmap(NULL, size, PROT_READ, MAP_PRIVATE, file, 0);
  close(file);
  if (bytes == MAP_FAILED) return false;
  bool has_asan = memmem(bytes, size, ASAN_SYMBOL, sizeof ASAN_SYMBOL) != NULL;
  munmap(bytes, size);
  return has_asan;
}

Bytes environment_without_leak_check(const char *path) {
  static char *text, *entry;
  static size_t size, capacity;
  free(text);
  FILE *edited = open_memstream(&text, &size);
  if (!edited) fail("editing the environment");
  FILE *file = fopen(path, "re");
  bool is_set = false;
  while (file && getdelim(&entry, &capacity, 0, file) > 0) {
    bool is_options = starts_with(entry, VARIABLE);
    fprintf(edited, "%s%s%c", entry, is_options ? OPTION : "", 0);
    is_set |= is_options;
  }
  if (file) fclose(file);
  if (!is_set) fprintf(edited, VARIABLE OPTION "%c", 0);
  fclose(edited);
  return (Bytes){text, size};
}
