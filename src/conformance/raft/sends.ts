import { entriesOf } from '../../../spec/log.js';
import type { RaftMessage } from '../../../spec/raft/messages.js';
import { describeEarlySend } from './describe-allowed.js';
import { type TracedServer, takeAction } from './shown-changes.js';
import { sameMessage } from './traced-messages.js';

/**
 * For each type of message, the rule that sends it. The actions that send a leader's messages take the message itself
 * as their parameter.
 */
export const SENDING_RULES: Readonly<Record<RaftMessage['type'], string>> = {
  AppendEntriesRequest: 'AppendEntries',
  InstallSnapshotRequest: 'SendSnapshot',
  TimeoutNow: 'TimeoutNow',
  AppendEntriesResponse: 'AcceptAppendEntriesRequest',
  InstallSnapshotResponse: 'InstallSnapshot',
  RequestVoteRequest: 'RequestVote',
  RequestVoteResponse: 'HandleRequestVoteRequest',
  PreVoteRequest: 'PreVote',
  PreVoteResponse: 'HandlePreVoteRequest',
};

export function isFromLeader({ type }: RaftMessage): boolean {
  return type === 'AppendEntriesRequest' || type === 'InstallSnapshotRequest' || type === 'TimeoutNow';
}

export function send(node: TracedServer, message: RaftMessage): void {
  if (message.type === 'AppendEntriesRequest') takeAction(node, 'AppendEntries', message);
  else if (isFromLeader(message)) takeAction(node, SENDING_RULES[message.type], message);
  if (!node.trySend(message)) refuseSend(node, message);
}

function refuseSend(node: TracedServer, message: RaftMessage): void {
  const { state } = node;
  const rule =
    message.type === 'AppendEntriesResponse' && !message.success
      ? 'RejectAppendEntriesRequest'
      : SENDING_RULES[message.type];
  const all = entriesOf(state.held ?? []);
  const waiting = all.find((held) => held.to === message.to && sameMessage(held, message));
  if (waiting === undefined) node.send(message, rule);
  else {
    const held = all.filter((other) => other !== waiting);
    node.refuse('PersistentBeforeAnswer', `to ${describeEarlySend(waiting, state)}`, { held });
  }
}
