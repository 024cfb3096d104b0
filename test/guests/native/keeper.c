// The store of races.c with a thread that keeps a journal. After its fifth entry, the server ends as its argument says.
#define main serve_registers
#include "races/races.c"
#undef main

#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>

#define APART __attribute__((noinline))

int *volatile nowhere;

APART void note(int journal, int number) {
  dprintf(journal, "entry %d\n", number);
  if (number == 1) fsync(journal);
  fprintf(stderr, "noted %d\n", number);
}

APART bool fail(const char *how) {
  if (!strcmp(how, "segv")) *nowhere = 1;
  if (!strcmp(how, "exit")) exit(3);
  return strstr(how, "panic") && fprintf(stderr, "thread 'keeper' panicked at keeper.c:1:1:\nthe journal is full\n") > 0;
}

static void *keep(void *how) {
  int journal = open("journal", O_WRONLY | O_CREAT | O_TRUNC, 0644);
  int mapped = open("mapped", O_RDWR | O_CREAT, 0644);
  if (ftruncate(mapped, 4096) < 0 || fsync(mapped) < 0) return NULL;
  char *memory = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, mapped, 0);
  if (symlink("/assay/data/journal", "latest") == 0) sync();
  for (int number = 1;; number++) {
    usleep(100000);
    strcpy(memory + 100, "stored");
    note(journal, number);
    if (number == 5 && fail(how) && !strcmp(how, "panic")) exit(101);
  }
}

int main(int count, char **arguments) {
  pthread_t thread;
  pthread_create(&thread, NULL, keep, arguments[1]);
  return serve_registers(count, arguments);
}
