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

export type TracedServer = TracedNode<Server, RaftMessage>;

// A `Receive` changes the specification's state immediately. These functions compare that state with the events that
// follow.

/**
 * Runs the specification's handlers for a received message. For each variable that they change, requires the node's
 * next events to show that change.
 */
export function handleMessage(node: TracedServer, message: RaftMessage): void {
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

export function checkTerm(node: TracedServer, { term }: { readonly term: number }): void {
  const { currentTerm } = node.state;
  if (term === currentTerm) node.shows('currentTerm', term);
  else node.refuse('UpdateTerm', `to act in term ${currentTerm}, not in term ${term}`, { currentTerm: term });
}

/**
 * Handles an event that records a change of `variable` to `value`. Refuses the event unless a step of the specification
 * has made exactly that change.
 */
export function checkShownChange<Name extends keyof Server>(
  node: TracedServer,
  variable: Name,
  value: Server[Name],
  rule: string,
): void {
  const former = node.shown(variable);
  if (value === node.state[variable] && value !== former) node.shows(variable, value);
  else node.refuse(rule, `to ${describeChange(variable, node.state, former)}`, { [variable]: value });
}

/**
 * The first log index, up to `end`, that the last message has changed in the specification but not yet in the trace.
 * Undefined if there is none.
 */
export function firstUnshownIndex(node: TracedServer, end: number): number | undefined {
  return difference(node.shown('log'), node.state.log, end);
}

/**
 * Checks a follower's `Append`, which replaces its log from index `from` on with `entries`. The specification must have
 * made the same change.
 */
export function checkFollowerAppend(node: TracedServer, from: number, entries: readonly Entry[]): void {
  const { log } = node.state;
  const former = node.shown('log');
  const isSame = from + entries.length - 1 === log.length && firstLacking(log, from, entries) === undefined;
  if (isSame && from === difference(former, log, log.length)) node.shows('log', log);
  else {
    const claimed = from > former.length + 1 ? logFrom(from, entries) : appended(prefix(former, from - 1), entries);
    node.refuse(
      'AcceptAppendEntriesRequest',
      `to ${describeChange('log', node.state, former)}`,
      withLog(node.state, claimed),
    );
  }
}

/** A log that the trace claims, with the configuration that follows from it. */
function withLog(server: Server, log: Server['log']): Partial<Server> {
  const configuration = configurationAt(log, log.length) ?? server.startedWith ?? everyone(server);
  return { log, next: undefined, learners: undefined, ...configuration };
}

/**
 * Checks a follower's `AdvanceCommit`. The specification must have reached the same commit index, and the node must
 * have recorded the entries up to it.
 */
export function checkFollowerCommit(node: TracedServer, commitIndex: number): void {
  const rule = 'AcceptAppendEntriesRequest';
  const lacking = firstUnshownIndex(node, commitIndex);
  if (node.state.state === 'Leader') node.refuse('AdvanceCommitIndex', 'to commit only as the leader', { commitIndex });
  else if (lacking !== undefined)
    node.refuse(rule, `to commit index ${lacking} only after appending that entry`, { commitIndex });
  else checkShownChange(node, 'commitIndex', commitIndex, rule);
}

/**
 * Checks a follower's `InstallSnapshot`. The specification must have installed a snapshot up to `index` too, and its
 * log must equal `recorded`.
 */
export function checkFollowerInstall(node: TracedServer, index: number, recorded: Server['log']): void {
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
    : 'to install no snapshot, because the last message did not complete a snapshot that goes beyond its commit index';
  node.refuse('InstallSnapshot', allowed, {
    ...withLog(state, recorded),
    snapshotIndex: index,
    commitIndex: index,
    lastApplied: index,
  });
}

/**
 * A leader's `Append` drops the log from index `from` on, so it is refused unless `from` is just past the end.
 */
export function checkLeaderKeepsLog(node: TracedServer, event: { readonly term: number; readonly from: number }): void {
  const { log } = node.state;
  checkTerm(node, event);
  if (event.from === log.length + 1) return;
  node.refuse('ClientRequest', `to append entries from index ${log.length + 1} on`, {
    log: prefix(log, event.from - 1),
  });
}

/**
 * Takes an action that counts as the node's next input. By then, the trace must have shown all effects of the node's
 * last message.
 */
export function takeInputAction(
  node: TracedServer,
  event: { readonly term: number },
  action: string,
  parameters?: object,
): void {
  node.settle();
  checkTerm(node, event);
  node.take(action, parameters);
}

/**
 * Takes an action that may occur before the trace has shown all effects of the last message, such as `Apply`.
 *
 * In two cases, the action runs on the state that the trace has shown so far. A leader that has committed its own
 * removal still leads until it records becoming a follower. A follower keeps its old state machine until it records
 * installing a snapshot.
 */
export function takeAction(node: TracedServer, action: string, parameters: object): void {
  const { state, currentTerm, snapshotIndex } = node.state;
  const isBehind =
    state === 'Follower' &&
    (node.shown('snapshotIndex') !== snapshotIndex ||
      (node.shown('state') === 'Leader' && node.shown('currentTerm') === currentTerm));
  if (isBehind) node.takeAsShown(action, parameters);
  else node.take(action, parameters);
}
