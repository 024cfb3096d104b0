import type { MemberChanges } from '../../../core/contracts/member-changes.js';
import type { System } from '../../../core/contracts/system.js';
import type { FaultEvent } from '../../../core/history/events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Fault } from '../../../core/ports/faults.js';

/**
 * Keeps track of the {@link MemberChanges} of a run. The history cannot tell them: it has a fault only once its probe
 * has ended, and a run may be cut off before that.
 */
export class MemberChangeTracker {
  /** Undefined until a change was asked for. */
  changes: MemberChanges | undefined;
  /** The removals whose nodes may still be no voters. */
  private readonly removals = new Map<number, readonly NodeId[]>();

  constructor(
    private readonly nodes: number,
    private readonly system: Pick<System, 'returnsEmpty'>,
  ) {}

  /** Called before any fault is injected. */
  begin(id: number, fault: Fault, timeUs: Micros): void {
    if (fault.kind !== 'remove-member') return;
    this.removals.set(id, fault.nodes);
    const voters = Math.max(1, this.nodes - new Set([...this.removals.values()].flat()).size);
    const { firstUs = timeUs, fewestVoters = voters, wipes = [] } = this.changes ?? {};
    const wiped = fault.wipe || this.system.returnsEmpty ? fault.nodes : [];
    this.changes = {
      firstUs,
      fewestVoters: Math.min(fewestVoters, voters),
      wipes: [...wipes, ...wiped.map((node) => ({ node, timeUs }))],
    };
  }

  /** Called once both a fault and its heal are confirmed. A removal that was not confirmed may still be committed later. */
  end(id: number): void {
    this.removals.delete(id);
  }
}

/** The changes that these faults of a history show. Older releases stored nothing else of them. */
export function changesIn(
  faults: readonly FaultEvent[],
  nodes: number,
  system: Pick<System, 'returnsEmpty'>,
): MemberChanges | undefined {
  const members = new MemberChangeTracker(nodes, system);
  const timeOf = ({ phase, timeUs, beganUs = timeUs }: FaultEvent) => (phase === 'inject' ? beganUs : timeUs);
  const unconfirmed = new Set(faults.flatMap(({ id, probe }) => (probe.confirmed ? [] : id)));
  for (const event of faults.toSorted((one, other) => timeOf(one) - timeOf(other))) {
    if (event.phase === 'inject') members.begin(event.id, event.fault, timeOf(event));
    else if (!unconfirmed.has(event.id)) members.end(event.id);
  }
  return members.changes;
}
