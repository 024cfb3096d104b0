// The rule of what a promise forbids: PromiseKept.
import type { FactMessage } from '../../core/contracts/message-log.js';
import { compareEpochs, type Epoch, type Proposal, type Slots } from '../../core/contracts/quorum-facts.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { type Acceptances, type EpochRecord, type Instance, upToIn } from './instance.js';
import { checkAcceptanceSynced, checkPromiseSynced, noteValue } from './syncs.js';

export function onPromiseSent(instance: Instance, epoch: EpochRecord, message: FactMessage): void {
  instance.context.seen.promise = true;
  checkPromiseSynced(instance, epoch, message);
  raisePromise(instance, epoch, message);
}

function raisePromise({ promises, context }: Instance, epoch: EpochRecord, message: FactMessage): void {
  const known = promises.get(message.from);
  if (!known || known.epoch.isBefore(epoch) || !context.binds(known.message))
    promises.set(message.from, { epoch, message });
}

/**
 * A server with threads may accept a value, promise a later epoch, and write that promise first. So a proposal is barred
 * only if it first arrives after the promise was written.
 */
export function onProposalDelivered(
  instance: Instance,
  epoch: EpochRecord,
  message: FactMessage,
  proposal: Proposal<number>,
): void {
  const { to: node } = message;
  const acceptor = epoch.of(node);
  const isPlaced = proposal.slot !== undefined && !message.isCounted;
  if (!isPlaced && !(instance.context.seen.wholeLogs && Number.isFinite(acceptor.reached))) {
    instance.context.unknownUs.to.set(node, message.deliveredUs ?? message.sentUs);
    return;
  }
  // A log without holes grows by no more than the values that reach it. So without a slot, this is the latest place for them.
  const { slot: first = acceptor.reached + 1, after = first - 1 } = isPlaced ? proposal : {};
  const { values } = proposal;
  const promised = instance.promises.get(node);
  const hasLeft = promised !== undefined && epoch.isBefore(promised.epoch) && instance.context.binds(promised.message);
  const log = instance.logs.get(node);
  // It may replace the end of its log, and crash before it has stored the rest.
  if (log && after < log.upTo && !epoch.isBefore(log.epoch)) instance.logs.set(node, { ...log, upTo: after });
  const begun = instance.inherited.get(node);
  if (begun?.epoch.isBefore(epoch) && after < begun.upTo) instance.inherited.set(node, { ...begun, upTo: after });
  const upTo = message.facts?.inherited;
  if (upTo !== undefined && (!begun || begun.epoch.isBefore(epoch)))
    instance.inherited.set(node, { epoch, upTo, message });
  // A proposal without values still asks for the log before it.
  for (let slot = first - Number(values.length === 0); slot < first + values.length; slot++) {
    const own = instance.context.seen.wholeLogs ? undefined : instance.offerOf(epoch, slot);
    if (own ? own.reached.includes(node) : slot <= acceptor.reached) continue;
    if (hasLeft) {
      const promise = promised.message;
      const wouldShow = instance.context.seen.acceptance && mustRefuse(instance, epoch, slot, promise);
      if (wouldShow && !acceptor.barred.has(slot)) instance.context.checked('PromiseKept');
      acceptor.barred.set(slot, { proposal: message, promise });
      continue;
    }
    own?.reached.push(node);
    acceptor.reached = Math.max(acceptor.reached, slot);
    if (slot >= first) noteValue(instance, epoch, node, slot);
  }
}

export function onAcceptanceSent(instance: Instance, epoch: EpochRecord, message: FactMessage, accepted: Slots): void {
  const { slot, upTo } = accepted;
  const { context, logs } = instance;
  const { from: node } = message;
  const acceptor = epoch.of(node);
  const covers = (other: number): boolean => (slot === undefined ? other <= upTo : other === slot);
  context.seen.acceptance = true;
  context.seen.wholeLogs ||= slot === undefined;
  for (const each of slot === undefined ? acceptor.barred.keys() : [slot])
    if (covers(each)) checkPromiseKept(instance, epoch, message, each);
  checkAcceptanceSynced(instance, epoch, message, accepted);
  noteAcceptance(instance, epoch, message, 'sent');
  if (slot !== undefined) return;
  if (context.settings.traits.acceptingPromises) raisePromise(instance, epoch, message);
  const log = logs.get(node);
  if (!log || !context.binds(log.message) || log.epoch.isBefore(epoch) || (log.epoch === epoch && log.upTo < upTo))
    logs.set(node, { epoch, upTo, message });
}

export function noteAcceptance(
  instance: Instance,
  epoch: EpochRecord,
  message: FactMessage,
  phase: keyof Acceptances,
): void {
  const { slot } = message.facts?.accepted ?? {};
  const { wholeLog, unplaced, reached } = epoch.of(message.from);
  const offer = slot === undefined ? undefined : instance.offerOf(epoch, slot);
  if (slot === undefined) {
    if (upToIn(message) > upToIn(wholeLog[phase])) wholeLog[phase] = message;
  } else if (!offer) unplaced.add(slot);
  // Without the proposal, it may be a refusal that has the same type.
  else if (phase === 'arrived' || slot <= reached) {
    offer.acceptances ??= new Map();
    getOrAdd(offer.acceptances, message.from, () => ({}))[phase] ??= message;
  }
}

/** It does no harm to accept a chosen value again, and a promise need not cover the slots that its leader knows. */
function mustRefuse(instance: Instance, epoch: EpochRecord, slot: number, promise: FactMessage): boolean {
  const { context } = instance;
  const { chosen } = instance.slots.get(slot) ?? {};
  const isChosen =
    chosen && (chosen.value === undefined || context.slotless || chosen.value === instance.offerOf(epoch, slot)?.value);
  const { fromSlot = slot } = instance.epochOf(promise.facts?.epoch ?? 0, promise.sentUs).request?.facts ?? {};
  return (
    context.binds(promise) && !context.hadUnknown('to', promise.from, epoch.beganUs) && !isChosen && slot >= fromSlot
  );
}

function checkPromiseKept(instance: Instance, epoch: EpochRecord, message: FactMessage, slot: number): void {
  const { barred } = epoch.of(message.from);
  const { proposal, promise } = barred.get(slot) ?? {};
  barred.delete(slot);
  if (!promise || !mustRefuse(instance, epoch, slot, promise)) return;
  const later = instance.epochOf(promise.facts?.epoch ?? 0, promise.sentUs);
  const had = promise.facts?.promised ? 'promised' : 'accepted a proposal of';
  const title = `${message.from} accepted ${instance.slotName(slot)} in ${epoch.name}, although it had ${had} ${later.name}`;
  instance.context.report('PromiseKept', title, [promise, proposal, message]);
}

/** Only a later process cannot have made its report before the promise. */
export function checkLastPromise({ context, promises }: Instance, message: FactMessage, reported: Epoch): void {
  const had = promises.get(message.from);
  if (!had || !context.binds(had.message) || !context.hasRestartedSince(had.message)) return;
  context.checked('PromiseKept');
  const title = `${message.from} forgot in a restart that it had promised ${had.epoch.name}`;
  if (compareEpochs(reported, had.epoch.epoch) < 0) context.report('PromiseKept', title, [had.message, message]);
}
