// The rule of what a promise reports: PromiseComplete.
import type { FactMessage } from '../../core/contracts/message-log.js';
import { compareEpochs, type QuorumFacts, showEpoch } from '../../core/contracts/quorum-facts.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { electorsOf, mayKnowChosen } from './backers.js';
import type { JudgeContext } from './context.js';
import type { EpochRecord, Instance, Report } from './instance.js';

type Log = NonNullable<QuorumFacts['log']>;

/** @param epoch that of the message */
export function checkLog(instance: Instance, epoch: EpochRecord | undefined, message: FactMessage, log: Log): void {
  const { context } = instance;
  const { from: node } = message;
  const had = instance.logs.get(node);
  // A message may be written long after it was made, but not by a later process, nor before an acceptance that it forbids.
  const isDue = had && (context.hasRestartedSince(had.message) || (!!epoch && had.epoch.isBefore(epoch)));
  if (isDue && isUnchanged(context, had.message)) {
    context.checked('PromiseComplete');
    const reported = `a log up to ${instance.slotName(log.upTo)} from ${context.settings.words.epoch} ${showEpoch(log.epoch)}`;
    const title = `${node} reported ${reported}, although it had accepted ${instance.slotName(had.upTo)} in ${had.epoch.name}`;
    if ((compareEpochs(log.epoch, had.epoch.epoch) || log.upTo - had.upTo) < 0)
      context.report('PromiseComplete', title, [had.message, message]);
  }
  checkInherited(instance, message, log);
}

function isUnchanged(context: JudgeContext, acceptance: FactMessage): boolean {
  return context.binds(acceptance) && !context.hadUnknown('to', acceptance.from, acceptance.sentUs);
}

/** A node that has stored an epoch without its log may be elected before those that have the log. */
function checkInherited(instance: Instance, message: FactMessage, log: Log): void {
  const { context } = instance;
  const { from: node } = message;
  const begun = instance.inherited.get(node);
  if (!begun || compareEpochs(log.epoch, begun.epoch.epoch) !== 0) return;
  const { sentUs } = begun.message;
  if (sentUs <= (context.forgotUs.get(node) ?? -1) || context.hadUnknown('to', node, sentUs)) return;
  context.checked('PromiseComplete');
  const title = `${node} reported a log of ${begun.epoch.name} that ends at ${instance.slotName(log.upTo)}, although its leader began with ${instance.slotName(begun.upTo)}`;
  if (log.upTo < begun.upTo) context.report('PromiseComplete', title, [begun.message, message]);
}

/**
 * Notes what a promise tells of a log with holes. It may come in parts, so an entry that it lacks is judged only by
 * {@link checkReportsUsed}.
 *
 * @param entries undefined if the lines do not say what the message reports
 */
export function noteReport(
  instance: Instance,
  epoch: EpochRecord,
  message: FactMessage,
  entries: QuorumFacts['entries'],
): void {
  const acceptor = epoch.of(message.from);
  const known = acceptor.report;
  // What an earlier process has reported to nobody does not make up for what this one has lost.
  const isVoid = !known || (!known.hasArrived && instance.context.hasRestartedSince(known.message));
  const report = isVoid ? { message, owed: new Map(), told: new Map(), isOpaque: false, hasArrived: false } : known;
  acceptor.report = Object.assign(report, { message, isOpaque: report.isOpaque || !entries });
  if (!entries) return;
  if (isVoid) noteOwed(instance, epoch, report);
  for (const { slot, epoch: its } of entries)
    if (compareEpochs(its, report.told.get(slot) ?? its) >= 0) report.told.set(slot, its);
}

function noteOwed(instance: Instance, epoch: EpochRecord, { message, owed }: Report): void {
  const { context } = instance;
  const fromSlot = message.facts?.fromSlot ?? epoch.request?.facts?.fromSlot;
  instance.open.slots = instance.open.slots.filter(
    (slot) => instance.slots.has(slot) && !instance.slots.get(slot)?.chosen,
  );
  // A node may leave out what it knows to be chosen, and may have learned that in a way that Assay cannot see.
  const mayKnowMore = fromSlot === undefined || !context.seen.commit || context.unknownUs.from.size > 0;
  for (const slot of instance.open.slots.filter((each) => each >= (fromSlot ?? each)))
    for (const offer of instance.slots.get(slot)?.offers ?? []) {
      const acceptance = offer.acceptances?.get(message.from)?.sent;
      if (!context.binds(acceptance) || !offer.epoch.isBefore(epoch)) continue;
      if (mayKnowMore && mayKnowChosen(instance, slot)) continue;
      if (owed.get(slot)?.offer.epoch.isBefore(offer.epoch) !== false) owed.set(slot, { offer, acceptance });
    }
}

/** A leader that proposes for a slot has taken a quorum's promises to be complete for it. */
export function checkReportsUsed(instance: Instance, epoch: EpochRecord, leader: NodeId, slot: number): void {
  const { context } = instance;
  const electors = electorsOf(instance, epoch, leader);
  const spare = electors.length - context.settings.leastQuorum('election');
  const owing = electors.flatMap((node) => {
    const { report } = epoch.of(node);
    const owed = report?.owed.get(slot);
    const isKnown = report && !report.isOpaque && node !== leader && !context.hadUnknown('from', node, epoch.beganUs);
    return owed && isKnown ? [{ node, ...owed, promise: report.message, told: report.told.get(slot) }] : [];
  });
  if (owing.length === 0 || owing.length <= spare) return;
  context.checked('PromiseComplete');
  const short = owing.filter(({ offer, told }) => told === undefined || compareEpochs(told, offer.epoch.epoch) < 0);
  const [first] = short;
  if (!first || short.length <= spare) return;
  const { node, offer, acceptance, promise } = first;
  const title = `${node} promised ${epoch.name} without reporting that it had accepted ${instance.slotName(slot)} in ${offer.epoch.name}`;
  context.report('PromiseComplete', title, [offer.message, acceptance, epoch.request, promise]);
}
