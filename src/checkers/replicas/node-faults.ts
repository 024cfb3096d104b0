import type { CheckResult } from '../../core/contracts/checker.js';
import type { MemberChanges } from '../../core/contracts/member-changes.js';
import type { FaultEvent } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { Micros } from '../../core/kernel/units.js';
import type { FaultKind } from '../../core/ports/faults.js';

/** The kinds of faults that restart their nodes. */
export const RESTARTS: Readonly<Partial<Record<FaultKind, true>>> = {
  kill: true,
  power: true,
  'disk-full': true,
  'disk-error': true,
  'disk-unreadable': true,
  'bit-flip': true,
};

/** What looks like a violation, but is not proven. */
export interface Doubt {
  readonly said: string;
  readonly suspect: NonNullable<CheckResult['suspect']>;
}

/** The kinds of faults after which a system may lose committed entries by design. `any`: it needs no fault for that. */
export type Losses = readonly FaultKind[] | 'any';

interface Span {
  readonly kind: FaultKind;
  readonly fromUs: Micros;
  untilUs: Micros;
}

/** When each node had which faults, from the beginning of an injection to the end of its heal. */
export class NodeFaults {
  private readonly spans = new Map<NodeId, Map<number, Span>>();
  /** The times in which a node was restarted with other options. Nobody knows which process answered then. */
  private readonly switches = new Map<NodeId, Span[]>();
  private readonly restarts = new Map<NodeId, { readonly times: number; readonly latestUs: Micros }>();
  private lossyFromUs: Micros;

  constructor(
    private readonly losses: Losses,
    private readonly memberChanges: () => MemberChanges | undefined,
  ) {
    this.lossyFromUs = losses === 'any' ? 0 : Number.POSITIVE_INFINITY;
  }

  observe({ id, phase, fault, timeUs, beganUs = timeUs }: FaultEvent): void {
    const { kind } = fault;
    if (this.losses !== 'any' && this.losses.includes(kind)) this.lossyFromUs = Math.min(this.lossyFromUs, beganUs);
    for (const node of 'nodes' in fault ? fault.nodes : []) {
      const spans = getOrAdd(this.spans, node, () => new Map<number, Span>());
      const span = getOrAdd(spans, id, () => ({ kind, fromUs: beganUs, untilUs: Number.POSITIVE_INFINITY }));
      // A traitor may keep a wrong state.
      if (phase === 'heal' && kind !== 'byzantine') span.untilUs = timeUs;
      if (kind === 'upgrade') getOrAdd(this.switches, node, () => []).push({ kind, fromUs: beganUs, untilUs: timeUs });
      // The other faults of the disk restart only a node that chooses to stop.
      const isRestart = RESTARTS[kind] && phase === 'inject' && kind !== 'disk-error' && kind !== 'disk-full';
      if (isRestart || kind === 'upgrade')
        this.restarts.set(node, { times: this.restartsOf(node) + 1, latestUs: beganUs });
    }
  }

  restartsOf(node: NodeId): number {
    return this.restarts.get(node)?.times ?? 0;
  }

  /** When the fault began that ended the node's latest process. */
  endedUs(node: NodeId): Micros | undefined {
    return this.restarts.get(node)?.latestUs;
  }

  /** Whether a fault of one of these kinds was in force on the node at any time of this period. */
  had(kinds: readonly FaultKind[], node: NodeId, fromUs: Micros, toUs: Micros): boolean {
    const spans = this.spans.get(node) ?? new Map<number, Span>();
    for (const span of spans.values()) if (kinds.includes(span.kind) && overlaps(span, fromUs, toUs)) return true;
    if (!kinds.includes('remove-member')) return false;
    // A removal that is still under way has no event yet.
    const isRecorded = (timeUs: Micros) => [...spans.values()].some((span) => span.fromUs === timeUs);
    const { wipes = [] } = this.memberChanges() ?? {};
    return wipes.some((wipe) => wipe.node === node && wipe.timeUs <= toUs && !isRecorded(wipe.timeUs));
  }

  wasUpgrading(node: NodeId, fromUs: Micros, toUs: Micros): boolean {
    return this.switches.get(node)?.some((span) => overlaps(span, fromUs, toUs)) ?? false;
  }

  /** Whether the cluster may have had other members by this time. */
  mayHaveChanged(timeUs: Micros): boolean {
    if ((this.memberChanges()?.firstUs ?? Number.POSITIVE_INFINITY) <= timeUs) return true;
    return [...this.spans.keys()].some((node) => this.had(['remove-member'], node, 0, timeUs));
  }

  /** Whether the system's design allows it to have lost committed entries by this time. */
  mayHaveLost(timeUs: Micros): boolean {
    return this.lossyFromUs <= timeUs;
  }
}

function overlaps(span: Span, fromUs: Micros, toUs: Micros): boolean {
  return span.fromUs <= toUs && span.untilUs >= fromUs;
}
