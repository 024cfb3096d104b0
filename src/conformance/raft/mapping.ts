import { appended, entriesOf, logFrom, prefix } from '../../../spec/log.js';
import type { TracedEvent, TracedNode, TraceMapping } from '../../../spec/mapping.js';
import { configurationAt, membersOf } from '../../../spec/raft/configurations.js';
import type { RaftMessage, RequestVoteRequest } from '../../../spec/raft/messages.js';
import type { PreVoteRequest } from '../../../spec/raft/pre-vote.js';
import type { RaftSpecification } from '../../../spec/raft/raft.js';
import {
  type Bookkeeping,
  difference,
  type Entry,
  firstLacking,
  type Server,
  sameConfiguration,
  termAt,
} from '../../../spec/raft/server.js';
import { everyone } from '../../../spec/raft/snapshots.js';
import { failedGuard } from '../../../spec/steps.js';
import type { BuiltInStep, RaftStep } from '../../history/trace.js';
import type { NodeId } from '../../kernel/ids.js';
import { describeChange, describeFollowing, describeSend, describeWait } from './describe-allowed.js';
import { describeServer, describeStep, KINDS } from './describe-step.js';
import { digestOf, readMessage, sameMessage, Translation } from './traced-messages.js';

type Node = TracedNode<Server, RaftMessage>;
type Events = { readonly [Step in RaftStep as Step['name']]?: (node: Node, event: Step) => void };

/** Number of recent commands among which a repeated one is recognized: a power of two. */
const RECENT_COMMANDS = 1024;

/** Events that other threads may record while a node handles a message. */
const IN_BACKGROUND: ReadonlySet<string> = new Set([
  'Durable',
  'Apply',
  'TakeSnapshot',
  'Compact',
  'ServeRead',
  'Send',
]);

/**
 * How the events of Raft's traces are steps of `spec/raft`. A `Receive` takes the handlers at once, and the events that
 * follow must show what these did. Every other input is an action, whose parameters the event supplies.
 *
 * @param stickToLeader whether nodes that hear from a leader may ignore candidates (thesis §4.2.3)
 */
export function raftMapping(
  specification: RaftSpecification,
  nodes: readonly NodeId[],
  stickToLeader = true,
): TraceMapping<Server, RaftMessage, Bookkeeping> {
  const translation = new Translation(nodes);
  const commands = new Float64Array(RECENT_COMMANDS);

  /** Each node's state when it last led, since its start. */
  const led: (Server | undefined)[] = [];
  /** For each node, where a leader last replaced its entries, and the longest log that it has lost so. */
  const replaced: { readonly from: number; readonly length: number }[] = [];
  const mayStopLeading = ({ self, state }: Node): void => {
    if (state.state === 'Leader') led[self] = state;
  };

  const actionOfEntry = (leader: Server, entry: Entry): string => {
    if (entry.configuration !== undefined) return actionOfChange(leader, entry);
    const digest = entry.value ?? 0;
    const isRepeated = digest !== 0 && commands[digest & (RECENT_COMMANDS - 1)] === digest;
    commands[digest & (RECENT_COMMANDS - 1)] = digest;
    return isRepeated ? 'ClientRetry' : 'ClientRequest';
  };

  const events: Events = {
    InitState(node, { term, votedFor, snapshotIndex, snapshotTerm, configuration, log, joinedIndex = 0 }) {
      node.start();
      led[node.self] = undefined;
      // A later start with the same disk has the same index.
      if (joinedIndex > (node.state.lostAt ?? 0)) node.take('LoseDisk', { joinedIndex });
      node.take('Restart', {
        ...{ currentTerm: term, votedFor: translation.vote(votedFor), snapshotIndex, joinedIndex },
        log: translation.log(snapshotIndex, snapshotTerm, configuration, log),
        startedWith: configuration && snapshotIndex === 0 ? translation.configuration(configuration) : undefined,
      });
    },
    UpdateTerm: (node, { term }) => showsChange(node, 'currentTerm', term, 'UpdateTerm'),
    BecomeFollower(node, event) {
      inTerm(node, event);
      const leader = translation.vote(event.leader);
      mayStopLeading(node);
      if (node.state.state === 'Leader' && leader === null) node.take('StepDown');
      const sender = leaderHeard(node);
      if (node.state.state === 'Follower' && (leader === null || leader === sender)) node.shows('state', 'Follower');
      else
        node.refuse('AcceptAppendEntriesRequest', `to ${describeFollowing(node.state, sender)}`, { state: 'Follower' });
    },
    BecomePreCandidate: (node, event) => input(node, event, 'PreVote'),
    BecomeCandidate(node, { term }) {
      node.shows('toldToCampaign', node.state.toldToCampaign);
      node.settle();
      node.take('RequestVote');
      const { currentTerm } = node.state;
      if (term !== currentTerm) node.refuse('RequestVote', `to campaign in term ${currentTerm}`, { currentTerm: term });
      node.expect('votedFor', null, 'RequestVote');
    },
    Vote(node, event) {
      inTerm(node, event);
      showsChange(node, 'votedFor', translation.server(event.candidate), 'HandleRequestVoteRequest');
    },
    BecomeLeader: (node, event) =>
      input(node, event, 'BecomeLeader', { voters: event.voters.map((id) => translation.server(id)) }),
    Append(node, event) {
      const entries = translation.completed(event.from, translation.entries(event.entries));
      const ignoresLaterTerm = node.shown('state') === 'Leader' && node.shown('currentTerm') === event.term;
      if (node.state.state !== 'Leader' && !ignoresLaterTerm) {
        inTerm(node, event);
        const { length } = node.shown('log');
        if (event.from <= length)
          replaced[node.self] = { from: event.from, length: Math.max(length, replaced[node.self]?.length ?? 0) };
        showsAppended(node, event.from, entries);
        return;
      }
      if (entries.length === 0) appendsNothing(node, event);
      entries.forEach((entry, place) => {
        input(node, event, actionOfEntry(node.state, entry), { index: event.from + place, entry });
      });
    },
    Durable(node, { term, votedFor, lastIndex: written }) {
      // The sync may have written a longer log, which a leader has replaced since.
      const former = written > node.state.log.length ? replaced[node.self] : undefined;
      const lastIndex = former !== undefined && written <= former.length ? former.from - 1 : written;
      // A sync that ends before the node records its new entries has written none of them.
      const unwritten = firstUnshown(node, lastIndex) ?? lastIndex + 1;
      node.take('Durable', { currentTerm: term, votedFor: translation.vote(votedFor), lastIndex: unwritten - 1 });
    },
    AdvanceCommit(node, event) {
      if (!event.leader) {
        inTerm(node, event);
        showsCommitted(node, event.commitIndex);
        return;
      }
      const { state } = node.state;
      mayStopLeading(node);
      input(node, event, 'AdvanceCommitIndex', { index: event.commitIndex });
      if (node.state.state !== state) node.expect('state', state, 'AdvanceCommitIndex');
    },
    Apply: (node, { from, entries, stateHash }) =>
      take(node, 'Apply', { from, entries: translation.completed(from, translation.entries(entries)), stateHash }),
    TakeSnapshot: (node, { index, term }) =>
      take(node, 'TakeSnapshot', { lastIncludedIndex: index, lastIncludedTerm: term }),
    Compact: (node, { index, term }) => take(node, 'Compact', { lastIncludedIndex: index, lastIncludedTerm: term }),
    InstallSnapshot: (node, { index, term, configuration, log }) =>
      showsInstalled(node, index, translation.log(index, term, configuration, log)),
    ReadRequest: (node, event) =>
      input(node, event, 'ReadRequest', { id: event.read, readIndex: event.readIndex, round: event.round }),
    ServeRead(node, event) {
      const { how, reads, index } = event;
      inTerm(node, event);
      if (how === 'read-index') for (const id of reads) take(node, 'ReadIndex', { id, index });
      else take(node, how === 'lease' ? 'LeaseRead' : 'FollowerRead', { index });
    },
    TransferLeadership: (node, event) =>
      input(node, event, 'TransferLeadership', { to: translation.server(event.target) }),
    ResumeLeadership: (node, event) => input(node, event, 'ResumeLeadership'),
  };

  /** Whether a node ignores a candidate shows only in what it does next. */
  const receiveRequest = (node: Node, request: RequestVoteRequest | PreVoteRequest): void => {
    const { state, self } = node;
    const isPreVote = request.type === 'PreVoteRequest';
    const staysInTerm = isPreVote || request.term === state.currentTerm;
    const conditions = specification.handlers.find(({ name }) => name === `Handle${request.type}`)?.conditions ?? [];
    const deniesAnyway = staysInTerm && failedGuard(conditions, state, request, self) !== undefined;
    if (deniesAnyway || !stickToLeader || !node.allows('IgnoreVoteRequest', request)) {
      handle(node, request);
      // A pre-candidate of an earlier term learns only from this answer that it is behind.
      if (isPreVote && (!stickToLeader || request.term <= state.currentTerm))
        node.expectAnswer('PreVoteResponse', 'HandlePreVoteRequest');
      return;
    }
    // If a grant changes nothing, either answer is right: the network may repeat the request.
    const mayDoBoth = staysInTerm && (isPreVote || state.votedFor !== null);
    node.beforeNext(function choose(next) {
      const grants = answerIn(next, nodes[request.from], request);
      if (grants || next.name === 'UpdateTerm' || next.name === 'Vote') handle(node, request);
      else if (grants === undefined && !mayDoBoth && IN_BACKGROUND.has(next.name)) node.beforeNext(choose);
      else {
        node.take('IgnoreVoteRequest', request);
        // The answer may leave later.
        if (grants === undefined && mayDoBoth) handle(node, request);
      }
    });
  };

  /** A leader's message may wait for the disk while the node is deposed. That is the same as a delay in the network. */
  const leavesLate = ({ self, state }: Node, message: RaftMessage): boolean => {
    const former = led[self];
    if (former === undefined || (state.state === 'Leader' && state.currentTerm === message.term)) return false;
    if (message.type !== 'AppendEntriesRequest' && message.type !== 'InstallSnapshotRequest') return false;
    const action = specification.actions.find(({ name }) => name === SENT_BY[message.type]);
    return action !== undefined && failedGuard(action.guards, former, message, self) === undefined;
  };

  return {
    specification,
    events: events as NonNullable<TraceMapping<Server, RaftMessage, Bookkeeping>['events']>,
    message: (content, from, to) => translation.message(content, from, to),
    receive(node, message) {
      mayStopLeading(node);
      if (message.type === 'RequestVoteRequest' || message.type === 'PreVoteRequest') receiveRequest(node, message);
      else handle(node, translation.completedIn(message));
    },
    send(node, recorded) {
      const message = translation.completedIn(recorded);
      if (!leavesLate(node, message)) send(node, message);
    },
    same: sameMessage,
    digest: digestOf,
    resends: ({ type }) => type === 'RequestVoteRequest' || type === 'PreVoteRequest',
    starts: true,
    cutsAfter: ['BecomeLeader'],
    kinds: KINDS,
    describeEvent: (event) => describeStep(event as BuiltInStep),
    describeState: describeServer,
    describeChange,
    describeSend,
  };
}

function inTerm(node: Node, { term }: { readonly term: number }): void {
  const { currentTerm } = node.state;
  if (term === currentTerm) node.shows('currentTerm', term);
  else node.refuse('UpdateTerm', `to act in term ${currentTerm}, not in term ${term}`, { currentTerm: term });
}

/** The event records that this variable has changed, which a step must have done. */
function showsChange<Name extends keyof Server>(node: Node, variable: Name, value: Server[Name], rule: string): void {
  const former = node.shown(variable);
  if (value === node.state[variable] && value !== former) node.shows(variable, value);
  else node.refuse(rule, `to ${describeChange(variable, node.state, former)}`, { [variable]: value });
}

/** The first index up to `end` at which the last message has changed the log, if the trace has yet to show that. */
function firstUnshown(node: Node, end: number): number | undefined {
  return difference(node.shown('log'), node.state.log, end);
}

/** The sender of the last message, if it leads the node's term. */
function leaderHeard({ received, state }: Node): number | undefined {
  return received?.term === state.currentTerm && isFromLeader(received) ? received.from : undefined;
}

function isFromLeader({ type }: RaftMessage): boolean {
  return type === 'AppendEntriesRequest' || type === 'InstallSnapshotRequest' || type === 'TimeoutNow';
}

/** The node takes an action, so it has finished with its last message. */
function input(node: Node, event: { readonly term: number }, action: string, parameters?: object): void {
  node.settle();
  inTerm(node, event);
  node.take(action, parameters);
}

/**
 * Takes an action that is no input. A leader that has committed its own removal leads until it records that it follows, and
 * a follower has its old state machine until it records that it has installed a snapshot.
 */
function take(node: Node, action: string, parameters: object): void {
  const { state, currentTerm, snapshotIndex } = node.state;
  const isBehind =
    state === 'Follower' &&
    (node.shown('snapshotIndex') !== snapshotIndex ||
      (node.shown('state') === 'Leader' && node.shown('currentTerm') === currentTerm));
  if (isBehind) node.takeAsShown(action, parameters);
  else node.take(action, parameters);
}

/** Takes the handlers of a message. The trace must then show each of these variables that they changed. */
function handle(node: Node, message: RaftMessage): void {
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

/** Whether the event grants or denies this request; undefined if it is no answer to it. */
function answerIn(event: TracedEvent, asker: NodeId | undefined, request: RaftMessage): boolean | undefined {
  const { name, to, message } = event as Extract<RaftStep, { readonly name: 'Send' }>;
  const answer = name === 'Send' && to === asker ? readMessage(message) : undefined;
  if (answer?.type !== 'RequestVoteResponse' || Boolean(answer.preVote) !== (request.type === 'PreVoteRequest'))
    return undefined;
  return answer.granted && answer.term !== request.term ? undefined : answer.granted;
}

/** The rule that sends each type of message. A leader's messages are the parameters of their actions. */
const SENT_BY: Readonly<Record<RaftMessage['type'], string>> = {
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

function send(node: Node, message: RaftMessage): void {
  if (message.type === 'AppendEntriesRequest') take(node, 'AppendEntries', message);
  else if (isFromLeader(message)) take(node, SENT_BY[message.type], message);
  if (!node.trySend(message)) refuseSend(node, message);
}

function refuseSend(node: Node, message: RaftMessage): void {
  const { state } = node;
  const rule =
    message.type === 'AppendEntriesResponse' && !message.success ? 'RejectAppendEntriesRequest' : SENT_BY[message.type];
  const all = entriesOf(state.held ?? []);
  const waiting = all.find((held) => held.to === message.to && sameMessage(held, message));
  if (waiting === undefined) node.send(message, rule);
  else {
    const held = all.filter((other) => other !== waiting);
    node.refuse('PersistentBeforeAnswer', `to ${describeWait(waiting, state)}`, { held });
  }
}

/** A leader records an `Append` without entries, which drops its log from index `from` on. */
function appendsNothing(node: Node, event: { readonly term: number; readonly from: number }): void {
  const { log } = node.state;
  inTerm(node, event);
  if (event.from === log.length + 1) return;
  node.refuse('ClientRequest', `to append entries from index ${log.length + 1} on`, {
    log: prefix(log, event.from - 1),
  });
}

/** A follower records that these entries replace its log from index `from` on. */
function showsAppended(node: Node, from: number, entries: readonly Entry[]): void {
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
function showsCommitted(node: Node, commitIndex: number): void {
  const rule = 'AcceptAppendEntriesRequest';
  const lacking = firstUnshown(node, commitIndex);
  if (node.state.state === 'Leader') node.refuse('AdvanceCommitIndex', 'to commit only as the leader', { commitIndex });
  else if (lacking !== undefined)
    node.refuse(rule, `to commit index ${lacking} only once it has appended it`, { commitIndex });
  else showsChange(node, 'commitIndex', commitIndex, rule);
}

/** A follower records that it has this log after it installed a snapshot up to `index`. */
function showsInstalled(node: Node, index: number, recorded: Server['log']): void {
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

/** The action by which a leader appends this configuration. All of them have the same guards. */
function actionOfChange(leader: Server, entry: Entry): string {
  const { configuration = [], next, learners = [] } = entry;
  const joined = membersOf(entry).filter((server) => !membersOf(leader).includes(server));
  if (next !== undefined) return 'EnterJointConsensus';
  if (leader.next !== undefined) return 'LeaveJointConsensus';
  if (joined.length > 0) return joined.some((server) => learners.includes(server)) ? 'AddLearner' : 'AddServer';
  return configuration.some((server) => leader.learners?.includes(server)) ? 'PromoteLearner' : 'RemoveServer';
}
