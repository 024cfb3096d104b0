import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';
import type { MembershipChange } from '../ports/membership.js';
import type { ProbeResult } from '../ports/probe.js';
import type { AssertionEvent } from './assertions.js';
import type { CrashEvent, DigestEvent, NodeStatus, NoteEvent, Operation, Outcome } from './events.js';

/**
 * A line of `liveness.ndjson`, on the same time axis as the history. Only the rules of liveness and of digests read them. They
 * are not part of a run's hash. A workload's checkers never see them, because the last phase reuses values that must be
 * unique in a history.
 */
export type LivenessEvent = MachineLagEvent | QuiescenceEvent | CrashEvent | NoteEvent | AssertionEvent | DigestEvent;

/** Between `sinceUs` and `timeUs` in real time, the harness or a node was stalled by the machine for `lostUs`. */
export interface MachineLagEvent {
  readonly kind: 'lag';
  readonly timeUs: Micros;
  readonly sinceUs: Micros;
  readonly lostUs: Micros;
}

/** The tests that a healthy cluster takes in the last phase of a run, one after the other. */
export const QUIET_PERIOD_TESTS = ['leader', 'states', 'transfers', 'operations', 'changes'] as const;
export type QuietPeriodTest = (typeof QUIET_PERIOD_TESTS)[number];

/** What the harness saw in the last phase of a run, when the faults were healed and the load had ended. */
export type QuiescenceEvent = QuiescenceStep & { readonly timeUs: Micros };

export type QuiescenceStep =
  | { readonly kind: 'rest' }
  /** The phase is over. `skipped` says why it was left out or cut short. */
  | { readonly kind: 'rested'; readonly skipped?: string }
  /** The statuses from one poll that differ from the same node's previous status. */
  | { readonly kind: 'statuses'; readonly changed: Readonly<Record<NodeId, NodeStatus>> }
  | LoneRequest
  /** A request that got no answer. `isToMany` is true if the client sent it to other nodes at the same time. */
  | { readonly kind: 'lost'; readonly node: NodeId; readonly request: string; readonly isToMany: boolean }
  /** Assay sent a request for a transfer or a change of members. `what` continues "n1 is asked to ". */
  | { readonly kind: 'request'; readonly node: NodeId; readonly what: string }
  /** The leader `node` answered a request to hand its leadership over. */
  | { readonly kind: 'transfer'; readonly node: NodeId; readonly target: NodeId; readonly detail: string }
  /** The leader answered a request to change the members. */
  | { readonly kind: 'change'; readonly change: MembershipChange; readonly reply: ProbeResult }
  | { readonly kind: 'try'; readonly exam: QuietPeriodTest }
  | { readonly kind: 'tried' };

/** An operation that a single client invoked at `sinceUs`, with no other load. */
export interface LoneRequest {
  readonly kind: 'asked';
  readonly sinceUs: Micros;
  readonly operation: Operation;
  readonly answer: Outcome & { readonly node?: NodeId };
  /** The node that the client was pinned to. */
  readonly home?: NodeId;
}
