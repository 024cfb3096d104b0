// The program that $ANTITHESIS_STOP_FAULTS names. It needs nothing of the image.
//
//   stop-faults SECONDS        asks for a time without faults, and waits until all is healed
//   stop-faults --healed PID   is run by Assay, and ends that wait
//
// It asks through the file for assertions, since a command may discard its child's output.
#include "sdk-lines.h"

// A process that has taken over the id ignores this signal.
enum { SIGURG = 23, SIG_BLOCK = 0, MOST_SECONDS = 120 };

static char words[4096];
static char digits[24];
static struct piece pieces[5];
static int piece_count;

static const char *after(const char *word) {
  while (*word++) continue;
  return word;
}

static void add(const char *text) {
  pieces[piece_count].bytes = text;
  pieces[piece_count++].size = after(text) - 1 - text;
}

static int is_number(const char *word) {
  int points = 0, length = 0;
  for (; word[length]; length++) {
    if (word[length] == '.') points++;
    else if (word[length] < '0' || word[length] > '9') return 0;
  }
  return points < 2 && length > points;
}

static int is_same(const char *word, const char *other) {
  while (*word && *word == *other) word++, other++;
  return *word == *other;
}

static int ask(const char *seconds) {
  static const unsigned long signals = 1UL << (SIGURG - 1);
  static const long one_second[] = {1, 0};
  char *pid = digits + sizeof digits - 1;
  for (long left = call(GETPID, 0, 0, 0, 0); left > 0; left /= 10) *--pid = '0' + left % 10;
  call(SIGPROCMASK, SIG_BLOCK, (long)&signals, 0, sizeof signals);
  add("{\"assay_stop_faults\":{\"seconds\":\"");
  add(seconds);
  add("\",\"pid\":");
  add(pid);
  add("}}\n");
  if (!append_line(pieces, piece_count)) return 1;
  for (int waits = 0; waits < MOST_SECONDS; waits++)
    if (call(SIGTIMEDWAIT, (long)&signals, 0, (long)one_second, sizeof signals) == SIGURG) break;
  return 0;
}

static int wake(const char *word) {
  long pid = 0;
  while (*word) pid = 10 * pid + *word++ - '0';
  return pid <= 0 || call(KILL, pid, SIGURG, 0, 0) < 0;
}

static int run(void) {
  // Only assembly could find the arguments on the stack, and tcc has none for arm64.
  call(READ, call(OPENAT, AT_FDCWD, (long)"/proc/self/cmdline", 0, 0), (long)words, sizeof words - 3, 0);
  const char *first = after(words);
  if (is_number(first)) return ask(first);
  if (is_same(first, "--healed")) return wake(after(first));
  add("usage: $ANTITHESIS_STOP_FAULTS SECONDS\n");
  call(WRITEV, 2, (long)pieces, piece_count, 0);
  return 2;
}

#if defined __x86_64__ && !defined __TINYC__
__attribute__((force_align_arg_pointer))
#endif
void _start(void) { call(EXIT_GROUP, run(), 0, 0, 0); }
