import { appended, entriesOf, logFrom, prefix } from '../../../spec/log.js';
import type { TracedNode } from '../../../spec/mapping.js';
import { configurationAt } from '../../../spec/raft/configurations.js';
import type { RaftMessage } from '../../../spec/raft/messages.js';
import {
  difference,
  type Entry,
  firstLacking,
  type Server,
  sameConfiguration,
  termAt,
} from '../../../spec/raft/server.js';
import { everyone } from '../../../spec/raft/snapshots.js';
import { describeChange } from './describe-allowed.js';

export type Node = TracedNode<Server, RaftMessage>;

// A `Receive` changes the specification's state immediately. These functions compare that state with the events that
// follow.

/** Runs the handlers for a message. The trace must then show each of the variables below that they changed. */
export function handle(node: Node, message: RaftMessage): void {
  const before = node.state;
  node.receive(message);
  const after = node.state;
  if (after === before) return;
  const { currentTerm, state, votedFor } = before;
  const entersTerm = after.currentTerm !== currentTerm;
  if (entersTerm) node.expect('currentTerm', currentTerm, 'UpdateTerm', { state, votedFor });
  else if (after.state !== state) node.expect('state', state, 'AcceptAppendEntriesRequest');
  if (after.votedFor !== null && (entersTerm || after.votedFor !== votedFor)) {
    node.expect('votedFor', entersTerm ? null : votedFor, 'HandleRequestVoteRequest');
  }
  if (after.toldToCampaign && message.type === 'TimeoutNow') node.expect('toldToCampaign', false, 'HandleTimeoutNow');
  const rule = message.type === 'InstallSnapshotRequest' ? 'InstallSnapshot' : 'AcceptAppendEntriesRequest';
  if (after.snapshotIndex !== before.snapshotIndex) {
    const { snapshotIndex, lastApplied = 0, stateHash } = before;
    node.expect('snapshotIndex', snapshotIndex, rule, { lastApplied, stateHash });
  }
  if (after.log !== before.log) node.expect('log', before.log, rule);
  if (after.commitIndex !== before.commitIndex) node.expect('commitIndex', before.commitIndex, rule);
}

export function inTerm(node: Node, { term }: { readonly term: number }): void {
  const { currentTerm } = node.state;
  if (term === currentTerm) node.shows('currentTerm', term);
  else node.refuse('UpdateTerm', `to act in term ${currentTerm}, not in term ${term}`, { currentTerm: term });
}

/** The event records a change of this variable. A step of the specification must have made that change. */
export function showsChange<Name extends keyof Server>(
  node: Node,
  variable: Name,
  value: Server[Name],
  rule: string,
): void {
  const former = node.shown(variable);
  if (value === node.state[variable] && value !== former) node.shows(variable, value);
  else node.refuse(rule, `to ${describeChange(variable, node.state, former)}`, { [variable]: value });
}

/** The first index up to `end` at which the last message has changed the log, if the trace has yet to show that. */
export function firstUnshown(node: Node, end: number): number | undefined {
  return difference(node.shown('log'), node.state.log, end);
}

/** A follower records that these entries replace its log from index `from` on. */
export function showsAppended(node: Node, from: number, entries: readonly Entry[]): void {
  const { log } = node.state;
  const former = node.shown('log');
  const isSame = from + entries.length - 1 === log.length && firstLacking(log, from, entries) === undefined;
  if (isSame && from === difference(former, log, log.length)) node.shows('log', log);
  else {
    const claimed = from > former.length + 1 ? logFrom(from, entries) : appended(prefix(former, from - 1), entries);
    node.refuse('AcceptAppendEntriesRequest', `to ${describeChange('log', node.state, former)}`, { log: claimed });
  }
}

/** A node records that it has learned this commit index from its leader. */
export function showsCommitted(node: Node, commitIndex: number): void {
  const rule = 'AcceptAppendEntriesRequest';
  const lacking = firstUnshown(node, commitIndex);
  if (node.state.state === 'Leader') node.refuse('AdvanceCommitIndex', 'to commit only as the leader', { commitIndex });
  else if (lacking !== undefined)
    node.refuse(rule, `to commit index ${lacking} only once it has appended it`, { commitIndex });
  else showsChange(node, 'commitIndex', commitIndex, rule);
}

/** A follower records that it has this log after it installed a snapshot up to `index`. */
export function showsInstalled(node: Node, index: number, recorded: Server['log']): void {
  const { state } = node;
  const { log } = state;
  const first = everyone(state);
  const isDue = node.shown('log') !== log;
  const isSame =
    index === state.snapshotIndex &&
    termAt(log, index) === termAt(recorded, index) &&
    sameConfiguration(configurationAt(log, index) ?? first, configurationAt(recorded, index) ?? first) &&
    log.length === recorded.length &&
    firstLacking(log, index + 1, entriesOf(recorded, index + 1)) === undefined;
  if (isDue && isSame) {
    for (const variable of ['log', 'snapshotIndex', 'commitIndex'] as const) node.shows(variable, state[variable]);
    return;
  }
  const allowed = isDue
    ? `to ${describeChange('snapshotIndex', state, undefined)}`
    : 'to install no snapshot, because the last message completed none that is newer than its commit index';
  node.refuse('InstallSnapshot', allowed, {
    log: recorded,
    snapshotIndex: index,
    commitIndex: index,
    lastApplied: index,
  });
}

/** A leader records an `Append` without entries, which drops its log from index `from` on. */
export function appendsNothing(node: Node, event: { readonly term: number; readonly from: number }): void {
  const { log } = node.state;
  inTerm(node, event);
  if (event.from === log.length + 1) return;
  node.refuse('ClientRequest', `to append entries from index ${log.length + 1} on`, {
    log: prefix(log, event.from - 1),
  });
}

/** The node takes an action, so it has finished with its last message. */
export function input(node: Node, event: { readonly term: number }, action: string, parameters?: object): void {
  node.settle();
  inTerm(node, event);
  node.take(action, parameters);
}

/**
 * Takes an action that does not count as the node's next input. It sees the state as the trace has shown it: a leader
 * that has committed its own removal leads until it records becoming a follower, and a follower keeps its old state
 * machine until it records installing a snapshot.
 */
export function take(node: Node, action: string, parameters: object): void {
  const { state, currentTerm, snapshotIndex } = node.state;
  const isBehind =
    state === 'Follower' &&
    (node.shown('snapshotIndex') !== snapshotIndex ||
      (node.shown('state') === 'Leader' && node.shown('currentTerm') === currentTerm));
  if (isBehind) node.takeAsShown(action, parameters);
  else node.take(action, parameters);
}
