import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';
import type { FaultHit } from '../ports/probe.js';
import type { ByzantineFault } from '../ports/traitors.js';
import { beganUsOf, type RunEvent, type StatusEvent } from './events.js';
import { type FaultSpan, Timeline } from './timeline.js';

/** A period in which one node was a traitor. */
export interface TraitorPeriod {
  readonly node: NodeId;
  readonly behaviour: ByzantineFault;
  readonly against: readonly NodeId[];
  readonly fromUs: Micros;
  /** Time at which the fault was healed. Null if it never was. */
  readonly toUs: Micros | null;
  /** Whether the probe of the injection confirmed the behaviour. */
  readonly confirmed: boolean;
  /** Number of misdeeds that the node reported for this period. With `byCopies`, the number of `hits`. */
  readonly misdeeds: number;
  /** Present if honest copies of the node were the traitor, and no script. */
  readonly byCopies?: true | undefined;
  /** With `byCopies`: what the probe of the heal has found. Absent without a heal. */
  readonly hits?: readonly FaultHit[] | undefined;
  /** Present if an earlier fault's twin had ended by itself, so that this one has started it again. */
  readonly restartsTwin?: true | undefined;
  /** Present if the twin has ended by itself before the heal. */
  readonly losesTwin?: true | undefined;
}

/** Maximum number of periods to keep. Later ones are only counted, because no reader wants a longer list. */
const MAX_PERIODS = 200;

interface OpenPeriod extends Pick<TraitorPeriod, 'node' | 'behaviour' | 'against'> {
  readonly span: FaultSpan;
  misdeeds: number;
}

/**
 * Collects from a run's events which nodes were traitors, when, and what they did. A scripted traitor counts its own
 * misdeeds. It counts from 0 again after a restart, so those between its last status and its crash are missing.
 */
export class TraitorTracker {
  readonly timeline = new Timeline();
  private readonly periods: OpenPeriod[] = [];
  /** Misdeeds in the last status of each node. */
  private readonly lastCounts = new Map<NodeId, number>();
  /** Number of periods that were not kept. */
  dropped = 0;

  constructor(private readonly mostPeriods = MAX_PERIODS) {}

  observe(event: RunEvent): void {
    const span = this.timeline.observe(event);
    if (span && !span.heal) this.begin(span);
    else if (event.kind === 'status') this.observeStatus(event);
  }

  /** The periods in the order in which they started. */
  list(): TraitorPeriod[] {
    return this.periods.map((period) => this.summaryOf(period)).sort((left, right) => left.fromUs - right.fromUs);
  }

  private summaryOf({ span: { inject, heal, fromUs }, ...period }: OpenPeriod): TraitorPeriod {
    const { node, behaviour } = period;
    const { confirmed } = inject.probe;
    if (!this.timeline.isCopied(node))
      return { ...period, fromUs: inject.timeUs, toUs: heal?.timeUs ?? null, confirmed };
    const hits = heal?.probe.hits?.filter((hit) => (hit.node ?? node) === node);
    // A process starts long before the probe finds it ready. A twin keeps its side until the heal is complete.
    const toUs = heal ? (behaviour === 'twin' ? heal.timeUs : beganUsOf(heal)) : null;
    return {
      ...period,
      fromUs,
      toUs,
      confirmed,
      misdeeds: hits?.length ?? 0,
      byCopies: true,
      ...(hits && { hits }),
      ...(inject.probe.endedTwins?.includes(node) && { restartsTwin: true }),
      ...(heal?.probe.endedTwins?.includes(node) && { losesTwin: true }),
    };
  }

  private begin(span: FaultSpan): void {
    if (span.fault.kind !== 'byzantine') return;
    const { behaviour, against, nodes } = span.fault;
    for (const node of nodes) {
      if (this.periods.length >= this.mostPeriods) this.dropped++;
      else this.periods.push({ node, behaviour, against, span, misdeeds: 0 });
    }
  }

  private observeStatus({ node, status: { misdeeds, behaviour } }: StatusEvent): void {
    if (misdeeds === undefined) return;
    const before = this.lastCounts.get(node) ?? 0;
    this.lastCounts.set(node, misdeeds);
    // If the count has decreased, the node has restarted and counted from 0, so all of its count is new.
    const added = misdeeds < before ? misdeeds : misdeeds - before;
    if (added === 0) return;
    const ofNode = this.periods.filter((period) => period.node === node);
    // Fall back to the node's last period: a node that has just turned honest reports its last misdeeds without a
    // behaviour.
    const period = ofNode.findLast((each) => each.behaviour === behaviour) ?? ofNode.at(-1);
    if (period) period.misdeeds += added;
  }
}
