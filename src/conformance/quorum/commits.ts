// The rules of a commit: CommitQuorum and Agreement.
import type { FactMessage } from '../../core/contracts/message-log.js';
import type { QuorumFacts } from '../../core/contracts/quorum-facts.js';
import { backersOf } from './backers.js';
import { type EpochRecord, type Instance, latestFirst } from './instance.js';
import { checkChosenKept } from './leaders.js';

/** @param epoch that of the message */
export function onCommitted(
  instance: Instance,
  epoch: EpochRecord | undefined,
  message: FactMessage,
  { slot, upTo, value }: NonNullable<QuorumFacts<number>['committed']>,
): void {
  const { seen } = instance.context;
  const ownValue = (each: number): number | undefined => {
    const { value: own = Number.NaN } = instance.offerOf(epoch, each) ?? {};
    return Number.isNaN(own) ? undefined : own;
  };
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
  const offers = record.offers.filter(
    (offer) => value === undefined || offer.value === value || Number.isNaN(offer.value),
  );
  seen.committedValue ||= offers.some((offer) => offer.value === value);
  // The lines may give a commit's value in another form than a proposal's.
  if (offers.length === 0 && !seen.committedValue) return;
  const candidates = offers.map(({ epoch }) => epoch).sort(latestFirst);
  const hasQuorum = (each: EpochRecord): boolean =>
    backersOf(instance, each, slot, message).length >= settings.leastQuorum('commit');
  // A new leader does not send the part of a whole log that its followers have.
  const silent = (): EpochRecord[] => [...instance.epochs.values()].filter((each) => !instance.offerOf(each, slot));
  const founded = context.slotless
    ? [...candidates, ...silent()].sort(latestFirst).find(hasQuorum)
    : (candidates.find(hasQuorum) ?? (seen.wholeLogs ? silent().findLast(hasQuorum) : undefined));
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
    value: value ?? (!context.slotless && (isClear || isOnly) ? offer?.value : undefined),
    by,
  };
  instance.chosen.add(slot);
  for (const each of record.offers) checkChosenKept(instance, slot, each, record.chosen);
}
