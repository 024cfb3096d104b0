import { logFrom, prefix } from '../../../spec/log.js';
import type { TracedEvent, TracedNode, TraceMapping } from '../../../spec/mapping.js';
import {
  type Entry,
  entriesAfter,
  has,
  held,
  sameEntry,
  upTo,
  withEntries,
  withIndexes,
} from '../../../spec/parallel-raft/entries.js';
import type { Restart } from '../../../spec/parallel-raft/execution.js';
import type { Message, SendEntries } from '../../../spec/parallel-raft/messages.js';
import type { Node, Setting, Shared } from '../../../spec/parallel-raft/node.js';
import { parallelRaft } from '../../../spec/parallel-raft/parallel-raft.js';
import { entriesInWords, entryName, indexesInWords, listed } from '../../../spec/parallel-raft/words.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { count } from '../../core/kernel/count.js';
import { digestOf, toSpecMessage } from './messages.js';

type Traced = TracedNode<Node, Message>;
type Events = { readonly [Event in TraceEvent as Event['name']]?: (node: Traced, event: Event) => void };

/**
 * What the mapping remembers about a node between events: the message that the node is handling, and the last vote and
 * report that it sent or acted on. These two must survive a restart.
 */
interface Context {
  message?: Message | undefined;
  vote: Restart['vote'];
  report: Restart['report'];
}

/**
 * Maps the events of ParallelRaft to steps of its specification. A node may ignore a message or a part of it, so most
 * handlers are taken only at the event that shows their effect.
 *
 * @param keptEntries how many of the entries that a snapshot covers a node may still use
 */
export function parallelRaftMapping(setting: Setting, keptEntries: number): TraceMapping<Node, Message, Shared> {
  const contexts = Array.from(
    { length: setting.nodes },
    (): Context => ({ vote: { term: 0, votedFor: null }, report: { term: 0, held: upTo(0) } }),
  );
  const contextOf = ({ self }: Traced) => contexts[self] as Context;

  /**
   * Returns the message that the node is handling, if it has one of these types. Otherwise refuses the step and returns
   * undefined.
   */
  function handling(node: Traced, handler: string, ...types: Message['type'][]): Message | undefined {
    const { message } = contextOf(node);
    if (message !== undefined && types.includes(message.type)) return message;
    node.refuse(handler, `to take this step only right after receiving ${types.join(' or ')}`);
    return undefined;
  }

  const events: Events = {
    StartNode(node, { term: currentTerm, votedFor, mergeTerm, snapshotIndex, entries }) {
      const context = contextOf(node);
      const recovered = {
        currentTerm,
        votedFor: votedFor === null ? null : node.numberOf(votedFor),
        mergeTerm,
        snapshotIndex,
        ...withEntries({ log: logFrom(snapshotIndex + 1, []), beyond: [] }, entries),
      };
      context.message = undefined;
      node.start();
      node.take('Restart', { recovered, vote: context.vote, report: context.report } satisfies Restart);
    },
    UpdateTerm(node, { term }) {
      node.take('UpdateTerm', contextOf(node).message ?? { term: node.state.currentTerm });
      node.shows('currentTerm', term);
    },
    BecomeFollower(node) {
      if (node.state.state !== 'Follower') node.take('StepDown');
      node.shows('state', 'Follower');
    },
    BecomeCandidate(node, { term }) {
      node.take('AskForVote');
      node.shows('currentTerm', term);
    },
    Vote(node, { candidate }) {
      const voted = node.numberOf(candidate);
      const ask = voted === node.self ? undefined : handling(node, 'HandleAskForVote', 'AskForVote');
      if (ask) node.take('HandleAskForVote', ask);
      node.shows('votedFor', voted, 'HandleAskForVote');
    },
    MergeLogs(node, { term, voters, entries }) {
      node.take('MergeLogs', { voters: voters.map((id) => node.numberOf(id)), entries });
      node.shows('mergeTerm', term);
      contextOf(node).vote = { term, votedFor: node.self };
    },
    BecomeLeader: (node) => node.take('BecomeLeader'),
    AdoptLog(node, { term, snapshot, from, entries }) {
      const sent = handling(node, 'HandleSendLog', 'SendLog');
      if (sent) node.take('HandleSendLog', sent);
      node.shows('mergeTerm', term, 'HandleSendLog');
      if (snapshot) node.shows('snapshotIndex', snapshot.index, 'HandleSendLog');
      const due = entriesAfter(node.state, from - 1);
      const position = [...entries, undefined].findIndex((entry, at) => !sameEntry(entry, due[at]));
      if (position < 0) return;
      const where = `at index ${(due[position] ?? entries[position])?.index}`;
      node.refuse(
        'HandleSendLog',
        `to have ${entryName(due[position])} ${where}, as its leader does, not ${entryName(entries[position])}`,
        withEntries({ log: prefix(node.state.log, from - 1), beyond: [] }, entries),
      );
    },
    AcceptEntries(node, { entries }) {
      if (node.state.state !== 'Follower') {
        for (const entry of entries) node.take('ClientRequest', entry);
        return;
      }
      const message = handling(node, 'HandleSendEntry', 'SendEntries') as SendEntries | undefined;
      if (message === undefined) return;
      const { type, from, to, term, committed } = message;
      const accepted: Entry[] = [];
      for (const entry of entries) {
        const sent = message.entries.find((each) => sameEntry(each, entry));
        // Fall back to the event's own entry: in a stored trace, the entries of a message lack their keys and
        // conflicts.
        if (sent !== undefined) accepted.push(sent.conflicts ? sent : entry);
      }
      if (accepted.length === entries.length)
        node.take('HandleSendEntry', { type, from, to, term, committed, entries: accepted });
      else {
        const allowed = `to accept what its leader sent: ${entriesInWords(message.entries)}`;
        node.refuse('HandleSendEntry', allowed, withEntries(node.state, entries));
      }
    },
    CommitEntries(node, { indexes }) {
      if (node.state.state !== 'Follower') {
        for (const index of indexes) node.take('CommitEntry', index);
        return;
      }
      const news = handling(node, 'HandleCommit', 'SendEntries', 'SendLog');
      if (news) node.take('HandleCommit', news);
      const { committed } = node.state;
      if (indexes.every((index) => has(committed, index))) return;
      const allowed = `to commit the entries that its leader announced as committed: ${indexesInWords(committed)}`;
      node.refuse('HandleCommit', allowed, { committed: withIndexes(committed, indexes) });
    },
    ExecuteEntries(node, { indexes }) {
      for (const index of indexes) node.take('ExecuteEntry', index);
    },
    TakeSnapshot(node, { index }) {
      node.take('TakeSnapshot', { index, dropsTo: index - keptEntries });
      node.shows('snapshotIndex', index);
    },
  };

  return {
    specification: parallelRaft(setting),
    events,
    message: toSpecMessage,
    digest: digestOf,
    same: (specified, recorded) => digestOf(specified) === digestOf(recorded),
    receive(node, message) {
      const { type, from } = message;
      contextOf(node).message = message;
      if (type === 'AnswerVote' || type === 'ReportEntries') {
        if (message.term <= node.state.currentTerm) node.receive(message);
      } else if (type === 'AskForVote') {
        // Take the handler now if the node has already voted for this candidate: it records no `Vote` event when it
        // grants the same vote again.
        if (node.state.votedFor === from && node.allows('HandleAskForVote', message))
          node.take('HandleAskForVote', message);
      } else if (type !== 'Rejection') node.beforeNext((next) => report(node, message, next));
    },
    send(node, message) {
      const { type, term } = message;
      if (type === 'SendEntries' || type === 'SendLog') node.take('Replicate', message);
      else if (type === 'Rejection') node.take('Reject', message);
      else if (type === 'ReportEntries') contextOf(node).report = message;
      else contextOf(node).vote = { term, votedFor: type === 'AskForVote' ? node.self : message.to };
      node.send(message, SENDERS[type]);
    },
    resends: false,
    starts: true,
    cutsAfter: ['MergeLogs', 'BecomeLeader'],
    describeEvent: (event) => describeEvent(event as TraceEvent),
    describeState: (node) =>
      `a ${node.state === 'Merging' ? 'merging node' : node.state.toLowerCase()} in term ${node.currentTerm} with the merged log of term ${node.mergeTerm} (entries: ${indexesInWords(held(node))}; committed: ${indexesInWords(node.committed)}; executed: ${indexesInWords(node.executed)})`,
  };
}

/** The step that sends each type of message. */
const SENDERS: Readonly<Record<Message['type'], string>> = {
  AskForVote: 'AskForVote',
  AnswerVote: 'HandleAskForVote',
  ReportEntries: 'ReportEntries',
  SendEntries: 'Replicate',
  SendLog: 'Replicate',
  Rejection: 'Reject',
};

/**
 * Takes the `ReportEntries` step for a leader's message that adds nothing to the follower's log. The follower answers
 * such a message too, but the trace shows the answer only later, after the disk has synced. `name` is the follower's
 * next event.
 */
function report(node: Traced, news: Message, { name }: TracedEvent): void {
  if (name === 'BecomeFollower') node.beforeNext((next) => report(node, news, next));
  else if (name === 'AdoptLog' || name === 'AcceptEntries' || news.term !== node.state.currentTerm) return;
  else if (node.allows('ReportEntries')) node.take('ReportEntries', news.from);
}

function describeEvent(event: TraceEvent): string | undefined {
  switch (event.name) {
    case 'StartNode':
      return `started in term ${event.term} with a vote for ${event.votedFor ?? 'nobody'}, the merged log of term ${event.mergeTerm}, a snapshot up to ${event.snapshotIndex} and ${count(event.entries.length, 'entry')}`;
    case 'UpdateTerm':
      return `entered term ${event.term}`;
    case 'BecomeCandidate':
      return `became a candidate in term ${event.term}`;
    case 'Vote':
      return `voted for ${event.candidate}`;
    case 'MergeLogs':
      return `merged the logs of ${event.voters.join(', ')} into a log with ${entriesInWords(event.entries)}`;
    case 'BecomeLeader':
      return 'began to serve clients';
    case 'AdoptLog':
      return `adopted a log of term ${event.term} with ${entriesInWords(event.entries)}`;
    case 'AcceptEntries':
      return `added ${entriesInWords(event.entries)}`;
    case 'CommitEntries':
    case 'ExecuteEntries':
      return `${event.name === 'CommitEntries' ? 'committed' : 'executed'} ${event.indexes.length === 1 ? 'entry' : 'entries'} ${listed(event.indexes)}`;
    default:
      return undefined;
  }
}
