// The rules of a leader: OneLeader, ElectionQuorum, OneValue and ChosenKept.
import type { FactMessage } from '../../core/contracts/message-log.js';
import type { Proposal } from '../../core/contracts/quorum-facts.js';
import { electorsOf, mayKnowChosen } from './backers.js';
import { type EpochRecord, type Instance, latestFirst, type Offer, type SlotRecord } from './instance.js';
import { checkReportsUsed } from './reports.js';

export function onLed(instance: Instance, epoch: EpochRecord, message: FactMessage): void {
  const { context } = instance;
  const { from: node } = message;
  const isNew = !instance.leaders.has(epoch);
  const rival = instance.leaders.rivalOf(epoch, { node, message });
  if (isNew) context.checked('OneLeader');
  else if (!rival || epoch.rivals.has(node)) return;
  else {
    epoch.rivals.add(node);
    context.report('OneLeader', `${rival.node} and ${node} both led ${epoch.name}`, [rival.message, message]);
  }
  checkElection(instance, epoch, message);
}

/**
 * Whether a proposal shows that its sender leads. A follower may pass on what was proposed before: along a ring, or to a
 * node that catches up.
 */
export function showsLeader(instance: Instance, epoch: EpochRecord, message: FactMessage): boolean {
  const { context } = instance;
  const { from: node, facts, isCounted } = message;
  if (context.settings.traits.hasRaftLog || (instance.leaderOf(epoch) ?? node) === node) return true;
  const { slot, values = [] } = facts?.proposed ?? {};
  const isNew = (value: number, position: number): boolean =>
    slot !== undefined && instance.slotOf(slot + position)?.offers.every((offer) => offer.value !== value) === true;
  const isSure = !isCounted && !context.slotless && !context.hadUnknown('to', node, epoch.beganUs);
  if (isSure && values.some(isNew)) return true;
  const last = slot === undefined || isCounted ? Number.POSITIVE_INFINITY : slot + values.length - 1;
  epoch.relayed.set(node, Math.max(last, epoch.relayed.get(node) ?? last));
  return false;
}

function checkElection(instance: Instance, epoch: EpochRecord, message: FactMessage): void {
  const { context } = instance;
  const { from: node } = message;
  const { nodes, leastQuorum, traits } = context.settings;
  const backers = electorsOf(instance, epoch, node);
  const isElected = backers.length >= leastQuorum('election');
  if (!traits.hasRaftLog) {
    const earlier = (): EpochRecord[] => [...instance.epochs.values()].filter((other) => other.isBefore(epoch));
    // Nothing can have been accepted before the first epoch, so its leader may be fixed in advance.
    if (!context.seen.promise || (!epoch.request && earlier().length === 0)) return;
    if (!isElected && !epoch.request && epoch.promises.size === 0 && mayHaveEnded(instance, earlier())) {
      context.appointed ??= `${node} led ${epoch.name} without an election`;
      return;
    }
  }
  context.checked('ElectionQuorum');
  if (isElected) return;
  const title = `${node} led ${epoch.name} with the promises of at most ${backers.length} of ${nodes.length} nodes`;
  context.report('ElectionQuorum', title, [epoch.request, ...promisesOf(epoch, message), message]);
}

/**
 * Whether the last proposal of these epochs may be chosen. It may then have ended their configuration, and have named the
 * first leader of the next (Viewstamped Replication Revisited §7.1.1).
 */
function mayHaveEnded(instance: Instance, epochs: readonly EpochRecord[]): boolean {
  const [{ lastSlot } = {}] = epochs.filter((each) => each.lastSlot !== undefined).sort(latestFirst);
  if (instance.context.slotless) return true;
  return lastSlot !== undefined && (!!instance.slots.get(lastSlot)?.chosen || mayKnowChosen(instance, lastSlot));
}

export function onProposed(
  instance: Instance,
  epoch: EpochRecord,
  message: FactMessage,
  { slot: first = 0, values, after }: Proposal<number>,
): void {
  const { context } = instance;
  const { isCounted } = message;
  if (after !== undefined && !isCounted) checkGap(instance, epoch, message, after, first);
  for (const [position, given] of values.entries()) {
    const [slot, value] = [first + position, isCounted ? Number.NaN : given];
    const record = instance.slotOf(slot);
    const own = instance.offerOf(epoch, slot);
    if (own && !Number.isNaN(own.value)) {
      if (Number.isNaN(value)) continue;
      context.checked('OneValue');
      if (own.value === value) continue;
      const title = `${message.from} proposed a second value for ${instance.slotName(slot)} in ${epoch.name}`;
      context.settings.onFinding({ rule: 'OneValue', slot, title, messages: [own.message, message] });
      // Entries after a wrong one are not trusted, or an honest sender would be blamed next.
      if (context.settings.traits.hasRaftLog) return;
      continue;
    }
    if (!record) continue;
    const offer = own ? Object.assign(own, { value, message }) : { epoch, value, message, reached: [] };
    if (!own) {
      if (record.offers.push(offer) === 1) instance.open.add(slot);
      epoch.uncommitted.add(slot);
      epoch.lastSlot = Math.max(slot, epoch.lastSlot ?? slot);
    }
    if (Number.isNaN(value) || (record.offers.length === 1 && !record.chosen)) continue;
    if (!record.chosen) checkReportsUsed(instance, epoch, message.from, slot);
    checkChosenKept(instance, slot, offer, record.chosen ?? chosenInSilence(instance, slot, record, offer));
  }
}

/** A value is chosen once a quorum has accepted it, even if nobody has learned that. */
function chosenInSilence(instance: Instance, slot: number, { offers }: SlotRecord, later: Offer): SlotRecord['chosen'] {
  const { context } = instance;
  for (const { epoch, value, message } of offers) {
    if (!epoch.isBefore(later.epoch) || Number.isNaN(value)) continue;
    const acceptances = context.settings.nodes
      .map((node) => instance.acceptance('sent', node, epoch, slot))
      .filter((each) => context.binds(each));
    if (acceptances.length >= context.settings.sureQuorum()) return { epoch, value, by: [message, ...acceptances] };
  }
  return undefined;
}

export function checkChosenKept(
  instance: Instance,
  slot: number,
  { epoch, value, message }: Offer,
  chosen: SlotRecord['chosen'],
): void {
  if (chosen?.value === undefined || Number.isNaN(value) || !chosen.epoch.isBefore(epoch)) return;
  instance.context.checked('ChosenKept');
  if (chosen.value === value) return;
  const commit = chosen.by.at(-1);
  if (commit && commit.sentUs > message.sentUs) {
    // The proposal was free when it was made.
    const late = `${commit.from} committed ${instance.slotName(slot)} in ${chosen.epoch.name}, although ${epoch.name} had proposed another value`;
    instance.context.report('ChosenKept', late, [...promisesOf(epoch, message), message, ...chosen.by]);
    return;
  }
  const title = `${message.from} proposed another value for ${instance.slotName(slot)} in ${epoch.name} than the one chosen in ${chosen.epoch.name}`;
  instance.context.report('ChosenKept', title, [...chosen.by, ...promisesOf(epoch, message), message]);
}

/** A log that goes from `after` straight to `slot` has nothing in between. */
function checkGap(instance: Instance, epoch: EpochRecord, message: FactMessage, after: number, slot: number): void {
  if (slot > after + 1 && instance.chosen.slots.length > 0) instance.context.checked('ChosenKept');
  const skipped = instance.chosen.firstAfter(after) ?? slot;
  const { chosen } = instance.slots.get(skipped) ?? {};
  if (skipped >= slot || !chosen || epoch.isBefore(chosen.epoch)) return;
  const title = `${message.from} sent ${message.to} a log without ${instance.slotName(skipped)} in ${epoch.name}, although that was chosen in ${chosen.epoch.name}`;
  instance.context.report('ChosenKept', title, [...chosen.by, ...promisesOf(epoch, message), message]);
}

function promisesOf({ promises }: EpochRecord, { from }: FactMessage): Iterable<FactMessage> {
  return promises.get(from)?.values() ?? [];
}
