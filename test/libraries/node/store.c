#include "node.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static struct cell { char *key, *value; } * cells;
static size_t cell_count;
// Of all commands so far.
static uint64_t hash;
static unsigned delay_ms, delayed;

unsigned store_slow_down(unsigned ms) {
  delay_ms = ms;
  return delayed;
}

void store_delay(void) {
  if (delay_ms == 0) return;
  delayed++;
  usleep(1000 * delay_ms);
}

static struct cell *find(const char *key) {
  for (size_t place = cell_count; place-- > 0;)
    if (strcmp(cells[place].key, key) == 0) return &cells[place];
  return NULL;
}

static const char *get(const char *key) {
  const struct cell *cell = find(key);
  return cell == NULL ? "null" : cell->value;
}

static void put(const char *key, const char *value) {
  struct cell *cell = find(key);
  if (cell == NULL) {
    cells = realloc(cells, ++cell_count * sizeof *cells);
    cell = &cells[cell_count - 1];
    *cell = (struct cell){.key = strdup(key)};
  }
  free(cell->value);
  cell->value = strdup(value);
}

uint64_t hash_of(uint64_t sum, const void *data, size_t size) {
  for (size_t place = 0; place < size; place++) sum = (sum ^ ((const unsigned char *)data)[place]) * 0x100000001b3;
  return sum;
}

uint64_t store_digest(void) {
  uint64_t digest = hash;
  for (const struct cell *cell = cells; cell < cells + cell_count; cell++)
    digest = hash_of(hash_of(digest, cell->key, strlen(cell->key) + 1), cell->value, strlen(cell->value) + 1);
  return digest;
}

const char *store_apply(uint64_t index, const char *command) {
  static char *before;
  store_delay();
  hash = hash_of(hash, command, strlen(command));
  // A digest in a trace has 53 bits.
  record_apply(index, hash >> 11);

  char *words = strdup(command), *rest = words + 1;
  const char *verb = strsep(&rest, "/"), *key = strsep(&rest, "/"), *value = strsep(&rest, "/");
  assert(key != NULL);
  free(before);
  before = strdup(get(key));
  if (strcmp(verb, "write") == 0) put(key, value);
  else if (strcmp(verb, "cas") == 0 && strcmp(before, value) == 0) put(key, rest);
  free(words);
  return before;
}

const char *store_read(const char *command) {
  return get(strrchr(command, '/') + 1);
}

char *store_dump(void) {
  store_delay();
  char *dump;
  size_t size;
  FILE *text = open_memstream(&dump, &size);
  fprintf(text, "%" PRIu64, hash);
  for (size_t place = 0; place < cell_count; place++) fprintf(text, "/%s/%s", cells[place].key, cells[place].value);
  fclose(text);
  return dump;
}

void store_load(const char *dump, size_t size) {
  store_delay();
  for (; cell_count > 0; cell_count--) {
    free(cells[cell_count - 1].key);
    free(cells[cell_count - 1].value);
  }
  char *words = strndup(dump, size), *rest = words;
  hash = strtoull(strsep(&rest, "/"), NULL, 10);
  while (rest != NULL) {
    const char *key = strsep(&rest, "/"), *value = strsep(&rest, "/");
    assert(value != NULL);
    put(key, value);
  }
  free(words);
}
