import type { PartialMessage, PartialTraceEvent } from '../../../core/history/raft/schema.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { PartialContext } from '../../raft/partial/context.js';
import type { PartialNode } from '../../raft/partial/node.js';
import { checkAnswerToLeader, onAckDelivered, onEntriesDelivered, onUnknownDelivered } from './following.js';
import { LeaderLogs } from './leader-logs.js';
import { onEntriesSent } from './leading.js';
import { quorumOf } from './quorums.js';
import { checkRecoveredState, onDurable } from './restarts.js';
import type { NetworkContext, SeenMessage } from './context.js';
import { SharedRules } from './shared-rules.js';
import { checkSentVote, checkVoteRequest, onVoteDelivered, onVoteRequestDelivered } from './votes.js';
import { WatchedNode } from './watched-node.js';

/**
 * Checks a trace that the network recorded. A `Receive` there is a delivery: the node handles the message at any later
 * time, or never. A `Send` may have been built at any earlier time. So the events are not in the order of the node's
 * own steps, and the rules rely only on these facts:
 *
 * - A node knows at most what was delivered before it wrote a message.
 * - It handles a request only after it has built all the messages that it wrote before the delivery.
 * - Its term never decreases. So its steps of an earlier term came first, whenever their messages were written.
 */
export class NetworkTrace {
  private readonly context: NetworkContext;

  constructor(context: PartialContext, nodes: ReadonlyMap<NodeId, PartialNode>, isDurable: boolean) {
    const watched = new Map([...nodes].map(([id, node]) => [id, new WatchedNode(node)]));
    const { network, causes } = context.observations;
    const quorums = {
      election: quorumOf(network, 'election', nodes.size),
      commit: quorumOf(network, 'commit', nodes.size),
    };
    this.context = {
      ...context,
      nodes: watched,
      logs: new LeaderLogs(),
      isDurable,
      types: new Set(),
      quorums,
      shared: new SharedRules([...nodes.keys()], quorums, causes.syncs),
      defaultVoters: [{ voters: [...nodes.keys()] }],
      snapshotIndex: 0,
    };
  }

  observe(event: PartialTraceEvent): void {
    const { context } = this;
    const node = context.nodes.get(event.node);
    if (node === undefined) return;
    if (event.name === 'InitState') {
      const { joinedIndex, snapshotIndex = 0, snapshotTerm } = event;
      node.start(context.isDurable && joinedIndex === undefined);
      if (joinedIndex !== undefined) node.forgetVotes();
      if (snapshotTerm !== undefined) node.gets(snapshotTerm, { from: 0, to: snapshotIndex });
      context.snapshotIndex = Math.max(context.snapshotIndex, snapshotIndex);
    }
    if (event.name === 'InstallSnapshot') node.fetchedIn = event.term;
    if (event.name === 'Durable') onDurable(context, node, event);
    if (event.name === 'State') checkRecoveredState(context, node, event);
    if (event.name === 'State' && event.term !== undefined) node.hearsOf(event.term);
    if (event.name === 'State' && event.possibleVoters) node.possibleVoters = event.possibleVoters;
    if (event.name === 'State' && event.voters) {
      const [voters = []] = event.voters;
      node.tellsVoters(voters.length > 0);
      if (voters.length === 0) return;
      const { quorums, observations } = context;
      for (const kind of ['election', 'commit'] as const)
        quorums[kind] = Math.min(quorums[kind], quorumOf(observations.network, kind, voters.length));
      const all = [...context.nodes.keys()];
      if (voters.length < (context.defaultVoters[1]?.size ?? all.length))
        context.defaultVoters = [{ voters: all }, { voters: all, size: voters.length }];
      for (const each of context.nodes.values()) each.mayBeNoVoter ||= !voters.includes(each.id);
    }
    if (event.name !== 'Send' && event.name !== 'Receive') return;
    const { message } = event;
    const peer = event.name === 'Send' ? event.to : event.from;
    // Ignore messages to the node itself or to unknown nodes. Ignore pre-votes too, because they promise nothing
    // (thesis §9.6).
    if (peer === node.id || !context.nodes.has(peer) || ('preVote' in message && message.preVote)) return;
    if (message.term !== undefined) node.hearsOf(message.term);
    (event.name === 'Send' ? sent : delivered)({ context, node, peer, event }, message);
  }
}

function sent(seen: SeenMessage, message: PartialMessage): void {
  seen.context.types.add(message.type);
  if (message.type === 'RequestVote') checkVoteRequest(seen, message);
  else if (message.type === 'RequestVoteResponse') checkSentVote(seen, message);
  else if (message.type === 'AppendEntries') onEntriesSent(seen, message);
  else if (message.type === 'AppendEntriesResponse') checkAnswerToLeader(seen, message);
}

function delivered(seen: SeenMessage, message: PartialMessage): void {
  const { term } = message;
  if (message.type === 'AppendEntriesResponse' || message.type === 'InstallSnapshotResponse')
    seen.context.shared.delivered(seen, { epoch: term });
  switch (message.type) {
    case 'RequestVote':
      onVoteRequestDelivered(seen, message);
      break;
    case 'RequestVoteResponse':
      onVoteDelivered(seen, term, message.granted !== false);
      break;
    case 'AppendEntries':
      onEntriesDelivered(seen, message);
      break;
    case 'AppendEntriesResponse':
      if (message.success !== false) onAckDelivered(seen, term, message.matchIndex, message);
      break;
    case 'InstallSnapshot':
      onUnknownDelivered(seen, term, message.lastIncludedIndex);
      // The entries in a snapshot are not new if they come again. Without its index, it may hold any.
      seen.context.shared.delivered(seen, {
        epoch: term,
        proposed: { slot: (message.lastIncludedIndex ?? 2 ** 52) + 1, values: [] },
      });
      break;
    case 'InstallSnapshotResponse':
      if (message.installed !== false) onAckDelivered(seen, term, message.lastIncludedIndex);
      break;
    case 'TimeoutNow':
      break;
    default:
      // Assume that an unknown message may be a vote, an acknowledgement or a snapshot, in a form that the trace format
      // does not know.
      if (!seen.context.types.has('RequestVoteResponse')) onVoteDelivered(seen, term, true);
      onAckDelivered(seen, term);
      onUnknownDelivered(seen, term);
  }
}
