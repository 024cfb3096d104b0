import type { TraceMapping } from '../../../spec/mapping.js';
import { membersOf } from '../../../spec/raft/configurations.js';
import type { RaftMessage } from '../../../spec/raft/messages.js';
import type { RaftSpecification } from '../../../spec/raft/raft.js';
import type { Bookkeeping, Entry, Server } from '../../../spec/raft/server.js';
import { failedGuard } from '../../../spec/steps.js';
import type { BuiltInStep, RaftStep } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { describeAllowedStepDown, describeChange, describeSend } from './describe-allowed.js';
import { ANOMALY_KINDS, describeServer, describeStep } from './describe-step.js';
import { isFromLeader, SENDING_RULES, send } from './sends.js';
import {
  checkFollowerAppend,
  checkFollowerCommit,
  checkFollowerInstall,
  checkLeaderKeepsLog,
  checkShownChange,
  checkTerm,
  firstUnshownIndex,
  handleMessage,
  type TracedServer,
  takeAction,
  takeInputAction,
} from './shown-changes.js';
import { digestOf, sameMessage, TraceToSpec } from './traced-messages.js';
import { receiveRequest } from './vote-requests.js';

type Events = { readonly [Step in RaftStep as Step['name']]?: (node: TracedServer, event: Step) => void };

/**
 * Number of recent commands that are remembered, to tell a `ClientRetry` from a new `ClientRequest`. Must be a power of
 * two.
 */
const RECENT_COMMANDS = 1024;

/**
 * Maps the events of Raft's traces to steps of `spec/raft`. A `Receive` runs the handlers immediately, and the events
 * that follow must show their effects. Every other input is an action, whose parameters the event supplies.
 *
 * @param stickToLeader whether nodes that hear from a leader may ignore candidates (thesis §4.2.3)
 */
export function raftMapping(
  specification: RaftSpecification,
  nodes: readonly NodeId[],
  stickToLeader = true,
  translation = new TraceToSpec(nodes),
): TraceMapping<Server, RaftMessage, Bookkeeping> {
  const commands = new Float64Array(RECENT_COMMANDS);

  /** For each node: its last state as leader. Cleared when the node restarts. */
  const led: (Server | undefined)[] = [];
  /**
   * For each node whose log a leader has truncated: the index of the latest truncation (`from`), and the greatest
   * length that the log had before any truncation.
   */
  const replaced: { readonly from: number; readonly length: number }[] = [];
  const mayStopLeading = ({ self, state }: TracedServer): void => {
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
      // Take `LoseDisk` only if `joinedIndex` has risen. A restart with the same disk repeats the previous value.
      if (joinedIndex > (node.state.lostAt ?? 0)) node.take('LoseDisk', { joinedIndex });
      node.take('Restart', {
        currentTerm: term,
        votedFor: translation.vote(votedFor),
        snapshotIndex,
        joinedIndex,
        log: translation.log(snapshotIndex, snapshotTerm, configuration, log),
        startedWith: configuration && snapshotIndex === 0 ? translation.configuration(configuration) : undefined,
      });
    },
    UpdateTerm: (node, { term }) => checkShownChange(node, 'currentTerm', term, 'UpdateTerm'),
    BecomeFollower(node, event) {
      checkTerm(node, event);
      const leader = translation.vote(event.leader);
      mayStopLeading(node);
      if (node.state.state === 'Leader' && leader === null) node.take('StepDown');
      const sender = leaderHeard(node);
      if (node.state.state === 'Follower' && (leader === null || leader === sender)) node.shows('state', 'Follower');
      else
        node.refuse('AcceptAppendEntriesRequest', `to ${describeAllowedStepDown(node.state, sender)}`, {
          state: 'Follower',
        });
    },
    BecomePreCandidate: (node, event) => takeInputAction(node, event, 'PreVote'),
    BecomeCandidate(node, { term }) {
      node.shows('toldToCampaign', node.state.toldToCampaign);
      node.settle();
      node.take('RequestVote');
      const { currentTerm } = node.state;
      if (term !== currentTerm) node.refuse('RequestVote', `to campaign in term ${currentTerm}`, { currentTerm: term });
      node.expect('votedFor', null, 'RequestVote');
    },
    Vote(node, event) {
      checkTerm(node, event);
      checkShownChange(node, 'votedFor', translation.server(event.candidate), 'HandleRequestVoteRequest');
    },
    BecomeLeader: (node, event) =>
      takeInputAction(node, event, 'BecomeLeader', { voters: event.voters.map((id) => translation.server(id)) }),
    Append(node, event) {
      const entries = translation.completed(event.from, translation.entries(event.entries));
      const ignoresLaterTerm = node.shown('state') === 'Leader' && node.shown('currentTerm') === event.term;
      if (node.state.state !== 'Leader' && !ignoresLaterTerm) {
        checkTerm(node, event);
        const { length } = node.shown('log');
        if (event.from <= length)
          replaced[node.self] = { from: event.from, length: Math.max(length, replaced[node.self]?.length ?? 0) };
        checkFollowerAppend(node, event.from, entries);
        return;
      }
      if (entries.length === 0 || event.from <= node.state.log.length) checkLeaderKeepsLog(node, event);
      entries.forEach((entry, position) => {
        takeInputAction(node, event, actionOfEntry(node.state, entry), { index: event.from + position, entry });
      });
    },
    Durable(node, { term, votedFor, lastIndex: written }) {
      // The sync may have written a longer log that a leader has since truncated. Then only the entries before the
      // truncation count as durable.
      const former = written > node.state.log.length ? replaced[node.self] : undefined;
      const lastIndex = former !== undefined && written <= former.length ? former.from - 1 : written;
      // Exclude entries that the specification has appended but the node has not recorded yet: this sync cannot have
      // written them.
      const unwritten = firstUnshownIndex(node, lastIndex) ?? lastIndex + 1;
      node.take('Durable', { currentTerm: term, votedFor: translation.vote(votedFor), lastIndex: unwritten - 1 });
    },
    AdvanceCommit(node, event) {
      if (!event.leader) {
        checkTerm(node, event);
        checkFollowerCommit(node, event.commitIndex);
        return;
      }
      const { state } = node.state;
      mayStopLeading(node);
      takeInputAction(node, event, 'AdvanceCommitIndex', { index: event.commitIndex });
      if (node.state.state !== state) node.expect('state', state, 'AdvanceCommitIndex');
    },
    Apply: (node, { from, entries, stateHash }) =>
      takeAction(node, 'Apply', {
        from,
        entries: translation.completed(from, translation.entries(entries)),
        stateHash,
      }),
    TakeSnapshot: (node, { index, term }) =>
      takeAction(node, 'TakeSnapshot', { lastIncludedIndex: index, lastIncludedTerm: term }),
    Compact: (node, { index, term }) =>
      takeAction(node, 'Compact', { lastIncludedIndex: index, lastIncludedTerm: term }),
    InstallSnapshot: (node, { index, term, configuration, log }) =>
      checkFollowerInstall(node, index, translation.log(index, term, configuration, log)),
    ReadRequest: (node, event) =>
      takeInputAction(node, event, 'ReadRequest', { id: event.read, readIndex: event.readIndex, round: event.round }),
    ServeRead(node, event) {
      const { how, reads, index } = event;
      checkTerm(node, event);
      if (how === 'read-index') for (const id of reads) takeAction(node, 'ReadIndex', { id, index });
      else takeAction(node, how === 'lease' ? 'LeaseRead' : 'FollowerRead', { index });
    },
    TransferLeadership: (node, event) =>
      takeInputAction(node, event, 'TransferLeadership', { to: translation.server(event.target) }),
    ResumeLeadership: (node, event) => takeInputAction(node, event, 'ResumeLeadership'),
    // Take no step: the specification derives the configuration from the log. `raft-safety` compares the recorded
    // configuration with the log's.
    UseConfiguration: () => {},
  };

  /**
   * Whether the node may have built this message while it was still leader. A message can wait for a disk sync and be
   * sent after the node is deposed. That is legal, because it is equivalent to a network delay.
   */
  const leavesLate = ({ self, state }: TracedServer, message: RaftMessage): boolean => {
    const former = led[self];
    if (former === undefined || (state.state === 'Leader' && state.currentTerm === message.term)) return false;
    if (message.type !== 'AppendEntriesRequest' && message.type !== 'InstallSnapshotRequest') return false;
    const action = specification.actions.find(({ name }) => name === SENDING_RULES[message.type]);
    return action !== undefined && failedGuard(action.guards, former, message, self) === undefined;
  };

  return {
    specification,
    events: events as NonNullable<TraceMapping<Server, RaftMessage, Bookkeeping>['events']>,
    message: (content, from, to) => translation.message(content, from, to),
    receive(node, message) {
      mayStopLeading(node);
      if (message.type === 'RequestVoteRequest' || message.type === 'PreVoteRequest')
        receiveRequest(node, message, { specification, nodes, stickToLeader });
      else handleMessage(node, translation.completedIn(message));
    },
    send(node, recorded) {
      const message = translation.completedIn(recorded);
      if (!leavesLate(node, message)) send(node, message);
    },
    same: sameMessage,
    digest: digestOf,
    resends: ({ type }) => type === 'RequestVoteRequest' || type === 'PreVoteRequest',
    starts: true,
    cutsAfter: ['BecomeLeader', 'Restart'],
    kinds: ANOMALY_KINDS,
    describeEvent: (event) => describeStep(event as BuiltInStep),
    describeState: describeServer,
    describeChange,
    describeSend,
  };
}

/** The sender of the last received message, if that message is from the leader of the node's current term. */
function leaderHeard({ received, state }: TracedServer): number | undefined {
  return received?.term === state.currentTerm && isFromLeader(received) ? received.from : undefined;
}

/**
 * Chooses the action by which a leader appends this configuration entry. All these actions have the same guards, so the
 * choice does not affect the verdict.
 */
function actionOfChange(leader: Server, entry: Entry): string {
  const { configuration = [], next, learners = [] } = entry;
  const joined = membersOf(entry).filter((server) => !membersOf(leader).includes(server));
  if (next !== undefined) return 'EnterJointConsensus';
  if (leader.next !== undefined) return 'LeaveJointConsensus';
  if (joined.length > 0) return joined.some((server) => learners.includes(server)) ? 'AddLearner' : 'AddServer';
  return configuration.some((server) => leader.learners?.includes(server)) ? 'PromoteLearner' : 'RemoveServer';
}
