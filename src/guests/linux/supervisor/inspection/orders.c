// The orders that read a process. Each ends with the report `seen`, which is empty if there was nothing to see.
#include "inspection.h"

#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

// Enough for the largest set, which has the tiles of AMX.
#define MOST_REGISTER_BYTES (16 << 10)

static void tell_seen(const void *bytes, ssize_t length) {
  TELL(Seen, .bytes = {bytes, greatest(0, length)});
}

// As in ../../inspect/inspector.ts.
static const char *state_of(const Thread *thread) {
  if (thread->state == HAS_LEFT) return "ended";
  if (thread->is_held) return "held";
  if (thread->state == RUNNABLE) return "runnable";
  return thread->call.syncs > 0 ? "syncs" : "waits";
}

void read_threads(void) {
  for (size_t at = 0; at < thread_count; at++) {
    const Thread *thread = threads[at];
    const Call *call = &thread->call;
    if (thread->state == GONE) continue;
    bool has_deadline = thread->state != RUNNABLE && due(call->deadline) != NEVER;
    TELL(SeenThread, .id = thread->id, .process = thread->process->id,
         .is_of_first = thread->process->id == ending.process, .is_beside = thread->process->origin != 0,
         .state = state_of(thread), .call = call->stage == FREE ? "" : call->name,
         .descriptor = call->stage == FREE ? -1 : call->subject,
         .left_us = has_deadline ? greatest(0, due(call->deadline) - now()) / MICROSECOND : -1);
  }
  tell_seen(NULL, 0);
}

void registers_as_seen(const Thread *thread, Registers *registers) {
  if (thread->call.stage == FREE) return get_registers(thread->id, registers);
  *registers = thread->registers;
  if (thread->call.stage == ANSWERED) finish_call(registers, thread->call.result, true);
}

void read_registers(const ReadRegistersOrder *order) {
  static uint64_t set[MOST_REGISTER_BYTES / sizeof(uint64_t)];
  const Thread *thread = thread_with((pid_t)order->thread);
  struct iovec place = {set, sizeof set};
  if (!thread || ptrace(PTRACE_GETREGSET, thread->id, order->set, &place) < 0) return tell_seen(NULL, 0);
  if (order->set != NT_PRSTATUS) return tell_seen(set, (ssize_t)place.iov_len);
  // Registers begins with this set.
  Registers general;
  registers_as_seen(thread, &general);
  tell_seen(&general, (ssize_t)place.iov_len);
}

void read_memory(const ReadMemoryOrder *order) {
  const Thread *thread = thread_with((pid_t)order->thread);
  char *bytes = allocate(order->length + 1);
  tell_seen(bytes, thread ? (ssize_t)memory_as_seen(thread, order->address, bytes, order->length) : 0);
  free(bytes);
}

static void censor_vector(uint64_t *words, ssize_t bytes) {
  for (ssize_t at = 0; at + 2 <= bytes / (ssize_t)sizeof *words; at += 2) {
    words[at + 1] = shown_auxiliary(words[at], words[at + 1]);
  }
}

void read_extent(const ReadExtentOrder *order) {
  static struct {
    int64_t offset;
    char bytes[16 * BLOCK_BYTES];
  } extent;
  int file = open(order->path, O_RDONLY | O_CLOEXEC);
  extent.offset = file < 0 ? -1 : lseek(file, order->offset, SEEK_DATA);
  ssize_t length = extent.offset < 0 ? 0 : pread(file, extent.bytes, sizeof extent.bytes, extent.offset);
  if (file >= 0) close(file);
  tell_seen(&extent, length > 0 ? length + (ssize_t)sizeof extent.offset : 0);
}

void read_about(const ReadAboutOrder *order) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, REAL_PROC "/%d/%s", (pid_t)order->thread, order->name);
  void *bytes = allocate(order->length + 1);
  ssize_t length = starts_with(order->name, "root/") ? -1 : readlink(path, bytes, order->length);
  int file = length < 0 ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  if (file >= 0) {
    ssize_t count = length = 0;
    while ((count = pread(file, (char *)bytes + length, order->length - length, order->offset + length)) > 0)
      length += count;
    close(file);
  }
  if (strcmp(order->name, "auxv") == 0) censor_vector(bytes, length);
  tell_seen(bytes, length);
  free(bytes);
}
