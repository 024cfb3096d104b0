// Finds out what a descriptor is, through a copy. What it learns of emulated ones and logs is kept for the next call.
#include "descriptors.h"

#include <sys/sysmacros.h>

static int borrowed[8];
static size_t borrowed_count;
// What is kept holds only while it has this generation.
static uint64_t generation = 1;
static bool is_distrusted;

static DescriptorKind kind_of(Descriptor *descriptor) {
  const struct stat *status = &descriptor->status;
  if (descriptor->flags & O_PATH) return PLAIN;
  switch (status->st_mode & S_IFMT) {
    case S_IFREG:
    case S_IFDIR:
      return STORED;
    case S_IFCHR:
      return status->st_rdev == makedev(1, 8) || status->st_rdev == makedev(1, 9) ? RANDOM : PLAIN;
    case S_IFSOCK:
      descriptor->emulated = emulated_with(status);
      return descriptor->emulated ? EMULATED : CHANNEL;
    default:
      descriptor->stream = stream_of(status);
      return descriptor->stream ? LOG : CHANNEL;
  }
}

static Descriptor *kept(Process *process, int number) {
  return (size_t)number < process->descriptor_capacity ? &process->descriptors[number] : NULL;
}

int close_later(int descriptor) {
  if (borrowed_count == COUNT(borrowed)) fail("too many borrowed descriptors");
  return borrowed[borrowed_count++] = descriptor;
}

static Descriptor describe(int copy) {
  Descriptor descriptor = {.copy = copy, .flags = fcntl(copy, F_GETFL)};
  MUST(fstat(copy, &descriptor.status));
  descriptor.kind = kind_of(&descriptor);
  channels_version += descriptor.kind == CHANNEL;
  outdate_offer(descriptor.emulated);
  return descriptor;
}

const Descriptor *known_descriptor(const Thread *thread, int number) {
  const Descriptor *known = kept(thread->process, number);
  return known && known->generation == generation ? known : NULL;
}

static Descriptor use(const Descriptor *descriptor, int number) {
  outdate_offer(descriptor->emulated);
  if (descriptor->emulated) descriptor->emulated->offered.as = number;
  return *descriptor;
}

Descriptor keep_descriptor(const Thread *thread, int number, Descriptor descriptor) {
  Process *process = thread->process;
  descriptor.copy = -1;
  descriptor.generation = is_distrusted ? 0 : generation;
  process->descriptors = grow(process->descriptors, &process->descriptor_capacity, number + 1, sizeof descriptor);
  return process->descriptors[number] = use(&descriptor, number);
}

Descriptor borrow(const Thread *thread, int number) {
  Descriptor *known = kept(thread->process, number);
  if (known && known->generation == generation) {
    known->is_new = false;
    return use(known, number);
  }
  int copy = copy_descriptor(thread, number);
  if (copy < 0) return (Descriptor){.kind = INVALID, .copy = copy};
  Descriptor descriptor = describe(close_later(copy));
  return descriptor.kind == EMULATED || descriptor.kind == LOG ? keep_descriptor(thread, number, descriptor)
                                                               : descriptor;
}

Descriptor borrow_subject(Thread *thread, int number) {
  thread->call.subject = number;
  return thread->call.held ? describe(thread->call.held) : borrow(thread, number);
}

void return_borrowed(void) {
  while (borrowed_count > 0) close(borrowed[--borrowed_count]);
}

bool is_known_as_emulated(const Thread *thread, int number) {
  const Descriptor *known = known_descriptor(thread, number);
  return known && known->emulated && !known->is_new;
}

int stream_behind(const Thread *thread, int number) {
  bool is_usual = number == STDOUT_FILENO || number == STDERR_FILENO;
  if (!is_usual && !known_descriptor(thread, number)) return 0;
  int stream = borrow(thread, number).stream;
  return_borrowed();
  return stream;
}

void forget_descriptor(const Thread *thread, int number) {
  Descriptor *known = kept(thread->process, number);
  if (known && known->generation == generation) outdate_offer(known->emulated);
  if (known) known->generation = 0;
}

void forget_descriptors(void) {
  generation++;
  withdraw_offers();
}

void distrust_descriptors(void) {
  is_distrusted = true;
  forget_descriptors();
}

void *emulated_as(const Descriptor *descriptor, const Behaviour *behaviour) {
  return descriptor->emulated && descriptor->emulated->behaviour == behaviour ? descriptor->emulated : NULL;
}

long wrong_kind(const Descriptor *descriptor) {
  return descriptor->kind == INVALID || descriptor->flags & O_PATH ? -EBADF : -EINVAL;
}

unsigned real_events(int descriptor, unsigned wanted) {
  struct pollfd one = {.fd = descriptor, .events = (short)wanted};
  while (poll(&one, 1, 0) < 0 && errno == EINTR) continue;
  return (unsigned short)one.revents;
}
