// The store of races.c. Built with FORGETS, it drops its values twice a second, and says so.
#define main serve_for_ever
#include "../races/races.c"
#undef main

void drop_values(void) {
  fprintf(stderr, "{\"level\":\"warn\",\"msg\":\"dropped %d values\",\"data\":\"dGhlIGtleSBpcyBoZXJl\"}\n", KEYS);
  memset(values, 0, sizeof values);
}

static void *keep_house(void *unused) {
  for (;;) {
    usleep(500000);
    fprintf(stderr, "keeping house\n");
    if (FORGETS) drop_values();
  }
  return unused;
}

int main(int count, char **arguments) {
  pthread_t thread;
  pthread_create(&thread, NULL, keep_house, NULL);
  return serve_for_ever(count, arguments);
}
