import type { RaftMessage } from '../../../../../spec/raft/messages.js';
import type { Server } from '../../../../../spec/raft/server.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import type { Micros } from '../../../../core/kernel/units.js';
import type { WatchedNode } from '../../../engine/event-hooks.js';
import type { MeasuredSpan } from '../../../timing-findings.js';
import type { RaftRule } from '../rules.js';

export type RaftNode = WatchedNode<Server, RaftMessage>;

/** The timeouts that all nodes have. */
export interface Timeouts {
  /** The shortest election timeout. Each timeout is drawn uniformly between this and twice this. */
  readonly electionUs: Micros;
  readonly heartbeatUs: Micros;
}

/** A step that came too early or too late. The violation is dated at `atUs`. */
export interface MistimedStep {
  readonly rule: RaftRule;
  readonly atUs: Micros;
  readonly title: string;
  readonly story: readonly string[];
}

/** The context that the timer rules share. */
export interface TimerContext extends Timeouts {
  /** All nodes, by their index in the cluster. */
  readonly ids: readonly NodeId[];
  /** Whether leaders step down without a majority, and voters ignore candidates while they hear a leader. */
  readonly sticksToLeader: boolean;
  /** Describes a server's configuration: "the voters n1, n2, and the learner n3". */
  describeVoters(server: Server): string;
  /** For a story: which nodes vote, and why. Empty if all nodes vote, which is what readers assume. */
  explainVoters(node: RaftNode): string[];
  /** Whether a server's configuration is a joint one that the leader must replace once it is committed. */
  mustBeLeft(server: Server): boolean;
  /** Reports a lapse, unless a fault disturbed the nodes' clocks within the span. */
  suspect(span: MeasuredSpan, describe: () => MistimedStep): void;
}

/** `LONG_AGO` is the time of something that has not happened; `NEVER` is the deadline of a step that is not due. */
export const LONG_AGO = Number.NEGATIVE_INFINITY;
export const NEVER = Number.POSITIVE_INFINITY;
