import type { Anomaly } from '../../../core/contracts/checker.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { ViolationCollector } from '../../violations.js';
import { withShortDigests } from '../digest-words.js';
import type { Replica } from './replica.js';
import { SAFETY_RULES, type SafetyRule } from './rules.js';

/** A violation of a rule. */
export interface Finding {
  readonly rule: SafetyRule;
  /** A clause with a node as its subject. */
  readonly title: string;
  readonly nodes: readonly NodeId[];
  readonly timeUs: Micros;
  readonly story: readonly string[];
  readonly clients?: readonly string[];
}

/**
 * A finding that is a violation only if the replica `of` is honest and its trace is complete. That is known only at the
 * end of the trace.
 */
export interface TentativeViolation extends Finding {
  readonly of: Replica;
}

/** Maximum number of suspicions that are kept for the end of the trace. */
const HELD = 1024;

/** Collects violations, and holds back suspicions until it is known whether their replicas are traitors. */
export class SafetyFindings {
  readonly violations = new ViolationCollector(Object.keys(SAFETY_RULES) as SafetyRule[]);
  private readonly held: TentativeViolation[] = [];
  /** Number of suspicions that cannot be decided, because a process was killed or its trace ends early. */
  unobserved = 0;

  report(finding: Finding): void {
    this.violations.add(finding.rule, () => anomalyOf(finding));
  }

  hold(suspicion: TentativeViolation): void {
    if (this.held.length < HELD) this.held.push(suspicion);
    else this.unobserved++;
  }

  /** Decides all suspicions. Must be called at the end of the trace. */
  settle(): void {
    for (const suspicion of this.held) {
      const { of, timeUs } = suspicion;
      if (of.turned) continue;
      if (of.mayHaveDoneUnseen(timeUs)) this.unobserved++;
      else this.report(suspicion);
    }
  }
}

function anomalyOf({ rule, title, nodes, timeUs, story, clients = [] }: Finding): Anomaly {
  const { section, statement } = SAFETY_RULES[rule];
  return {
    kind: rule,
    title: withShortDigests(title),
    story: [...story.map(withShortDigests), `${rule} (${section}): ${statement}`],
    operations: [],
    nodes: [...new Set(nodes)],
    ...(clients.length > 0 && { clients: [...new Set(clients)] }),
    fromUs: timeUs,
    toUs: timeUs,
  };
}
