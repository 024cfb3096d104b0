import type { Addressed, Cluster, Rule, Specification, Step } from '../../../spec/specification.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { ViolationCollector } from '../violations.js';
import { compileInvariantTest, type InvariantPrecheck } from './generated-checks.js';
import { type RefusedSteps, ruleInWords } from './refusals.js';
import type { SafetyChecker } from './safety-checker.js';

/**
 * Checks a specification's invariants on a trace: step invariants at each step, and state invariants at the cuts that
 * the engine chooses. After a refused step, the nodes' states are what the trace claims, and only the invariants that
 * `safety` reports are checked further.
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
    private readonly safety: SafetyChecker<Node, Message> | undefined,
  ) {
    this.mayViolate = compileInvariantTest(specification.stepInvariants);
  }

  judgeStep({ before, after, self, sends }: Step<Node, Message>, timeUs: Micros): void {
    if ((this.refusals.total > 0 && !this.safety) || !this.mayViolate(before, after, self, sends)) return;
    for (const invariant of this.specification.stepInvariants) {
      const what = invariant.violation(before, after, self, sends);
      if (what !== undefined) this.report(invariant, 'step', what, timeUs, [[self, before]]);
    }
  }

  judgeCut(cluster: Cluster<Node, Shared>, timeUs: Micros): void {
    const isLegal = this.refusals.total === 0;
    if (isLegal) this.cuts++;
    for (const invariant of this.specification.invariants) {
      const what = isLegal || this.safety?.awaits(invariant.name, 'state') ? invariant.violation(cluster) : undefined;
      if (what !== undefined) this.report(invariant, 'state', what, timeUs, [...cluster.nodes.entries()]);
    }
  }

  private report(
    rule: Rule,
    of: 'state' | 'step',
    what: string,
    timeUs: Micros,
    nodes: readonly (readonly [number, Node])[],
  ): void {
    const { refusals, ids } = this;
    if (this.safety?.awaits(rule.name, of)) this.safety.violated(rule.name, what, nodes);
    if (refusals.total > 0) return;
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
