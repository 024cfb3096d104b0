import { prefix } from '../log.js';
import { entriesAfter, firstMissing, held, upTo, withEntries, withIndexes } from './entries.js';
import { ALL, type ReportEntries, type SendEntries, type SendLog, send } from './messages.js';
import {
  type Acts,
  FOLLOWER,
  HAS_ADOPTED,
  type Handles,
  IN_TERM,
  IS_NOT_ELECTED,
  type Node,
  type Setting,
} from './node.js';

/**
 * The steps by which a follower gets entries and commits from its leader. Each part of a message has its own handler.
 */
export function follower({ nodes, window, restarts = 0, defect }: Setting) {
  const handleSendLog: Handles<SendLog> = {
    name: 'HandleSendLog',
    section: '§4.3',
    statement:
      'A follower replaces the entries that it has not executed with the log of its leader, and acknowledges the new log.',
    on: ['SendLog'],
    guards: [
      IN_TERM,
      IS_NOT_ELECTED,
      {
        name: 'NeedsLog',
        statement:
          'The received snapshot is ahead of the node. Or the received log is from a new term, and leaves no gap after the entries that the node has executed.',
        holds: ({ mergeTerm, executed }, { term, first, snapshot }) =>
          (snapshot?.length ?? 0) > executed.to || (term !== mergeTerm && first <= executed.to + 1),
        allows: ({ executed }) =>
          `to adopt a new log from index ${executed.to + 1} on, or a snapshot that includes that index`,
      },
    ],
    effect(node, { from, term, snapshot, entries }, { self, before, sends }) {
      let log = prefix(node.log, node.executed.to);
      if (snapshot !== null && snapshot.length > node.executed.to) {
        log = snapshot;
        node.snapshotIndex = snapshot.length;
        node.executed = upTo(snapshot.length);
        node.committed = withIndexes(node.committed, [], snapshot.length);
      }
      // Within one term, keep the later entries: the node may have reported them since this message was sent.
      const beyond = term === before.mergeTerm ? entriesAfter(before, log.length) : [];
      Object.assign(node, FOLLOWER, { mergeTerm: term }, withEntries({ log, beyond }, entries));
      sends.push(report(node, self, from));
    },
  };

  const handleSendEntry: Handles<SendEntries> = {
    name: 'HandleSendEntry',
    section: '§4.2',
    statement: 'A follower accepts entries, even if entries before them are missing, and reports what it has.',
    on: ['SendEntries'],
    guards: [
      IN_TERM,
      HAS_ADOPTED,
      { name: 'HasEntries', statement: 'The message has entries.', holds: (_node, { entries }) => entries.length > 0 },
      {
        name: 'AcceptsInWindow',
        statement: 'The first hole of the log is within the look-behind window of each entry.',
        holds: ({ log }, { entries }) =>
          entries.every(({ index }) => index <= log.length + 1 + window) || defect === 'ignores-window',
        allows: ({ log }) => `to accept entries up to ${log.length + 1 + window}`,
      },
    ],
    effect(node, { from, entries }, { self, sends }) {
      ({ log: node.log, beyond: node.beyond } = withEntries(node, entries));
      sends.push(report(node, self, from));
    },
  };

  const handleCommit: Handles<SendEntries | SendLog> = {
    name: 'HandleCommit',
    section: '§4.2',
    statement: 'A follower learns from its leader which entries are committed.',
    on: ['SendEntries', 'SendLog'],
    guards: [
      IN_TERM,
      HAS_ADOPTED,
      {
        name: 'TellsNewCommits',
        statement: 'The message announces a commit that the node does not know.',
        holds: (node, { committed }) => firstMissing(node.committed, committed) !== undefined,
        allows: () => 'to treat as committed only what its leader announces',
      },
    ],
    effect(node, { committed }) {
      node.committed = withIndexes(node.committed, committed.beyond, committed.to);
    },
  };

  const reportEntries: Acts<number> = {
    name: 'ReportEntries',
    section: '§4.2',
    statement: 'A follower acknowledges the entries that are in its log, and only to the leader whose log it adopted.',
    // The model takes this step only if it has restarts. Otherwise the report would merely repeat the answer to the
    // last entry.
    choices: ({ mergeTerm }) => (restarts > 0 && mergeTerm > 0 ? [ALL] : []),
    guards: [HAS_ADOPTED],
    effect: (node, to, { self, sends }) => send(sends, report(node, self, to), nodes),
  };

  return { actions: [reportEntries], handlers: [handleSendLog, handleSendEntry, handleCommit] };
}

function report(node: Node, from: number, to: number): ReportEntries {
  return { type: 'ReportEntries', from, to, term: node.mergeTerm, held: held(node) };
}
