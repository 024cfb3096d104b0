import type { PartialMessage, PartialTraceEvent, PossibleVoters } from '../../../core/history/raft/schema.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { PartialContext } from '../../raft/partial/context.js';
import type { Finding } from '../../raft/partial/findings.js';
import type { KnownEntry } from '../../raft/partial/known-log.js';
import { PARTIAL_RULES } from '../../raft/partial/rules.js';
import type { LeaderLogs } from './leader-logs.js';
import type { SharedRules } from './shared-rules.js';
import type { FirstDelivery, HeldEntry, WatchedNode } from './watched-node.js';

export type MessageOf<Type> = Extract<PartialMessage, { readonly type: Type }>;

export interface NetworkContext extends PartialContext {
  readonly nodes: ReadonlyMap<NodeId, WatchedNode>;
  readonly logs: LeaderLogs;
  readonly shared: SharedRules;
  /** Whether the nodes are supposed to keep their term, vote and log across a restart. */
  readonly isDurable: boolean;
  /** The smallest quorums of any set of voters so far. The network cannot tell which configuration a node uses. */
  readonly quorums: { election: number; commit: number };
  /** Whether exactly half of the voters have committed an entry that no other node had acknowledged. */
  commitsByHalf?: boolean;
  /** For a leader whose `possibleVoters` the trace does not give: all nodes, or as few as the trace has had. */
  defaultVoters: readonly PossibleVoters[];
  /** Entries up to this index are known to be committed, because a node started with a snapshot that covers them. */
  snapshotIndex: number;
  /** The types of the messages that were sent so far. */
  readonly types: Set<PartialMessage['type']>;
}

/** One message as the network saw it: sent by `node` to `peer`, or delivered to `node` from `peer`. */
export interface SeenMessage {
  readonly context: NetworkContext;
  readonly node: WatchedNode;
  readonly peer: NodeId;
  readonly event: PartialTraceEvent;
}

export function reportFinding({ context, node, event }: SeenMessage, finding: Finding): void {
  context.findings.add(node.partial, event, { evidence: [], ...finding });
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
 * @param term the term of the response
 */
export function checkCurrentTerm(
  seen: SeenMessage,
  receipt: FirstDelivery | undefined,
  term: number,
  did: string,
): boolean {
  if (receipt === undefined) return true;
  const { message, shown, line } = receipt;
  const rule = message.type === 'RequestVote' ? PARTIAL_RULES.handleRequestVote : PARTIAL_RULES.accept;
  seen.context.findings.checked(PARTIAL_RULES.termMonotonic);
  if (term > message.term) {
    reportFinding(seen, {
      rule,
      evidence: [`The request had term ${message.term} (line ${line}).`],
      allowed: 'to reject a request from an earlier term',
      did: `was in term ${term}, and ${did} in response to a request from term ${message.term}`,
    });
  } else if (shown.term > term) {
    reportFinding(seen, {
      rule: PARTIAL_RULES.termMonotonic,
      evidence: [
        `${seen.node.id} sent a message of term ${shown.term} (line ${shown.line}).`,
        `After that, it got a request of term ${message.term} (line ${line}).`,
      ],
      allowed: `to stay in term ${shown.term} or later, and to reject the request`,
      did: `${did} in term ${term}, after it had been in term ${shown.term}`,
    });
  } else return true;
  return false;
}
