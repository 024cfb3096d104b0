// Who may have voted. These counts err on the high side, so a quorum that they miss is surely missing.
import type { FactMessage } from '../../core/contracts/message-log.js';
import { compareEpochs } from '../../core/contracts/quorum-facts.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { EpochRecord, Instance } from './instance.js';

/** The nodes whose promises for an epoch a leader may know of. Another node may have collected them, and have told it. */
export function electorsOf({ context }: Instance, epoch: EpochRecord, leader: NodeId): NodeId[] {
  const { nodes } = context.settings;
  const hasCollected = (node: NodeId, byUs: Micros): boolean =>
    [...(epoch.promises.get(node)?.values() ?? [])].some(({ deliveredUs = 0 }) => deliveredUs <= byUs);
  const collectors = new Set([leader]);
  for (const listener of collectors)
    for (const [node, heardUs] of context.heardUs.get(listener) ?? [])
      if (hasCollected(node, heardUs)) collectors.add(node);
  const sinceUs = epoch.request ? epoch.beganUs : 0;
  return nodes.filter(
    (node) =>
      collectors.has(node) ||
      [...collectors].some((collector) => epoch.promises.get(collector)?.has(node)) ||
      context.hadUnknown('from', node, sinceUs),
  );
}

/** The nodes of which somebody may know that they have accepted a slot in an epoch. */
export function backersOf(instance: Instance, epoch: EpochRecord, slot: number, commit?: FactMessage): NodeId[] {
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
      (epoch.relayed.get(node) ?? Number.NEGATIVE_INFINITY) >= slot ||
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
