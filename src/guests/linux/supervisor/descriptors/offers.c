// Keeps the vDSO's offers true to the emulated descriptors of one process. Each is offered under one number only.
#include "descriptors.h"

#define MOST_OFFERED_BYTES (16 << 10)

static Emulated *outdated;
static pid_t owner;
static size_t arrived_bytes;

void withdraw_offers(void) {
  shortcuts->generation++;
  arrived_bytes = 0;
}

void outdate_offer(Emulated *emulated) {
  if (!emulated || !emulated->behaviour->offer || emulated->offered.link) return;
  Offer *offer = &shortcuts->offers[emulated->offered.as % MOST_OFFERS];
  if (offer->number == emulated->number) offer->kind = NO_OFFER;
  emulated->offered.next = outdated;
  emulated->offered.link = &outdated;
  if (outdated) outdated->offered.link = &emulated->offered.next;
  outdated = emulated;
  outdate_offer(emulated_numbered(emulated->offered.dependant));
}

void drop_offer(Emulated *emulated) {
  outdate_offer(emulated);
  Emulated *next = emulated->offered.next;
  if (!emulated->offered.link) return;
  *emulated->offered.link = next;
  if (next) next->offered.link = emulated->offered.link;
  emulated->offered.link = NULL;
}

bool offer_bytes(Offer *offer, Bytes unread) {
  if (unread.length > MOST_OFFERED_BYTES || arrived_bytes + unread.length > sizeof shortcuts->arrived) return false;
  if (unread.length > 0) memcpy(shortcuts->arrived + arrived_bytes, unread.at, unread.length);
  offer->unread_at = arrived_bytes;
  offer->unread = unread.length;
  arrived_bytes += unread.length;
  return true;
}

void renew_offers(const Thread *thread) {
  if (thread->process->id != owner || arrived_bytes + MOST_OFFERED_BYTES > sizeof shortcuts->arrived) withdraw_offers();
  owner = thread->process->id;
  while (outdated) {
    Emulated *emulated = outdated;
    drop_offer(emulated);
    int number = emulated->offered.as;
    const Descriptor *known = known_descriptor(thread, number);
    if (number >= MOST_OFFERS || !known || known->emulated != emulated) continue;
    Offer *offer = &shortcuts->offers[number];
    *offer = (Offer){.generation = shortcuts->generation,
                     .number = emulated->number,
                     .blocks = !(known->flags & O_NONBLOCK),
                     .watcher = only_watcher_of(emulated, number)};
    emulated->behaviour->offer(emulated, offer);
  }
}
