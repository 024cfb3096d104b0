import { primaryOf, type Quorums, quorumsOf } from '../../../../spec/pbft/quorums.js';
import type { RequestRef } from '../../../core/history/pbft/steps.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { SafetyFindings } from './findings.js';
import { Replica } from './replica.js';
import type { SafetyRule } from './rules.js';

/** The replicas of a cluster, with the violations that were found so far. */
export class Replicas {
  readonly all: readonly Replica[];
  private readonly byName: ReadonlyMap<NodeId, Replica>;
  readonly quorums: Quorums;
  readonly findings = new SafetyFindings();
  /** The time of the step that is being checked. */
  nowUs: Micros = 0;

  constructor(
    ids: readonly NodeId[],
    /** Whether events of different nodes are in the order in which they happened. */
    readonly inOrder: boolean,
  ) {
    this.quorums = quorumsOf(ids.length);
    this.all = ids.map((id, nodeIndex) => new Replica(id, nodeIndex, inOrder, this.quorums.quorum));
    this.byName = new Map(this.all.map((replica) => [replica.id, replica]));
  }

  primaryOf(view: number): Replica {
    return this.all[primaryOf(view, this.all.length)] as Replica;
  }

  at(nodeIndex: number): Replica | undefined {
    return this.all[nodeIndex];
  }

  named(id: NodeId): Replica | undefined {
    return this.byName.get(id);
  }

  honest(): Replica[] {
    return this.all.filter(({ turned }) => !turned);
  }

  /** Number of traitors in the part of the trace that was read. */
  get traitors(): number {
    return this.all.length - this.honest().length;
  }

  report(
    rule: SafetyRule,
    title: string,
    replicas: readonly Replica[],
    story: readonly string[],
    timeUs = this.nowUs,
    requests: readonly RequestRef[] = [],
  ): void {
    const nodes = replicas.map(({ id }) => id);
    this.findings.report({ rule, title, nodes, timeUs, story, clients: requests.map(({ client }) => client) });
  }

  /**
   * Reports a finding that is a violation only if the replica `of` is honest. If events are not in order, `of` may
   * still turn out to be a traitor, so the report is deferred to the end of the trace.
   */
  suspect(
    rule: SafetyRule,
    of: Replica,
    title: string,
    replicas: readonly Replica[],
    story: readonly string[],
    timeUs = this.nowUs,
  ): void {
    if (of.turned) return;
    if (this.inOrder) this.report(rule, title, replicas, story, timeUs);
    else this.findings.hold({ rule, of, title, nodes: replicas.map(({ id }) => id), timeUs, story });
  }
}
