import type { LogHeader } from '../../../core/contracts/message-log.js';
import type { RaftFacts, RaftMessage } from '../../../core/history/raft/facts.js';
import type { PossibleVoters } from '../../../core/history/raft/schema.js';
import { majority, type NodeId } from '../../../core/kernel/ids.js';
import type { EventPlace, Finding, RuleResults } from '../../raft/partial/findings.js';
import type { KnownEntry } from '../../raft/partial/known-log.js';
import { PARTIAL_RULES } from '../../raft/partial/rules.js';
import type { JudgeSettings } from '../context.js';
import { LeaderLogs } from './leader-logs.js';
import { SharedRules } from './shared-rules.js';
import { type FirstDelivery, type HeldEntry, WatchedNode } from './watched-node.js';

export interface RaftSettings extends Omit<LogHeader, 'protocol'>, Pick<JudgeSettings, 'syncsOf' | 'loadUs'> {
  /** Whether CommitQuorum and StateMachineSafety are reported, and not only the steps that break them. */
  readonly namesProperties?: boolean | undefined;
  /** Whether a fault may have made one of the node's writes fail so far. Absent if that is unknown. */
  readonly mayHaveFailedWrite?: ((node: NodeId) => boolean) | undefined;
}

/**
 * Why a step was not judged in full:
 * - `acknowledgements`: a commit needs an answer whose outcome or index is unknown;
 * - `voters`: a commit is legal in only some of the configurations that the leader may have used;
 * - `founder`: its leader's voters are unknown;
 * - `void-term`: its term had two leaders, or one that contradicted itself;
 * - `snapshot`: a follower has entries that only a snapshot which was not seen can have brought;
 * - `forgotten-vote`: a node voted again after it may have lost its disk;
 * - `own-term`: a leader gave its own term to entries that it had inherited, as in Paxos.
 */
export type Allowance =
  | 'acknowledgements'
  | 'voters'
  | 'founder'
  | 'void-term'
  | 'snapshot'
  | 'forgotten-vote'
  | 'own-term';

/** What the messages have shown of one Raft group. */
export class RaftContext {
  readonly nodes: ReadonlyMap<NodeId, WatchedNode>;
  readonly logs = new LeaderLogs();
  readonly shared: SharedRules;
  /** The smallest quorums of any set of voters so far. The messages cannot tell which configuration a node uses. */
  readonly quorums: { election: number; commit: number };
  /** Whether exactly half of the voters have committed an entry that no other node had acknowledged. */
  commitsByHalf = false;
  /** For a leader without `possibleVoters`: all nodes, or as few as the group has had. */
  defaultVoters: readonly PossibleVoters[];
  /** Entries up to this index are known to be committed, because a node started with a snapshot that covers them. */
  snapshotIndex = 0;
  /** The types of the messages that were sent so far. */
  readonly types = new Set<RaftMessage['type']>();
  readonly allowed = new Map<Allowance, number>();

  constructor(
    readonly settings: RaftSettings,
    readonly findings: RuleResults,
  ) {
    const { nodes } = settings;
    this.nodes = new Map(nodes.map((id) => [id, new WatchedNode(id)]));
    this.quorums = { election: this.quorumOf('election', nodes.length), commit: this.quorumOf('commit', nodes.length) };
    this.shared = new SharedRules(settings, this.quorums);
    this.defaultVoters = [{ voters: nodes }];
  }

  /** How many of this many voters elect a leader, or commit an entry. */
  quorumOf(kind: 'election' | 'commit', voters: number): number {
    return this.settings.quorums?.[kind][voters - 1] ?? majority(voters);
  }

  /** Called for each step that is legal only because Assay does not know enough. */
  allow(allowance: Allowance): void {
    this.allowed.set(allowance, (this.allowed.get(allowance) ?? 0) + 1);
  }
}

/** A message that `node` has sent to `peer`, or that was delivered to it from there. */
export interface SeenMessage {
  readonly context: RaftContext;
  readonly node: WatchedNode;
  readonly peer: NodeId;
  readonly message: RaftMessage;
  readonly facts: RaftFacts;
  /** The sending, or the delivery. */
  readonly event: EventPlace;
}

export function reportFinding({ context, node, event }: SeenMessage, finding: Finding): void {
  context.findings.add(node, event, { evidence: [], ...finding });
}

/** The entry that a message names, if it shows both its index and its term. */
export function entryHeldBy({ holds: { slot: index, epoch: term } = {} }: RaftFacts): KnownEntry | undefined {
  return index === undefined || term === undefined ? undefined : { index, term };
}

/** Describes an entry: "index 7 of term 2". */
export function describeEntry({ index, term }: KnownEntry): string {
  return `index ${index} of term ${term}`;
}

export function describeHeldEntry({ id }: WatchedNode, { term, entry, line, by }: HeldEntry): string {
  return `In term ${term}, ${id} ${by} a log up to ${describeEntry(entry)} (line ${line}).`;
}

/**
 * Checks that a request which the node granted or accepted was of its current term (§5.1). Returns false if it reported
 * a violation.
 *
 * @param did what the node did, for the report: "voted for n1"
 */
export function checkCurrentTerm(seen: SeenMessage, receipt: FirstDelivery | undefined, did: string): boolean {
  if (receipt === undefined) return true;
  const { message, shown, line } = receipt;
  const [term, asked] = [seen.facts.epoch, message.facts.epoch];
  const rule = message.facts.asked ? PARTIAL_RULES.handleRequestVote : PARTIAL_RULES.accept;
  seen.context.findings.checked(PARTIAL_RULES.termMonotonic);
  if (term > asked) {
    reportFinding(seen, {
      rule,
      evidence: [`The request had term ${asked} (line ${line}).`],
      allowed: 'to reject a request from an earlier term',
      did: `was in term ${term}, and ${did} in response to a request from term ${asked}`,
    });
  } else if (shown.term > term) {
    reportFinding(seen, {
      rule: PARTIAL_RULES.termMonotonic,
      evidence: [
        `${seen.node.id} sent a message of term ${shown.term} (line ${shown.line}).`,
        `After that, it got a request of term ${asked} (line ${line}).`,
      ],
      allowed: `to stay in term ${shown.term} or later, and to reject the request`,
      did: `${did} in term ${term}, after it had been in term ${shown.term}`,
    });
  } else return true;
  return false;
}
