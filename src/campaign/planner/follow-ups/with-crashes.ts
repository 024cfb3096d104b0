import { onlyReads } from '../../../core/history/only-reads.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { msFromUs, usFromMs } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import type { ScheduledFault, ScheduledOperation } from '../../../results/store/schedule.js';
import type { ScheduledRun } from '../../../results/store/schedule-file.js';
import type { RunWithWarning } from '../../runs/run-summary.js';
import { continued, faultsUpTo } from './continued-run.js';

// Continuations that make the damage on one node's disk matter, where the other nodes have hidden it.

/** When each stage of {@link reading} begins, in election times after the step. The node catches up before each. */
const STAGES = { restart: 2, transfer: 6, reads: 9 } as const;

const READS = { most: 100, gapUs: usFromMs(20) } as const;
const DOWN_US = usFromMs(50);

/** How long the load goes on after {@link crashingAll} has repeated its crash, in election times. */
const AFTER_CRASH = 8;

/** A kill may have led to a file operation that comes this many election times later. */
const BEFORE_CRASH = 3;

/** The crash at a file operation that a lead with the follow-up `crashing-all` names. */
export function crashOf({ run, node, atUs }: RunWithWarning): ScheduledFault | undefined {
  return run.schedule.faults.findLast(
    ({ fault, at, fromUs }) => fromUs <= atUs && at?.node === node && hasTrait(fault.kind, 'kills'),
  );
}

/**
 * Repeats a run in which a crash at a file operation has harmed a node. Now each node crashes at that operation. A restart
 * may have led to the operation, so the others also get the node's kills just before it.
 */
export function crashingAll(warned: RunWithWarning, electionMs: number): ScheduledRun {
  const { run, nodes, node: harmed, atUs } = warned;
  const crash = crashOf(warned);
  if (!crash) throw new Error(`the schedule has no crash of ${harmed} by ${atUs} µs`);
  const isRecentKill = ({ fault, fromUs }: ScheduledFault): boolean =>
    fault.kind === 'kill' && fault.nodes.join() === harmed && fromUs >= atUs - usFromMs(BEFORE_CRASH * electionMs);
  const others = { ...run, schedule: { faults: run.schedule.faults.filter((each) => each !== crash) } };
  const before = faultsUpTo(others, atUs, atUs + 1).flatMap((each) =>
    isRecentKill(each) ? atEach(nodes, each) : each,
  );
  // The nodes return at once, so that the load brings the last of them to the operation too.
  const crashes = atEach(nodes, { ...crash, untilUs: crash.fromUs + DOWN_US });
  return continued(warned, [...before, ...crashes], msFromUs(atUs) + AFTER_CRASH * electionMs);
}

/** Copies a node's crash to each node. Only the original node keeps its count of earlier operations. */
function atEach(nodes: readonly NodeId[], { fromUs, untilUs, nemesis, fault, at }: ScheduledFault): ScheduledFault[] {
  return nodes.map((node) => ({
    fromUs,
    untilUs,
    nemesis,
    fault: { ...fault, nodes: [node] },
    ...(at && { at: node === at.node ? at : { node, function: at.function } }),
  })) as ScheduledFault[];
}

/**
 * Repeats a run up to a sign of damage at a node, and then stops writing, because a write could repair it. The node restarts
 * from its disk, takes the lead if the system can hand that over, and is asked for the keys.
 */
export function reading(warned: RunWithWarning, electionMs: number): ScheduledRun {
  const { run, atUs, node = '', mayTransfer } = warned;
  const stageUs = (stage: keyof typeof STAGES) => atUs + usFromMs(Math.round(STAGES[stage] * electionMs));
  const briefly = (fromUs: number) => ({ fromUs, untilUs: fromUs + DOWN_US });
  const faults = faultsUpTo(run, atUs, atUs + 1);
  faults.push({ ...briefly(stageUs('restart')), nemesis: 'kill', fault: { kind: 'kill', nodes: [node] } });
  if (mayTransfer)
    faults.push({
      ...briefly(stageUs('transfer')),
      nemesis: 'transfer',
      fault: { kind: 'transfer-leadership', nodes: [node] },
    });
  const reads = readsOf(warned).map((read, index) => ({
    atUs: stageUs('reads') + index * READS.gapUs,
    operation: { ...read, node },
  }));
  return continued(warned, faults, msFromUs(stageUs('reads') + reads.length * READS.gapUs) + electionMs, reads);
}

/** The reads with which the run's data-loss checks have asked for its keys, those nearest to the step first. */
export function readsOf({ run, atUs }: RunWithWarning): NonNullable<ScheduledOperation['operation']>[] {
  const reads = (run.schedule.operations ?? [])
    .toSorted((left, right) => Math.abs(left.atUs - atUs) - Math.abs(right.atUs - atUs))
    .flatMap(({ operation }) => (operation && onlyReads(operation) ? [operation] : []));
  const byKey = new Map(reads.map((read) => [JSON.stringify([read.key, read.value]), read]));
  return [...byKey.values()].slice(0, READS.most);
}
