// Gives its argument to libvoidstar.so, as an SDK does.
#include <dlfcn.h>
#include <string.h>

int main(int count, char **words) {
  void *library = dlopen("/usr/lib/libvoidstar.so", RTLD_NOW);
  if (!library || count != 2) return 1;
  unsigned long (*get_random)(void) = dlsym(library, "fuzz_get_random");
  void (*json_data)(const char *, size_t) = dlsym(library, "fuzz_json_data");
  void (*flush)(void) = dlsym(library, "fuzz_flush");
  if (get_random() == get_random()) return 1;
  json_data(words[1], strlen(words[1]));
  flush();
}
