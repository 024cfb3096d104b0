import type { Anomaly } from '../../../core/contracts/checker.js';
import type { MarkReason } from '../../../core/contracts/marks.js';
import type { MemberChanges } from '../../../core/contracts/member-changes.js';
import { beganUsOf, type RunEvent } from '../../../core/history/events.js';
import { type FaultSpan, Timeline } from '../../../core/history/timeline.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { type Micros, showTime, usFromMs } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { type FaultKind, nodesOf, stopsGracefully } from '../../../core/ports/faults.js';
import { type LastSyncs, SeenSyncs } from './seen-syncs.js';

/** What a node has reported this long before its end is nearly always on its disk, so losing it earns a warning. */
const USUALLY_DURABLE_US = 100_000;

/** The message of a finding that a node has less than before, after {@link FaultAllowances.wasWiped}. */
export const WIPED = 'a removed member came back without its data, which Assay had deleted';

/** A finding about one node at one time. */
export function findingAt(
  kind: string,
  node: NodeId,
  timeUs: Micros,
  [title = '', ...story]: readonly string[],
): Anomaly {
  return { kind, title, story, operations: [], nodes: [node], fromUs: timeUs, toUs: timeUs };
}

/** The period from a node's first report of something that it has lost until the end of its process. */
export interface LastMoments extends LastSyncs {
  readonly node: NodeId;
  readonly fromUs: Micros;
  readonly toUs: Micros;
}

/** The sentence of a story that says what the node's disk has shown, if it speaks against the node. */
export function describeSyncs(moments: LastMoments): string[] {
  const { node, syncedUs = 0, toUs } = moments;
  const sentence = `${node} completed a sync at ${showTime(syncedUs)}, and had no write under way when it ended at ${showTime(toUs)}.`;
  return hasSynced(moments) ? [sentence] : [];
}

const hasSynced = ({ syncedUs, wasStoring }: LastSyncs): boolean => syncedUs !== undefined && !wasStoring;

/** The kinds of faults after which a system may lose committed entries by design. `any`: it needs no fault for that. */
export type LossyFaultKinds = readonly FaultKind[] | 'any';

/** What the faults of a run allow a correct replica to do. */
export class FaultAllowances {
  readonly timeline = new Timeline();
  /** Empty unless the backend sees syncs. */
  readonly syncs = new SeenSyncs();
  /** When faults ended the node's processes. */
  private readonly endsUs = new Map<NodeId, Micros[]>();

  constructor(
    private readonly losses: LossyFaultKinds,
    private readonly memberChanges: () => MemberChanges | undefined,
  ) {}

  observe(event: RunEvent): void {
    this.timeline.observe(event);
    if (event.kind !== 'fault' || !hasTrait(event.fault.kind, 'restarts')) return;
    if (event.phase === 'heal' && event.fault.kind !== 'upgrade') return;
    const endUs = stopsGracefully(event.fault) ? event.timeUs : beganUsOf(event);
    for (const node of nodesOf(event.fault)) getOrAdd(this.endsUs, node, () => []).push(endUs);
  }

  restartsOf(node: NodeId): number {
    return this.endsUs.get(node)?.length ?? 0;
  }

  /** When a fault ended the node's latest process. */
  endedUs(node: NodeId): Micros | undefined {
    return this.endsUs.get(node)?.at(-1);
  }

  /** The excuse that a fault with this trait gives the node in this period. A traitor may keep a wrong state for good. */
  excuse(trait: 'loses-data' | 'alters-state', node: NodeId, fromUs: Micros, toUs = fromUs): MarkReason | undefined {
    if (this.timeline.isTraitor(node, toUs)) return 'traitor';
    if (this.wasRemoved(node, fromUs, toUs)) return 'no-member';
    return this.timeline.had({ trait, node, fromUs, toUs }) ? 'bad-disk' : undefined;
  }

  /** Call it as soon as the loss shows, because old syncs are forgotten. A node may sync just before it reports. */
  lastMoments(node: NodeId, fromUs: Micros, toUs: Micros): LastMoments {
    return { node, fromUs, toUs, ...this.syncs.before(node, fromUs - USUALLY_DURABLE_US, toUs) };
  }

  /** Why it is no violation that a node lacks at `timeUs` what it had in its last moments. */
  reasonForLoss(moments: LastMoments, timeUs: Micros): MarkReason {
    const { node, fromUs, toUs } = moments;
    if (this.mayHaveLost(timeUs)) return 'lossy-design';
    // While the thread that would store it is paused, others may sync.
    const wasPaused = this.timeline.had({ kind: 'pause', node, fromUs, toUs: fromUs });
    if (hasSynced(moments) && !wasPaused) return 'unacknowledged';
    return this.longestFreeUs(node, fromUs, toUs) < USUALLY_DURABLE_US ? 'unsynced' : 'unacknowledged';
  }

  wasRemoved(node: NodeId, fromUs: Micros, toUs = fromUs): boolean {
    const removals = this.timeline.faults({ node, kind: 'remove-member' });
    // An older history does not tell when the removal of a learner began.
    const isUndated = ({ fault, inject }: FaultSpan) =>
      inject.beganUs === undefined && 'staysAt' in fault && fault.staysAt === 'learner';
    if (removals.some((span) => span.toUs >= fromUs && (span.fromUs <= toUs || isUndated(span)))) return true;
    // A removal that is still under way has no event yet.
    const isRecorded = (timeUs: Micros) => removals.some((span) => span.fromUs === timeUs);
    const { wipes = [] } = this.memberChanges() ?? {};
    return wipes.some((wipe) => wipe.node === node && wipe.timeUs <= toUs && !isRecorded(wipe.timeUs));
  }

  /** Whether the node's latest removal up to this time was one that deletes its data. */
  wasWiped(node: NodeId, toUs: Micros): boolean {
    const latest = this.timeline.faults({ node, kind: 'remove-member', toUs }).at(-1);
    if (latest?.fault.kind === 'remove-member' && latest.fault.wipe) return true;
    const { wipes = [] } = this.memberChanges() ?? {};
    return wipes.some((wipe) => wipe.node === node && wipe.timeUs <= toUs && wipe.timeUs >= (latest?.fromUs ?? 0));
  }

  /** Whether the node was being restarted with other options. Nobody knows which process answered then. */
  wasUpgrading(node: NodeId, timeUs: Micros): boolean {
    const upgrades = this.timeline.faults({ node, kind: 'upgrade', fromUs: timeUs, toUs: timeUs });
    return upgrades.some(({ inject, heal }) => timeUs <= inject.timeUs || (heal && timeUs >= beganUsOf(heal)));
  }

  /** Whether the cluster may have had other members by this time. */
  mayHaveChanged(toUs: Micros): boolean {
    return (this.memberChanges()?.firstUs ?? Infinity) <= toUs || this.timeline.had({ kind: 'remove-member', toUs });
  }

  /** Whether the system's design allows it to have lost committed entries by this time. */
  mayHaveLost(toUs: Micros): boolean {
    return this.losses === 'any' || this.losses.some((kind) => this.timeline.had({ kind, toUs }));
  }

  /** The longest time between `fromUs` and `toUs` in which nothing delayed the node's writes. */
  longestFreeUs(node: NodeId, fromUs: Micros, toUs: Micros): Micros {
    const delays = this.timeline.faults({ node, trait: 'delays-writes' });
    let longestUs = 0;
    let freeFromUs = fromUs;
    for (const { fault, inject, toUs: healedUs } of delays.sort((left, right) => left.fromUs - right.fromUs)) {
      longestUs = Math.max(longestUs, Math.min(toUs, inject.beganUs ?? 0) - freeFromUs);
      // An fsync that began before the heal still takes the full delay.
      freeFromUs = Math.max(freeFromUs, healedUs + (fault.kind === 'disk-slow' ? usFromMs(fault.byMs) : 0));
    }
    return Math.max(longestUs, toUs - freeFromUs);
  }
}
