import { entriesOf, forgetBefore } from '../log.js';
import { entryOf, firstMissing, has, held, type Indexes, upTo, withIndexes } from './entries.js';
import { type Acts, FOLLOWER, type Node, type Setting } from './node.js';
import { indexesInWords } from './words.js';

/**
 * The parameters of `Restart`: the state that the node recovers, and the last vote and report that it sent or acted on.
 * Other nodes rely on those two, so a restart may lose only newer state.
 */
export interface Restart {
  readonly recovered: Pick<Node, 'currentTerm' | 'votedFor' | 'mergeTerm' | 'snapshotIndex' | 'log' | 'beyond'>;
  readonly vote: { readonly term: number; readonly votedFor: number | null };
  readonly report: { readonly term: number; readonly held: Indexes };
}

/** The steps of every node's state machine. */
export function execution({ window, restarts = 0, features = [], defect }: Setting) {
  const awaited = (node: Node, index: number) =>
    index === node.executed.to + 1
      ? undefined
      : entryOf(node, index)?.conflicts.find((other) => !has(node.executed, other));

  const executeEntry: Acts<number> = {
    name: 'ExecuteEntry',
    section: '§4.2',
    statement: 'A node executes a committed entry, perhaps before entries that precede it.',
    choices: ({ log, beyond }) => [...entriesOf(log), ...beyond].map(({ index }) => index),
    guards: [
      {
        name: 'IsDue',
        statement: 'The node has the entry, knows that it is committed, and has not executed it.',
        holds: (node, index) => has(node.committed, index) && !has(node.executed, index) && !!entryOf(node, index),
        allows: () => 'to execute each committed entry of its log once',
      },
      {
        name: 'ExecutesInWindow',
        statement: 'All entries before the look-behind window of the entry are executed.',
        holds: ({ executed }, index) => index <= executed.to + 1 + window || defect === 'ignores-window',
        allows: ({ executed }) => `to execute committed entries up to ${executed.to + 1 + window}`,
      },
      {
        name: 'AfterConflicts',
        statement: 'All entries that the entry conflicts with are executed.',
        holds: (node, index) => awaited(node, index) === undefined || defect === 'ignores-conflicts',
        allows: (node, index) =>
          `to execute entry ${index} after entry ${awaited(node, index)}, with which it conflicts`,
      },
    ],
    effect(node, index) {
      node.executed = withIndexes(node.executed, [index]);
    },
    label: (index) => `entry ${index}`,
  };

  const takeSnapshot: Acts<{ readonly index: number; readonly dropsTo: number }> = {
    name: 'TakeSnapshot',
    section: 'Raft §7',
    statement: 'A node takes a snapshot of its state machine, and may drop entries that the snapshot covers.',
    choices: ({ executed: { to }, snapshotIndex }) =>
      features.includes('snapshots') && to > snapshotIndex ? [{ index: to, dropsTo: to }] : [],
    guards: [
      {
        name: 'CoversExecuted',
        statement: 'The node has executed all entries up to the index of the snapshot, and no others.',
        holds: ({ executed }, { index }) => index === executed.to && executed.beyond.length === 0,
        allows: ({ executed }) =>
          `to take a snapshot only if there are no holes between its executed entries; it had executed ${indexesInWords(executed)}`,
      },
    ],
    effect(node, { index, dropsTo }) {
      node.snapshotIndex = index;
      node.log = forgetBefore(node.log, Math.min(index, dropsTo) + 1);
    },
  };

  const restart: Acts<Restart> = {
    name: 'Restart',
    section: 'Raft §5.2, §4.2',
    statement: 'A node starts as a follower with its durable state, and has executed only what its snapshot covers.',
    // In the model, a node recovers its whole state, because every step is durable immediately.
    choices({ currentTerm, votedFor, mergeTerm, snapshotIndex, log, beyond }, _self, shared) {
      const recovered = { currentTerm, votedFor, mergeTerm, snapshotIndex, log, beyond };
      const [vote, report] = [
        { term: currentTerm, votedFor },
        { term: mergeTerm, held: held(recovered) },
      ];
      return shared.restarts < restarts ? [{ recovered, vote, report }] : [];
    },
    guards: [
      {
        name: 'KeepsVote',
        statement: 'The node still has the last vote that it sent or counted, or is in a later term.',
        holds: (_node, { recovered: { currentTerm, votedFor }, vote }) =>
          currentTerm > vote.term || (currentTerm === vote.term && votedFor === vote.votedFor),
        allows: (_node, { vote }) => `to start with its vote of term ${vote.term}, or in a later term`,
      },
      {
        name: 'KeepsEntries',
        statement: 'The node still has the entries that it last acknowledged, or has a later merged log.',
        holds: (_node, { recovered, report }) =>
          recovered.mergeTerm > report.term ||
          (recovered.mergeTerm === report.term && firstMissing(held(recovered), report.held) === undefined),
        allows: (_node, { report }) =>
          `to start with entries ${indexesInWords(report.held)} from the log of term ${report.term}`,
      },
    ],
    effect(node, { recovered }) {
      const restored = upTo(recovered.snapshotIndex);
      Object.assign(node, FOLLOWER, recovered, { committed: restored, executed: restored });
    },
    note: (shared) => ({ ...shared, restarts: shared.restarts + 1 }),
  };

  return { actions: [executeEntry, takeSnapshot, restart], handlers: [] };
}
