import type { PbftMessage } from '../../../../spec/pbft/messages.js';
import type { Replica } from '../../../../spec/pbft/replica.js';
import type { Rule } from '../../../../spec/specification.js';
import type { Anomaly } from '../../../core/contracts/checker.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import type { WatchedNode } from '../../engine/event-hooks.js';
import { ruleInWords } from '../../engine/refusals.js';
import { TimingFindings } from '../../timing-findings.js';
import { ViolationCollector } from '../../violations.js';
import type { SharedCheckState } from '../mapping.js';
import { describeState } from '../words.js';

export type WatchedReplica = WatchedNode<Replica, PbftMessage>;

/** The settings that the duty checks need, besides the specification's states. */
export interface DutySettings {
  /** K, the checkpoint interval; undefined if unknown. */
  readonly interval: number | undefined;
  /** Time between two rounds of STATUS messages; undefined if unknown. */
  readonly statusUs: Micros | undefined;
  /** The shortest timeout of view changes; undefined unless time is virtual and all faults are known. */
  readonly viewChangeUs?: Micros | undefined;
  readonly inOrder: boolean;
  readonly isReference: boolean;
}

/** A duty that a replica failed to fulfil. */
export interface MissedDuty {
  readonly rule: Rule;
  /** What the replica should have done, for the report: "only to enter view 3". */
  readonly due: string;
  /** What the replica did: a clause without its subject. */
  readonly did: string;
  /** The event that gave rise to the duty, if that is not the current event. */
  readonly since?: { readonly eventNumber: number; readonly timeUs: Micros };
  /** The other replicas whose messages created the duty. The lapse is reported only if all of them are honest. */
  readonly of?: readonly number[];
}

/** Maximum number of lapses that are kept to be decided at the end of the trace. */
const HELD = 1024;

/**
 * Checks the duties of a replica: obligations that are not in the specification, because they concern time or Assay's
 * own implementation.
 */
export class DutyChecker {
  readonly violations = new ViolationCollector();
  /** Number of lapses that could not be decided. */
  unobserved = 0;
  readonly timing = new TimingFindings<Anomaly>();
  /** Time of the latest event. */
  lastUs: Micros = 0;
  private readonly held: { readonly of: readonly number[]; readonly anomaly: Anomaly }[] = [];

  constructor(
    readonly cluster: SharedCheckState,
    readonly settings: DutySettings,
  ) {}

  isHonest(replica: number): boolean {
    return this.cluster.mailboxes[replica]?.isTraitor === false;
  }

  names(replicas: readonly number[]): string {
    return replicas.map((replica) => this.cluster.nodes[replica]).join(', ');
  }

  /**
   * Reports a lapse. If events are not in order, a lapse that depends on other replicas' honesty is decided at the end,
   * when all traitors are known.
   */
  report(node: WatchedReplica, lapse: MissedDuty): void {
    const { rule, of = [] } = lapse;
    if (!of.every((replica) => this.isHonest(replica))) return;
    const anomaly = this.anomalyOf(node, lapse);
    this.violations.step = node.current.event;
    if (this.settings.inOrder || of.length === 0) this.violations.add(rule.name, () => anomaly);
    else if (this.held.length < HELD) this.held.push({ of, anomaly });
    else this.unobserved++;
  }

  /**
   * Reports a timer that fired early or late, unless a fault disturbed the replica's clock between `fromUs` and `toUs`.
   */
  suspect(node: WatchedReplica, fromUs: Micros, toUs: Micros, lapse: MissedDuty): void {
    const nodes = [this.cluster.nodes[node.self] as NodeId];
    this.timing.add({ nodes, fromUs, toUs }, () => this.anomalyOf(node, lapse));
  }

  private anomalyOf(node: WatchedReplica, { rule, due, did, since }: MissedDuty): Anomaly {
    const id = this.cluster.nodes[node.self] as NodeId;
    const { eventNumber, timeUs } = since ?? { eventNumber: node.eventNumber, timeUs: node.current.timeUs };
    return {
      kind: rule.name,
      title: `${id} ${did} (event ${eventNumber} of ${id})`,
      story: [
        `At ${showTime(node.current.timeUs)}, ${id} was ${describeState(node.state)}.`,
        `Its duty: ${due}.`,
        `What happened: ${id} ${did}.`,
        ruleInWords(rule),
      ],
      operations: [],
      nodes: [id],
      fromUs: timeUs,
      toUs: timeUs,
    };
  }

  finish(): void {
    this.violations.step = undefined;
    for (const anomaly of this.timing.take(this.lastUs)) this.violations.add(anomaly.kind, () => anomaly);
    this.unobserved += this.timing.excused;
    for (const { of, anomaly } of this.held.splice(0))
      if (of.every((replica) => this.isHonest(replica))) this.violations.add(anomaly.kind, () => anomaly);
  }
}
