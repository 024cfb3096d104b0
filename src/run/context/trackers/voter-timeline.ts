import type { VoterChange, VotersAt } from '../../../core/contracts/member-changes.js';
import type { FaultEvent } from '../../../core/history/events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { type Fault, nodesOf } from '../../../core/ports/faults.js';

/** A capture's times may differ from the run's by this much. */
const CLOCK_ERROR_US = 100_000;

/** Which nodes had a vote at each moment of a run, as far as Assay's own changes of members tell. */
export class VoterTimeline {
  /** By fault: the nodes that it removes, and whether they are surely no voters now. */
  private readonly removals = new Map<number, { readonly nodes: readonly NodeId[]; isOut: boolean }>();
  private readonly stalls = new Map<
    number,
    { readonly nodes: readonly NodeId[]; readonly fromUs: Micros; toUs: Micros }
  >();
  private readonly periods: { readonly fromUs: Micros; readonly changes: readonly VoterChange[] }[] = [];
  private isProbed = false;

  /** Called before an injection. */
  begin(id: number, fault: Fault, fromUs: Micros): void {
    if (hasTrait(fault.kind, 'stalls')) this.stalls.set(id, { nodes: nodesOf(fault), fromUs, toUs: Infinity });
    if (fault.kind !== 'remove-member') return;
    this.removals.set(id, { nodes: fault.nodes, isOut: false });
    this.change(fromUs);
  }

  /** Called before a heal. */
  beginHeal(id: number, timeUs: Micros): void {
    const removal = this.removals.get(id);
    if (!removal?.isOut) return;
    removal.isOut = false;
    this.change(timeUs);
  }

  observe({ id, phase, fault, probe, timeUs }: FaultEvent): void {
    // The pause of a thread is only recorded.
    if (phase === 'inject' && fault.kind === 'pause' && !this.stalls.has(id)) this.begin(id, fault, timeUs);
    const [stall, removal] = [this.stalls.get(id), this.removals.get(id)];
    if (stall && phase === 'heal') stall.toUs = timeUs;
    if (removal === undefined || fault.kind !== 'remove-member') return;
    // A removal that was not confirmed may still be committed later, so its nodes stay in doubt for good.
    if (phase === 'inject' && !probe.confirmed) this.removals.set(-id, removal).delete(id);
    if (!probe.confirmed) return;
    if (phase === 'heal') this.removals.delete(id);
    else removal.isOut = fault.staysAt !== 'joint';
    this.change(timeUs);
  }

  /**
   * Called when the history ends. The check of the idle cluster then adds all missing members.
   *
   * @param removesOne whether it also removes one member and adds it again
   */
  beginProbe(timeUs: Micros, removesOne: boolean): void {
    this.isProbed = removesOne;
    for (const removal of this.removals.values()) removal.isOut = false;
    this.change(timeUs);
  }

  readonly at: VotersAt = (timeUs, node) => {
    const period = this.periods.findLast(({ fromUs }) => fromUs - CLOCK_ERROR_US <= timeUs);
    if (period === undefined) return undefined;
    let calmFromUs = 0;
    for (const { nodes, fromUs, toUs } of this.stalls.values())
      if (fromUs - CLOCK_ERROR_US <= timeUs && nodes.includes(node)) calmFromUs = Math.max(calmFromUs, toUs);
    return { changes: period.changes, calmFromUs };
  };

  private change(fromUs: Micros): void {
    const nodes = (isOut: boolean) =>
      [...this.removals.values()].flatMap((each) => (each.isOut === isOut ? each.nodes : []));
    const changing = [...new Set(nodes(false))];
    const now = { out: nodes(true).filter((node) => !changing.includes(node)), changing, isProbed: this.isProbed };
    this.periods.push({ fromUs, changes: [...(this.periods.at(-1)?.changes ?? [{ out: [], changing: [] }]), now] });
  }
}
