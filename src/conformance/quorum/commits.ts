// The rules of a commit: CommitQuorum and Agreement.
import { compareEpochs, type FactMessage, type QuorumFacts } from '../../core/contracts/quorum-facts.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { EpochRecord, Instance } from './instance.js';
import { checkChosenKept } from './leaders.js';

/** @param epoch that of the message */
export function onCommitted(
  instance: Instance,
  epoch: EpochRecord | undefined,
  message: FactMessage,
  { slot, upTo, value }: NonNullable<QuorumFacts<number>['committed']>,
): void {
  const { seen } = instance.context;
  const ownValue = (each: number): number | undefined => instance.offerOf(epoch, each)?.value;
  const isLeader = epoch !== undefined && instance.leaderOf(epoch) === message.from;
  seen.commit = true;
  if (slot !== undefined) commit(instance, message, slot, value ?? (isLeader ? ownValue(slot) : undefined));
  else if (isLeader && seen.wholeLogs)
    for (const each of epoch.uncommitted.takeUpTo(upTo)) commit(instance, message, each, ownValue(each));
  // With holes, a leader may have learned that another value than its own was chosen.
  else for (const each of instance.open.takeUpTo(upTo)) commit(instance, message, each, undefined);
}

function commit(instance: Instance, message: FactMessage, slot: number, value: number | undefined): void {
  const { context } = instance;
  const { seen, settings } = context;
  const record = value === undefined ? instance.slots.get(slot) : instance.slotOf(slot);
  if (!record || !instance.latest) return;
  if (record.chosen) {
    const { value: first, by } = record.chosen;
    if (value === undefined || first === undefined) return;
    context.checked('Agreement');
    const title = `${message.from} committed another value for ${instance.slotName(slot)} than ${by.at(-1)?.from} had`;
    if (value !== first)
      context.report('Agreement', title, [
        ...by,
        record.offers.find((offer) => offer.value === value)?.message,
        message,
      ]);
    return;
  }
  const offers = record.offers.filter((offer) => offer.value === (value ?? offer.value));
  seen.committedValue ||= value !== undefined && offers.length > 0;
  // The lines may give a commit's value in another form than a proposal's.
  if (offers.length === 0 && !seen.committedValue) return;
  const byEpoch = (one: EpochRecord, other: EpochRecord): number => (one.isBefore(other) ? 1 : -1);
  const candidates = offers.map(({ epoch }) => epoch).sort(byEpoch);
  const hasQuorum = (each: EpochRecord): boolean =>
    backersOf(instance, each, slot, message).length >= settings.leastQuorum('commit');
  // A new leader does not send the part of a whole log that its followers have.
  const inheriting = (): EpochRecord[] =>
    seen.wholeLogs ? [...instance.epochs.values()].filter((each) => !instance.offerOf(each, slot)) : [];
  const founded = candidates.find(hasQuorum) ?? inheriting().findLast(hasQuorum);
  const epoch = founded ?? candidates[0] ?? instance.latest;
  const offer = instance.offerOf(epoch, slot);
  const acceptances = settings.nodes.flatMap((node) => instance.acceptance('arrived', node, epoch, slot) ?? []);
  const by = [...(offer ? [offer.message] : []), ...acceptances, message];
  const isJudged =
    seen.acceptance && (offers.length > 0 || (record.offers.length > 0 && context.unknownUs.to.size === 0));
  if (isJudged) context.checked('CommitQuorum');
  if (isJudged && !founded) {
    const backers = `at most ${offer ? backersOf(instance, epoch, slot, message).length : 0} of ${settings.nodes.length} nodes`;
    context.report(
      'CommitQuorum',
      `${message.from} committed ${instance.slotName(slot)}, which ${backers} had accepted in ${epoch.name}`,
      by,
    );
  }
  // Unknown messages may make any epoch seem to have a quorum, and may hold other proposals.
  const isClear = founded !== undefined && context.unknownUs.to.size === 0;
  const isOnly =
    record.offers.every((each) => each.value === offer?.value) &&
    !(['from', 'to'] as const).some((direction) =>
      context.hadUnknown(direction, message.from, offer?.message.sentUs ?? 0),
    );
  record.chosen = {
    epoch: founded || isJudged ? epoch : instance.latest,
    value: value ?? (isClear || isOnly ? offer?.value : undefined),
    by,
  };
  instance.chosen.add(slot);
  for (const each of record.offers) checkChosenKept(instance, slot, each, record.chosen);
}

/** The nodes of which somebody may know that they have accepted a slot in an epoch. */
function backersOf(instance: Instance, epoch: EpochRecord, slot: number, commit?: FactMessage): NodeId[] {
  const { context } = instance;
  const leader = instance.leaderOf(epoch);
  // The promises for a later epoch tell of acceptances whose own messages were lost.
  const isOwnCount =
    commit?.facts?.epoch !== undefined &&
    compareEpochs(commit.facts.epoch, epoch.epoch) === 0 &&
    commit.from === leader &&
    !context.hadUnknown('to', leader, epoch.beganUs);
  const isReported = epoch !== instance.latest && !isOwnCount;
  return context.settings.nodes.filter(
    (node) =>
      node === leader ||
      epoch.rivals.has(node) ||
      instance.acceptance('arrived', node, epoch, slot) ||
      epoch.of(node).unplaced.has(slot) ||
      ((isReported || node === commit?.from) &&
        (epoch.of(node).reached >= slot || context.hadUnknown('to', node, epoch.beganUs))) ||
      context.hadUnknown('from', node, epoch.beganUs),
  );
}

export function mayKnowChosen(instance: Instance, slot: number): boolean {
  const least = instance.context.settings.leastQuorum('commit');
  return !!instance.slots.get(slot)?.offers.some(({ epoch }) => backersOf(instance, epoch, slot).length >= least);
}
