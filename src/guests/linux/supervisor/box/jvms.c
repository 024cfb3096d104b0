// Lets the simulator give a JVM options and files, however the node starts it. See ../../jvm/README.md.
#include "box.h"

#include <elf.h>

#define STACK_ALIGNMENT 16
#define WORD sizeof(uint64_t)

bool prepares_jvms;
// Whether copies with probes may cover the node's jars.
static bool may_be_covered;

static void read_link(const Thread *thread, const char *name, char target[PATH_MAX]) {
  char path[64];
  snprintf(path, sizeof path, REAL_PROC "/%d/%s", thread->id, name);
  target[greatest(0, readlink(path, target, PATH_MAX - 1))] = 0;
}

static Queue read_all(const Thread *thread, const char *name) {
  char piece[BLOCK_BYTES];
  Queue all = {0};
  FILE *file = open_about(thread->id, name);
  for (size_t count = 0; (count = fread(piece, 1, sizeof piece, file)) > 0;) enqueue(&all, (Bytes){piece, count});
  fclose(file);
  return all;
}

static bool has_no_other_jvm(const Process *process) {
  for (size_t at = 0; at < thread_count; at++) {
    if (threads[at]->state != GONE && threads[at]->process != process && threads[at]->process->is_jvm) return false;
  }
  return true;
}

static void add_word(Queue *words, uint64_t word) {
  enqueue(words, (Bytes){(char *)&word, WORD});
}

// Puts texts, each with a zero at its end, after the program's name. They take the place of the stack's vectors, which
// move down. /proc still shows the command line as it was given.
static void insert_arguments(Thread *thread, Bytes texts) {
  Address start = stack_pointer(&thread->registers);
  Address end = auxiliary_vector_of(thread);
  while (word_at(thread, end) != AT_NULL) end += 2 * WORD;
  end += 2 * WORD;
  Address texts_at = end - texts.length;
  uint64_t count = word_at(thread, start);
  for (size_t at = 0; at < texts.length; at++) count += texts.at[at] == 0;

  Queue words = {0};
  add_word(&words, count);
  add_word(&words, word_at(thread, start + WORD));
  for (size_t at = 0; at < texts.length; at += strlen(texts.at + at) + 1) add_word(&words, texts_at + at);
  for (Address at = start + 2 * WORD; at < end; at += WORD) add_word(&words, word_at(thread, at));
  Bytes vectors = front_of(&words);
  start = (texts_at - vectors.length) / STACK_ALIGNMENT * STACK_ALIGNMENT;
  if (!poke(thread, start, vectors.at, vectors.length) || !poke(thread, texts_at, texts.at, texts.length))
    fail("adding options for a JVM");
  free(words.bytes);
  move_stack(&thread->registers, start);
  set_registers(thread->id, &thread->registers);
}

void prepare_jvm(Thread *thread) {
  char program[PATH_MAX];
  char folder[PATH_MAX];
  if (!prepares_jvms || !thread->process->has_new_image) return;
  read_link(thread, "exe", program);
  thread->process->is_jvm = strcmp(basename(program), "java") == 0;
  bool is_after_last_jvm = may_be_covered && has_no_other_jvm(thread->process);
  if (!thread->process->is_jvm && !is_after_last_jvm) return;
  may_be_covered = thread->process->is_jvm;
  reveal_hidden();
  read_link(thread, "cwd", folder);
  Queue arguments = read_all(thread, "cmdline");
  Queue variables = read_all(thread, "environ");
  Answer options = ASK(Jvm, .program = program, .folder = folder, .args = front_of(&arguments),
                       .variables = front_of(&variables), .is_alone = has_no_other_jvm(thread->process));
  if (options.bytes.length > 0) insert_arguments(thread, options.bytes);
  free(arguments.bytes);
  free(variables.bytes);
}
