// The calls that close descriptors, and what follows for emulated ones.
#include "descriptors.h"

#include <linux/close_range.h>

static void close_emulated(Emulated *emulated) {
  drop_interests_in(emulated);
  if (emulated->behaviour->close) emulated->behaviour->close(emulated);
}

void close_abandoned(void) {
  if (!has_closed) return;
  has_closed = false;
  drop_abandoned(close_emulated);
}

// As on Linux, a call that waits holds its file open.
static void hold_subjects(const Thread *closer, unsigned first, unsigned last) {
  for (size_t at = 0; at < thread_count; at++) {
    Call *call = &threads[at]->call;
    bool waits = threads[at]->state != GONE && call->stage == TRAPPED && call->is_repeat && !call->is_made;
    if (!waits || threads[at]->process != closer->process || call->held || call->subject < 0) continue;
    if ((unsigned)call->subject < first || (unsigned)call->subject > last) continue;
    if (borrow(closer, call->subject).emulated) call->held = (int)MUST(copy_descriptor(closer, call->subject));
    return_borrowed();
  }
}

static long pass_closing(const Thread *thread, unsigned first, unsigned last) {
  hold_subjects(thread, first, last);
  bool is_emulated = first == last && is_known_as_emulated(thread, (int)first);
  if (first == last) forget_descriptor(thread, (int)first);
  else forget_descriptors();
  has_closed = true;
  return pass_change(is_emulated ? 0 : OF_CLOSING);
}

HANDLER(close, int number) {
  const Descriptor *known = known_descriptor(thread, number);
  const Emulated *closed = known ? known->emulated : NULL;
  thread->call.closes_remote_stream = closed && closed->behaviour->is_remote && closed->behaviour->is_remote(closed);
  return pass_closing(thread, number, number);
}

HANDLER(dup3, int from, int to) {
  return pass_closing(thread, to, to);
}

HANDLER(close_range, unsigned first, unsigned last, unsigned flags) {
  if (flags & CLOSE_RANGE_UNSHARE) distrust_descriptors();
  return pass_closing(thread, first, last);
}
