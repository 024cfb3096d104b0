import { NULL_DIGEST, readMissing, readStatus, type StatusRef } from '../message.js';
import type { PbftReader } from '../reader.js';
import type { StepContext } from './context.js';
import type { StepReplica } from './replica.js';
import { RULES } from './rules.js';
import { PREPARED, type StepSlot } from './slot.js';

/** A message that is owed: its type, the numbers that it has, and its name in words. */
type Lacked = readonly [key: string, what: string];

/** Thesis §4.5: what another replica lacks in two STATUS messages in a row must be sent to it again. */
export function hearStatus(context: StepContext, replica: StepReplica, reader: PbftReader): void {
  const { author, peer, message, timeUs } = reader;
  const told = context.options.isReference && author >= 0 ? readStatus(message) : undefined;
  if (told === undefined) return;
  const before = replica.lastStatuses[author];
  // A replica may ignore a STATUS that a traitor replays, or take it for the latest one.
  replica.lastStatuses[author] = peer === author ? told : undefined;
  if (before === undefined || peer !== author) return;
  const lacked = told.stable === before.stable ? checkpointsAbove(replica, told.stable) : [];
  if (told.view === before.view && told.active === before.active) {
    const isBehind = told.view < replica.view || (told.view === replica.view && !told.active);
    if (isBehind) lacked.push(...beginningOfView(replica));
    const isStuck = told.executed === before.executed && !(isBehind && replica.active);
    if (isStuck) lacked.push(...nextBatch(context, replica, told, readMissing(message)));
  }
  const { eventNumber } = replica;
  for (const [key, what] of lacked) replica.owed.add({ to: author, key, what, timeUs, eventNumber });
}

function checkpointsAbove({ checkpoints }: StepReplica, stable: number): Lacked[] {
  const lacked: Lacked[] = [];
  for (const sequence of checkpoints.keys()) {
    if (sequence > stable) lacked.push([`Checkpoint ${sequence}`, `its CHECKPOINT for ${sequence}`]);
  }
  return lacked;
}

function beginningOfView({ view, active }: StepReplica): Lacked[] {
  if (!active) return [[`ViewChange ${view}`, `its VIEW-CHANGE for view ${view}`]];
  return view === 0 ? [] : [[`NewView ${view}`, `the NEW-VIEW of view ${view}`]];
}

/** What the other replica needs for the next sequence number. How many more are sent at once is open. */
function nextBatch(context: StepContext, replica: StepReplica, told: StatusRef, missing: readonly unknown[]): Lacked[] {
  const { view, active } = replica;
  const sequence = told.executed + 1;
  const slot = replica.slots.get(sequence);
  if (slot === undefined || !isKept(context, replica, slot)) return [];
  if (told.view !== view || !told.active || !active) {
    return slot.executed === undefined ? [] : [[`Decided ${sequence}`, `what it executed at ${sequence}`]];
  }
  const { accepted } = slot;
  if (accepted?.view !== view) return [];
  const vote = (type: string, name: string): Lacked => [
    `${type} ${view} ${sequence}`,
    `${name} for sequence number ${sequence} in view ${view}`,
  ];
  const hasBatch = accepted.digest !== NULL_DIGEST && replica.surelyHas(accepted.digest);
  return [
    ...(hasBatch && missing.includes(sequence) ? [vote('PrePrepare', 'the pre-prepare')] : []),
    ...(context.primaryOf(view) === replica ? [] : [vote('Prepare', 'its PREPARE')]),
    ...((accepted.what & PREPARED) === 0 ? [] : [vote('Commit', 'its COMMIT')]),
  ];
}

/** Far below a proven checkpoint, the replica may have dropped a slot. */
function isKept({ options }: StepContext, { stable, proved }: StepReplica, { sequence }: StepSlot): boolean {
  return sequence > Math.max(stable, proved - options.window);
}

/** Checks that a message does not overtake one that the replica owes. */
export function checkResent(context: StepContext, replica: StepReplica, reader: PbftReader): void {
  if (replica.owed.isEmpty) return;
  const { type, view, sequence, peer } = reader;
  const overdue = replica.owed.sends(peer, `${type}${view < 0 ? '' : ` ${view}`}${sequence < 0 ? '' : ` ${sequence}`}`);
  if (overdue === undefined) return;
  const { what, timeUs, eventNumber } = overdue;
  const to = context.at(overdue.to)?.id;
  context.diverges(replica, {
    ...{ rule: RULES.resend, timeUs, eventNumber },
    allowed: `only to send ${to} ${what}`,
    did: `did not send ${to} ${what}, although ${to} lacked it in two STATUS messages in a row`,
  });
}
