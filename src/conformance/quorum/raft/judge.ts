import type { Anomaly } from '../../../core/contracts/checker.js';
import type { LogListener, LogPlace, NodeFacts } from '../../../core/contracts/message-log.js';
import { answeredSlotOf, outcomeOf, type RaftMessage } from '../../../core/history/raft/facts.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { RuleResults } from '../../raft/partial/findings.js';
import { type Allowance, RaftContext, type RaftSettings, type SeenMessage } from './context.js';
import { checkAnswerToLeader, onAckDelivered, onEntriesDelivered, onUnknownDelivered } from './following.js';
import { onEntriesSent } from './leading.js';
import { noteVoters } from './quorums.js';
import { checkRecoveredState, onSynced } from './restarts.js';
import { checkSentVote, checkVoteRequest, onVoteDelivered, onVoteRequestDelivered } from './votes.js';

/**
 * Checks the facts of one Raft group's messages. A node handles a delivered message at any later time, or never, and may
 * have built a sent one at any earlier time. So the rules rely only on this:
 *
 * - A node knows at most what was delivered before it wrote a message.
 * - It handles a request only after it has built all the messages that it wrote before the delivery.
 * - Its term never decreases. So its steps of an earlier term came first, whenever their messages were written.
 */
export class RaftJudge implements LogListener<RaftMessage> {
  /** The file whose lines the findings cite. */
  file: string;
  private readonly context: RaftContext;

  constructor(
    settings: RaftSettings & { readonly file: string },
    readonly findings = new RuleResults(true),
  ) {
    this.file = settings.file;
    this.context = new RaftContext(settings, findings);
  }

  get hasLeader(): boolean {
    return this.context.logs.before(Number.POSITIVE_INFINITY).length > 0;
  }

  /** How many steps needed each allowance. */
  get allowed(): ReadonlyMap<Allowance, number> {
    return this.context.allowed;
  }

  /** By its place: a vote and an acknowledgement whose node had completed no sync since the request came. */
  get unsynced(): ReadonlyMap<string, Anomaly> {
    return this.context.shared.unsynced;
  }

  noted(id: NodeId, facts: NodeFacts, { line, timeUs }: LogPlace): void {
    const { context, file } = this;
    const { started, recovered, synced, voters } = facts;
    const node = context.nodes.get(id);
    if (node === undefined) return;
    if (started) {
      const { slot = 0, epoch } = started.holds ?? {};
      node.start(context.settings.durable && !started.mayHaveForgotten);
      if (started.mayHaveForgotten) node.forgetVotes();
      if (epoch !== undefined) node.gets(epoch, { from: 0, to: slot });
      context.snapshotIndex = Math.max(context.snapshotIndex, slot);
    }
    if (synced) onSynced(context, node, synced, line);
    if (recovered) checkRecoveredState(context, node, recovered, { file, line, timeUs });
    node.hearsOf(recovered?.epoch ?? 0);
    node.fetchedIn = facts.fetchedIn ?? node.fetchedIn;
    node.possibleVoters = facts.possibleVoters ?? node.possibleVoters;
    if (voters) noteVoters(context, node, voters);
  }

  sent(parts: readonly RaftMessage[]): void {
    for (const message of parts) {
      const { id: line, from, to, sentUs: timeUs, type, isFormer } = message;
      const seen = !isFormer && this.seenBy(from, to, message, { line, timeUs });
      if (!seen) continue;
      this.context.types.add(type);
      if (type === 'RequestVote') checkVoteRequest(seen);
      else if (type === 'RequestVoteResponse') checkSentVote(seen);
      else if (type === 'AppendEntries') onEntriesSent(seen);
      else if (type === 'AppendEntriesResponse') checkAnswerToLeader(seen);
    }
  }

  delivered(parts: readonly RaftMessage[], at: LogPlace): void {
    for (const message of parts) {
      const seen = this.seenBy(message.to, message.from, message, at);
      if (seen) onDelivered(seen);
    }
  }

  /** Undefined for a message to the node itself or to a stranger, and for a pre-vote, which promises nothing (thesis §9.6). */
  private seenBy(id: NodeId, peer: NodeId, message: RaftMessage, { line, timeUs }: LogPlace): SeenMessage | undefined {
    const { context, file } = this;
    const { facts } = message;
    const node = context.nodes.get(id);
    if (!node || peer === id || !context.nodes.has(peer) || facts.isTentative) return undefined;
    node.hearsOf(facts.epoch);
    return { context, node, peer, message, facts, event: { file, line, timeUs } };
  }
}

function onDelivered(seen: SeenMessage): void {
  const { context, message, facts } = seen;
  const { epoch, holds, refused } = facts;
  switch (message.type) {
    case 'RequestVote':
      onVoteRequestDelivered(seen);
      break;
    case 'RequestVoteResponse':
      onVoteDelivered(seen);
      break;
    case 'AppendEntries':
      onEntriesDelivered(seen);
      break;
    case 'AppendEntriesResponse':
    case 'InstallSnapshotResponse': {
      context.shared.delivered(seen, { epoch });
      const isSure = message.type === 'AppendEntriesResponse' && outcomeOf(facts);
      if (!refused) onAckDelivered(seen, answeredSlotOf(facts), isSure);
      break;
    }
    case 'InstallSnapshot':
      onUnknownDelivered(seen, holds?.slot);
      // The entries in a snapshot are not new if they come again. Without its index, it may hold any.
      context.shared.delivered(seen, { epoch, proposed: { slot: (holds?.slot ?? 2 ** 52) + 1, values: [] } });
      break;
    case 'TimeoutNow':
      break;
    default:
      // An unknown message may be a vote, an acknowledgement or a snapshot.
      if (!context.types.has('RequestVoteResponse')) onVoteDelivered(seen);
      onAckDelivered(seen);
      onUnknownDelivered(seen);
  }
}
