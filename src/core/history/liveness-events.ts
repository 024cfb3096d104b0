import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';
import type { MembershipChange } from '../ports/membership.js';
import type { ProbeResult } from '../ports/probe.js';
import type { CrashEvent, NodeStatus, Operation, Outcome } from './events.js';

/**
 * A line of `liveness.ndjson`, on the time axis of the history. Only the rules about progress read these events. They are not in the
 * hash of a run, and a workload's checkers never see them: the last phase repeats values that a history may hold only once.
 */
export type LivenessEvent = LagEvent | RestEvent | CrashEvent;

/** Of the real time from `sinceUs` to `timeUs`, the harness or a node spent `lostUs` waiting for the machine. */
export interface LagEvent {
  readonly kind: 'lag';
  readonly timeUs: Micros;
  readonly sinceUs: Micros;
  readonly lostUs: Micros;
}

/** What a healthy cluster is asked for, one thing at a time. */
export const EXAMS = ['leader', 'states', 'transfers', 'operations', 'changes'] as const;
export type Exam = (typeof EXAMS)[number];

/** What the harness saw in the last phase of a run, when the faults were healed and the load had ended. */
export type RestEvent = RestStep & { readonly timeUs: Micros };

export type RestStep =
  | { readonly kind: 'rest' }
  /** The phase is over. `skipped` says why it was left out or cut short. */
  | { readonly kind: 'rested'; readonly skipped?: string }
  /** The answers to a poll that differ from the node's previous answer. */
  | { readonly kind: 'statuses'; readonly changed: Readonly<Record<NodeId, NodeStatus>> }
  | Asked
  /** A request that got no answer. `isToMany`: the client sent it to other nodes at the same time. */
  | { readonly kind: 'lost'; readonly node: NodeId; readonly request: string; readonly isToMany: boolean }
  /** The leader `node` answered a request to hand its leadership over. */
  | { readonly kind: 'transfer'; readonly node: NodeId; readonly target: NodeId; readonly detail: string }
  /** The leader answered a request to change the members. */
  | { readonly kind: 'change'; readonly change: MembershipChange; readonly reply: ProbeResult }
  | { readonly kind: 'try'; readonly exam: Exam }
  | { readonly kind: 'tried' };

/** An operation of a lone client, invoked at `sinceUs`. */
export interface Asked {
  readonly kind: 'asked';
  readonly sinceUs: Micros;
  readonly operation: Operation;
  readonly answer: Outcome & { readonly node?: NodeId };
  /** The node with which the client had to stay. */
  readonly home?: NodeId;
}
