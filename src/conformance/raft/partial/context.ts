import type { PartialTraceEvent } from '../../../history/raft/schema.js';
import type { Cluster } from './cluster.js';
import type { Findings } from './findings.js';
import { ownTerm } from './leaderships.js';
import { NEEDS } from './needs.js';
import type { PartialNode } from './node.js';
import type { Observations } from './observed.js';
import { ANYTHING, type PossibleState, reduced } from './possible-state.js';
import { ANY, exactly } from './range.js';
import type { PartialRule } from './rules.js';

/** What the rules need in addition to the node and its step. */
export interface PartialContext {
  readonly observations: Observations;
  readonly cluster: Cluster;
  readonly findings: Findings;
}

export interface Step {
  readonly rule: PartialRule;
  /** Whether the trace has enough to check the rule here. */
  readonly isChecked: boolean;
  /** Whether no restart explains a violation: the step contradicts what is durable, or its own line. */
  readonly isInexcusable?: boolean;
  /** What the node did: a clause without its subject, the node. */
  readonly did: string;
  /** Returns the possible states after a step from `state`, or a string: what the specification allows instead. */
  readonly to: (state: PossibleState) => PossibleState | readonly PossibleState[] | string;
  /** The state that the trace claims after a step that is not allowed. */
  readonly claim: (state: PossibleState) => PossibleState;
}

/**
 * Takes a step from each state that the node may be in. The trace is invalid if the step is allowed in none of them, unless
 * the node may have restarted without a record. Returns whether the step is allowed.
 */
export function take(context: PartialContext, node: PartialNode, event: PartialTraceEvent, step: Step): boolean {
  const { rule, did, to, claim } = step;
  const isExcusable = node.mayHaveRestarted && !step.isInexcusable;
  const isChecked = step.isChecked && !isExcusable;
  if (isChecked) context.findings.checked(rule);
  const next: PossibleState[] = [];
  const instead = new Set<string>();
  for (const state of node.states) {
    const after = to(state);
    if (typeof after === 'string') instead.add(after);
    else if (Array.isArray(after)) next.push(...(after as readonly PossibleState[]));
    else next.push(after as PossibleState);
  }
  if (next.length > 0) {
    node.states = reduced(next);
    return true;
  }
  const allowed = [...instead].join(', or ');
  if (isExcusable) {
    context.findings.excuse(node, event, {
      rule,
      did: `${did}; allowed without a restart: ${allowed}`,
      needs: NEEDS.starts,
    });
    node.restartUnseen();
    const term = ownTerm(event);
    node.states = [{ ...ANYTHING, term: term === undefined ? ANY : exactly(term) }];
  } else {
    // A violated rule counts as checked.
    if (!isChecked) context.findings.checked(rule);
    context.findings.add(node, event, { rule, did, allowed });
  }
  node.states = reduced(node.states.map(claim));
  return false;
}

/** Reports that a step contradicts a fact about the cluster. The node's states stay as they are. */
export function contradict(
  { findings }: PartialContext,
  node: PartialNode,
  event: PartialTraceEvent,
  finding: { readonly rule: PartialRule; readonly allowed: string; readonly did: string },
): void {
  findings.add(node, event, finding);
}
