import type { PartialTraceEvent } from '../../../core/history/raft/schema.js';
import type { ClusterFacts } from './cluster.js';
import type { Finding, RuleResults } from './findings.js';
import { ownTerm } from './leaderships.js';
import type { PartialNode, RollbackVariable } from './node.js';
import type { TraceContents } from './observed.js';
import { type PossibleState, UNKNOWN_STATE } from './possible-state.js';
import { ANY_RANGE, exactly } from './range.js';
import type { PartialRule } from './rules.js';
import { TRACE_REQUIREMENTS } from './trace-requirements.js';

/** What the rules need in addition to the node and its step. */
export interface PartialContext {
  readonly observations: TraceContents;
  readonly cluster: ClusterFacts;
  readonly findings: RuleResults;
}

export type RecordedEvent<Name> = Extract<PartialTraceEvent, { readonly name: Name }>;

/** One event of a node, while the rules judge it. */
export interface EventContext extends PartialContext {
  readonly node: PartialNode;
  readonly event: PartialTraceEvent;
}

export interface RuleApplication {
  readonly rule: PartialRule;
  /** Whether the trace has enough to check the rule here. */
  readonly isChecked: boolean;
  /** Whether the step's own fields contradict each other, so that no unrecorded restart can explain the violation. */
  readonly isInexcusable?: boolean;
  /**
   * Whether the step contradicts state that was durable. A restart alone cannot explain that; the node must have lost
   * its disk.
   */
  readonly contradictsDisk?: boolean;
  /** The variable whose value the step records. */
  readonly shows?: RollbackVariable;
  /** What the node did, as a clause without a subject: "campaigned in term 4". */
  readonly did: string;
  /** Returns the possible states after a step from `state`, or a string: what the specification allows instead. */
  readonly to: (state: PossibleState) => PossibleState | readonly PossibleState[] | string;
  /** Returns the state that the trace claims after a refused step. Checking continues from there. */
  readonly claim: (state: PossibleState) => PossibleState;
}

/**
 * Applies a step to each state that the node may be in, and returns whether any of them allows it. If none does, the
 * trace is invalid, unless an unrecorded restart could explain the step.
 */
export function applyStep(at: EventContext, step: RuleApplication): boolean {
  const { findings, node, event } = at;
  const { rule, did, claim, shows } = step;
  const isExcusable = node.mayHaveRestarted && !step.isInexcusable;
  const isChecked = step.isChecked && !isExcusable;
  if (isChecked) findings.checked(rule);
  const { next, allowed } = outcome(node.states, step);
  const afterRestart = next.length > 0 ? [] : outcome(node.statesIfRestartedBeforeElection(), step).next;
  if (shows !== undefined) node.unseenSinceElection.delete(shows);
  if (next.length > 0) {
    node.become(next);
    return true;
  }
  const excuse = (by: string) =>
    findings.excuse(node, event, { rule, did, allowed, by, needs: TRACE_REQUIREMENTS.starts });
  if (isExcusable && takeCause(at, step)) {
    excuse(step.contradictsDisk ? 'joining again with an empty disk' : 'an unrecorded restart');
    node.restartUnseen();
    if (step.contradictsDisk) node.durable = null;
    const term = ownTerm(event);
    node.states = [{ ...UNKNOWN_STATE, term: term === undefined ? ANY_RANGE : exactly(term) }];
  } else if (afterRestart.length > 0 && !step.isInexcusable && mostRestarts(at) !== 0) {
    excuse('an unrecorded restart before its election');
    node.unseenSinceElection.clear();
    node.states = afterRestart;
  } else if (!node.isImpossible || event.name !== 'State') {
    // Report the violation, which also counts its rule as checked. The condition above skips a `State` event that
    // contradicts itself, because that is reported elsewhere.
    if (!isChecked) findings.checked(rule);
    findings.add(node, event, { rule, did, allowed });
  }
  node.become(node.states.map(claim));
  return false;
}

function mostRestarts({ observations, node, event }: EventContext): number | undefined {
  return observations.causes.mostRestarts?.(node.id, event.timeUs);
}

/** Whether the run, if it is known, had the restart or the loss of a disk that the step needs. Uses that restart up. */
function takeCause(at: EventContext, { contradictsDisk }: RuleApplication): boolean {
  const { observations, node } = at;
  const most = mostRestarts(at);
  if (most === undefined) return true;
  if (contradictsDisk) return observations.causes.mayForget?.(node.id) === true;
  if (node.usedRestarts >= most) return false;
  node.usedRestarts++;
  return true;
}

/** The states after the step. If no state allows the step, `allowed` says what the specification allows instead. */
function outcome(
  states: readonly PossibleState[],
  { to }: RuleApplication,
): { next: PossibleState[]; allowed: string } {
  const next: PossibleState[] = [];
  const instead = new Set<string>();
  for (const state of states) {
    const after = to(state);
    if (typeof after === 'string') instead.add(after);
    else if (Array.isArray(after)) next.push(...(after as readonly PossibleState[]));
    else next.push(after as PossibleState);
  }
  return { next, allowed: next.length > 0 ? '' : [...instead].join(', or ') };
}

/** An upper bound on what the node has on disk; undefined if the trace does not show it. */
export function durableUpperBound(
  { observations }: PartialContext,
  node: PartialNode,
  field: 'term' | 'lastIndex',
): number | undefined {
  const isShown = node.observed.has('durability') && !observations.fields.omits('Durable', field);
  return isShown && !node.recoveredUnseen[field] ? node.durable?.[field] : undefined;
}

/** Reports that a step contradicts a fact about the cluster. The node's states stay as they are. */
export function reportContradiction({ findings, node, event }: EventContext, finding: Finding): void {
  findings.add(node, event, finding);
}
