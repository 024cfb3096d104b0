// Finds promises and acceptances that cannot be durable, because their node has completed no sync since the request came.
// That breaks no rule until a power failure follows.
import type { FactMessage } from '../../core/contracts/message-log.js';
import type { Slots } from '../../core/contracts/quorum-facts.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { EpochRecord, Instance } from './instance.js';

/** At least this many new values are remembered until a node accepts them, and at most twice as many. */
const KEPT_VALUES = 2048;

export function noteHeard({ context: { settings } }: Instance, epoch: EpochRecord, message: FactMessage): void {
  const acceptor = epoch.of(message.to);
  const promiseIsVote = settings.traits.hasRaftLog;
  const asker = promiseIsVote ? message.from : undefined;
  // A node that has heard of the epoch in another way may have stored it then. Unless a promise is a vote, it may even have
  // begun the epoch itself, so NaN switches the check off.
  if (!message.facts?.asked) acceptor.syncsWhenTold ??= promiseIsVote ? settings.syncsOf?.(message.to) : Number.NaN;
  else if (!acceptor.syncsWhenAsked.has(asker))
    acceptor.syncsWhenAsked.set(asker, acceptor.syncsWhenTold ?? settings.syncsOf?.(message.to));
}

/** A node that has begun an epoch by itself has stored it then, and needs no sync when another asks for it. */
export function noteSaid({ context }: Instance, epoch: EpochRecord, { from }: FactMessage): void {
  if (!context.settings.traits.hasRaftLog) epoch.of(from).syncsWhenTold ??= Number.NaN;
}

export function checkPromiseSynced(instance: Instance, epoch: EpochRecord, message: FactMessage): void {
  const { syncsWhenAsked } = epoch.of(message.from);
  const asker = instance.context.settings.traits.hasRaftLog ? message.to : undefined;
  if (isUnsynced(instance, message, syncsWhenAsked.get(asker)))
    report(instance, message, 'vote', `promised ${epoch.name}`);
  // A repeated promise needs no sync.
  syncsWhenAsked.set(asker, undefined);
}

export function noteValue(instance: Instance, epoch: EpochRecord, node: NodeId, slot: number): void {
  const { syncsOf, traits } = instance.context.settings;
  const own = syncsOf && instance.offerOf(epoch, slot);
  const syncs = own && syncsOf(node);
  if (syncs === undefined) return;
  // The node may have stored the same value before, or may keep that of a later epoch, unless values keep their epochs.
  const offers = traits.hasRaftLog ? undefined : instance.slots.get(slot)?.offers;
  if (
    offers?.some(
      (offer) =>
        offer !== own && (offer.value === own?.value || epoch.isBefore(offer.epoch) || instance.context.slotless),
    )
  )
    return;
  const { fresh } = epoch.of(node);
  if (fresh.push({ slot, syncs }) > 2 * KEPT_VALUES) fresh.splice(0, KEPT_VALUES);
}

export function checkAcceptanceSynced(
  instance: Instance,
  epoch: EpochRecord,
  message: FactMessage,
  { slot, upTo }: Slots,
): void {
  const { fresh } = epoch.of(message.from);
  const at = fresh.findLastIndex((each) => (slot === undefined ? each.slot <= upTo : each.slot === slot));
  const last = fresh[at];
  if (!last) return;
  const first = slot === undefined ? 0 : at;
  fresh.splice(first, at + 1 - first);
  if (isUnsynced(instance, message, last.syncs))
    report(instance, message, 'acknowledgement', `accepted ${instance.slotName(last.slot)} in ${epoch.name}`);
}

function isUnsynced({ context }: Instance, { from }: FactMessage, syncs: number | undefined): boolean {
  return syncs !== undefined && syncs === context.settings.syncsOf?.(from);
}

/** The last report of each kind is of the first answer under load, where a hunt can follow it with a fault. */
function report({ context }: Instance, message: FactMessage, place: string, did: string): void {
  if ((context.unsyncedUs.get(place) ?? -1) >= (context.settings.loadUs?.() ?? 0)) return;
  context.unsyncedUs.set(place, message.sentUs);
  const title = `${message.from} ${did}, although it had completed no sync since the request came`;
  context.settings.onFinding({ rule: 'PersistentBeforeAnswer', place, title, messages: [message] });
}
