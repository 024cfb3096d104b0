import type { FaultKind, PeerMessages, QuorumRule, QuorumSizes, ScriptSettings, StepSettings } from 'assay/plugin';

/** One way into a situation, or several. */
type Ways = string | readonly string[];

/** A situation in which one rule of Raft alone stands between the cluster and a violation. */
export interface CaseDefinition {
  readonly name: string;
  readonly rule: string;
  /** Of the Raft paper, unless it says "thesis". With "after", the rule only follows from that section. */
  readonly section: string;
  /** The properties whose ticks need the case. */
  readonly properties: readonly (
    | 'ElectionSafety'
    | 'VoteOnce'
    | 'CommitQuorum'
    | 'LogMatching'
    | 'LeaderCompleteness'
    | 'StateMachineSafety'
    | 'Linearizability'
    | QuorumRule
  )[];
  /** The rules of the specification that say the same. It does not pass if the messages show a departure from one. */
  readonly specifiedBy?: ScriptSettings['rules'];
  /** The rules of other checks, such as `raft-safety`, that say the same. A violation of one fails it, at any node and step. */
  readonly checkedBy?: readonly string[];
  /**
   * What its mistake leads to, beside its `properties`: `crash`, `standstill`, or the name of a rule, a property or an anomaly. These fail it
   * from the decisive step on, at its `target` or at a node that this step or the witness names.
   * `Linearizability` fails it only at a read of its steps.
   */
  readonly harms?: readonly string[];
  /** The node at which the harm comes. A crash or a standstill counts only there. */
  readonly target?: `S${number}`;
  /** Steps in Raft's words. A function fits them to the cluster's quorums, and gives no way if these rule the situation out. */
  readonly script: Ways | ((quorums: QuorumSizes) => Ways);
  /** The size of the cluster, which a function in `script` needs. Default: the highest role. */
  readonly nodes?: number | undefined;
  /** The mistakes that must fail it, as `test/guests/raft` or `test/guests/paxos` names them. */
  readonly mistakes: readonly string[];
  /** The guards and defects of `spec/raft` that it stands for. */
  readonly covers?: readonly string[];
  readonly settings?: StepSettings;
  /** The protocols that it is for. Absent: Raft. */
  readonly protocols?: readonly PeerMessages['protocol'][];
}

export interface ConformanceCase extends CaseDefinition {
  /** For majorities, unless the case was fitted to other quorums. */
  readonly script: string;
  readonly scriptFor?: (quorums: QuorumSizes) => Ways;
  readonly nodes: number;
  /** The faults without which it has no way into its situation. */
  readonly needs: readonly FaultKind[];
}

/** The properties that a wrong commit breaks. */
export const COMMITTED = ['CommitQuorum', 'LeaderCompleteness'] as const;

/** The first `count` of these roles, such as "S4 and S5". */
export function some(roles: string, count: number): string {
  return roles.split(' ').slice(0, Math.max(0, count)).join(' and ');
}

/** Steps in which a node takes over with the help of as many of the `others` as its quorums need. None if those are too few. */
export function takesOverWith(node: string, others: string, { election, commit }: QuorumSizes): string {
  if (others.split(' ').length + 1 < Math.max(election, commit)) return '';
  const backers = some(others, Math.max(1, commit - 1));
  return `${node} is elected by ${some(others, Math.max(1, election - 1))}; ${node} commits 1 with ${backers}`;
}

export const S2_TAKES_OVER = 'S2 is elected by S3; S2 commits 1 with S3';

/** S2 has a committed entry, but does not know that it is. */
export const UNANNOUNCED = 'write 1 at S1; S1 replicates to S2; the clients give up';

/** Two ways to let the others go on without S1. A leader that checks its quorum stays in office only if it is paused. */
export function behindLeader(meanwhile: string, afterwards: string): string[] {
  return [`${meanwhile}; ${afterwards}`, `S1 pauses; ${meanwhile}; S1 resumes; ${afterwards}`];
}

/** Steps that show what a node has applied. They end in a witness. */
export function serves(node: string, voter: string): string {
  return `${node} is elected by ${voter}; ${node} commits 1 with ${voter}; read at ${node} with ${voter}
          ${node} has answered the read`;
}

/** Steps in which a node asks for a vote that would lose a committed entry. They end in a witness, and its harm. */
export function isRefused(candidate: string, voter: string, how = ''): string {
  return `${candidate} asks ${voter} for a vote ${how}; ${voter} has refused ${candidate}
          then; read at ${candidate} with ${voter}`;
}

export const WITH_PRE_VOTES: StepSettings = { favours: { preVote: 'true' } };

/** A read that goes through the log can make none of the mistakes of reads. */
export const WITH_FAST_READS: StepSettings = { favours: { reads: 'read-index|verify-leader' } };
export const WITH_LEASES: StepSettings = { favours: { reads: 'lease|read-index|verify-leader', preVote: 'true' } };

const HOLD_TRANSFER = 'hold the transfer from S1 to S2';

/**
 * S1 has given up a transfer to S2, whose request to campaign is still on its way, and keeps S3. Some nodes ignore that request
 * while they ask for pre-votes. S2 stays a follower if heartbeats can overtake the request, or if it counts ticks and is paused.
 */
export const TRANSFER_GIVEN_UP = [
  `S1 keeps S2 as a follower; ${HOLD_TRANSFER}; an election timeout passes; S1 loses S2 as a follower`,
  `${HOLD_TRANSFER}; an election timeout passes`,
  `${HOLD_TRANSFER}; S2 pauses; an election timeout passes; S2 resumes`,
].map((way) => `S1 keeps S3 as a follower; ${way}`);
