import type { Addressed, Cluster, Rule, Specification, Step } from '../../../spec/specification.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { ViolationCollector } from '../violations.js';
import { compileInvariantTest, type InvariantPrecheck } from './generated-checks.js';
import { type RefusedSteps, ruleInWords } from './refusals.js';

/**
 * Checks a specification's invariants on a trace: step invariants at each step, and state invariants at the cuts that
 * the engine chooses. Checking stops after a refused step, because the nodes' states are then only what the trace
 * claims.
 */
export class InvariantChecker<Node, Message extends Addressed, Shared> {
  readonly violations = new ViolationCollector();
  /** Number of cuts that were judged. */
  cuts = 0;
  private readonly mayViolate: InvariantPrecheck<Node, Message>;

  constructor(
    private readonly specification: Specification<Node, Message, Shared>,
    private readonly ids: readonly NodeId[],
    private readonly refusals: RefusedSteps<Node, Message>,
    /** Returns the current event's position in its file, or undefined if the trace is not read from files. */
    private readonly place: () => string | undefined,
  ) {
    this.mayViolate = compileInvariantTest(specification.stepInvariants);
  }

  judgeStep({ before, after, self, sends }: Step<Node, Message>, timeUs: Micros): void {
    if (this.refusals.total > 0 || !this.mayViolate(before, after, self, sends)) return;
    for (const invariant of this.specification.stepInvariants) {
      const what = invariant.violation(before, after, self, sends);
      if (what !== undefined) this.report(invariant, what, timeUs, [[self, before]]);
    }
  }

  judgeCut(cluster: Cluster<Node, Shared>, timeUs: Micros): void {
    if (this.refusals.total > 0) return;
    this.cuts++;
    for (const invariant of this.specification.invariants) {
      const what = invariant.violation(cluster);
      if (what !== undefined) this.report(invariant, what, timeUs, [...cluster.nodes.entries()]);
    }
  }

  private report(rule: Rule, what: string, timeUs: Micros, nodes: readonly (readonly [number, Node])[]): void {
    const { refusals, ids } = this;
    const place = this.place();
    this.violations.add(rule.name, () => ({
      kind: rule.name,
      title: `${refusals.named(what)}${place === undefined ? '' : ` (${place})`}`,
      story: [
        ...nodes.map(([self, node]) => `${ids[self]} was ${refusals.state(node)}.`),
        `${place ?? showTime(timeUs)}: ${refusals.named(what)}.`,
        ruleInWords(rule),
      ],
      operations: [],
      nodes: nodes.map(([self]) => ids[self] as NodeId),
      fromUs: timeUs,
      toUs: timeUs,
    }));
  }
}
