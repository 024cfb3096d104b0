// The kernel opens these files, under whatever name. The supervisor answers the reads.
#include "proc.h"

// The files of a process that are the same in every run, so that the program may read the real ones.
static const char *const STEADY[] = {"maps",    "cmdline",       "environ",         "comm",        "limits",  "auxv",
                                     "oom_adj", "oom_score_adj", "coredump_filter", "personality", "children"};

static struct stat *live;
static size_t live_count, live_capacity;

// The text that was last begun, so that its pieces fit together.
static struct {
  ino_t inode;
  Queue text;
} begun;

void add_live_text(const char *path) {
  live = grow(live, &live_capacity, live_count + 1, sizeof *live);
  MUST(stat(path, &live[live_count++]));
}

bool is_in_real_proc(const struct stat *status) {
  static struct stat proc;
  if (!proc.st_dev) MUST(stat(REAL_PROC, &proc));
  return status->st_dev == proc.st_dev;
}

bool is_described(int copy, const struct stat *status) {
  char path[PATH_MAX];
  if (!S_ISREG(status->st_mode) || status->st_size > 0) return false;
  for (size_t at = 0; at < live_count; at++) {
    if (live[at].st_dev == status->st_dev && live[at].st_ino == status->st_ino) return true;
  }
  if (!is_in_real_proc(status)) return false;
  path_of(copy, path);
  for (size_t at = 0; at < COUNT(STEADY); at++) {
    if (strcmp(basename(path), STEADY[at]) == 0) return is_environment_of_asan(path);
  }
  return true;
}

// The simulator edits stat, statm and status, and makes smaps from maps.
static const char *real_text(const char *path) {
  static char *text;
  static size_t capacity;
  char source[PATH_MAX];
  const char *name = basename(path);
  bool is_edited = strcmp(name, "stat") == 0 || strcmp(name, "statm") == 0 || strcmp(name, "status") == 0;
  if (!starts_with(path, REAL_PROC) || !(is_edited || starts_with(name, "smaps"))) return "";
  snprintf(source, sizeof source, "%.*s%s", (int)(name - path), path, is_edited ? name : "maps");
  FILE *file = fopen(source, "re");
  bool is_read = file && getdelim(&text, &capacity, 0, file) > 0;
  if (file) fclose(file);
  return is_read ? text : "";
}

Bytes description_of(int copy) {
  char path[PATH_MAX];
  pid_t process = 0;
  pid_t task = 0;
  path_of(copy, path);
  if (is_environment_of_asan(path)) return environment_without_leak_check(path);
  sscanf(path, REAL_PROC "/%d/task/%d", &process, &task);
  const Thread *about = thread_with(task ?: process);
  const char *state = !about || about->state == HAS_LEFT ? "Z" : about->state == RUNNABLE ? "R" : "S";
  Nanos cpu = !process ? machine_cpu : !about ? 0 : task ? about->cpu : about->process->cpu;
  Answer text =
      ASK(Describe, .path = path, .real = real_text(path), .state = state, .cpu_us = cpu / MICROSECOND,
          .children_cpu_us = about ? about->process->children_cpu / MICROSECOND : 0,
          .started_us = about ? about->process->started / MICROSECOND : 0, .nice = about ? about->priority.nice : 0,
          .processors = processor_count, .threads = (int64_t)thread_count, .last_pid = last_id);
  return text.result < 0 ? (Bytes){0} : text.bytes;
}

long read_description(Thread *thread, const Transfer *transfer) {
  const Descriptor *file = &transfer->descriptor;
  off_t offset = transfer->offset >= 0 ? transfer->offset : lseek(file->copy, 0, SEEK_CUR);
  // The kernel knows whether its process is gone.
  if (is_in_real_proc(&file->status) && pread(file->copy, &(char){0}, 1, 0) < 0 && errno == ESRCH) return -ESRCH;
  if (offset == 0 || begun.inode != file->status.st_ino) {
    Bytes text = description_of(file->copy);
    if (!text.at) return refuse(EIO, "reading a file of /proc that the simulator lacks");
    begun.inode = file->status.st_ino;
    dequeue(&begun.text, front_of(&begun.text).length);
    enqueue(&begun.text, text);
  }
  Bytes text = front_of(&begun.text);
  if (offset >= (off_t)text.length) return 0;
  long count = least(transfer->length, text.length - offset);
  if (!scatter(thread, transfer, text.at + offset, count)) return -EFAULT;
  if (transfer->offset < 0) lseek(file->copy, offset + count, SEEK_SET);
  return count;
}
