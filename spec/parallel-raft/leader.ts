import { appended, entriesOf, entryAt, firstKnown, prefix } from '../log.js';
import { areInConflict, type Entry, firstMissing, has, sameEntry, upTo, withIndexes } from './entries.js';
import { ALL, type ReportEntries, type SendEntries, type SendLog, send } from './messages.js';
import { type Acts, type Handles, IN_TERM, IS_ELECTED, isMajority, type Node, type Setting } from './node.js';
import { entryName, indexesInWords } from './words.js';

/** The keys that the model's values touch: v1 conflicts with v2 and v3, which do not conflict with each other. */
const KEYS = [['x', 'y'], ['x'], ['y']];

/** The steps by which an elected node adds, sends and commits entries. */
export function leader({ nodes, window, values = 0 }: Setting) {
  /** The indexes in the entry's look-behind window that conflict with it, but are missing from its `conflicts`. */
  function unlisted({ log }: Node, entry: Entry): number[] {
    const { conflicts } = entry;
    const found: number[] = [];
    for (let index = Math.max(1, entry.index - window), position = 0; index < entry.index; index++) {
      if (conflicts[position] === index) position++;
      else if (areInConflict(entry, entryAt(log, index)) && !conflicts.includes(index)) found.push(index);
    }
    return found;
  }

  const clientRequest: Acts<Entry> = {
    name: 'ClientRequest',
    section: '§4.2',
    statement: 'The leader adds an entry, which lists the preceding entries that it conflicts with.',
    choices(node, _self, { requests }) {
      const touches = KEYS[requests % KEYS.length] as string[];
      const entry = {
        index: node.log.length + 1,
        term: node.currentTerm,
        digest: requests + 1,
        touches,
        conflicts: [],
      };
      return requests < values ? [{ ...entry, conflicts: unlisted(node, entry) }] : [];
    },
    guards: [
      { name: 'IsLeader', statement: 'The node serves as leader.', holds: ({ state }) => state === 'Leader' },
      {
        name: 'IsNext',
        statement: 'The entry has the next index and the current term.',
        holds: ({ log, currentTerm }, { index, term }) => index === log.length + 1 && term === currentTerm,
        allows: ({ log, currentTerm }) => `to add entry ${log.length + 1} of term ${currentTerm}`,
      },
      {
        name: 'ListsConflicts',
        statement:
          'The new entry lists its conflicts: all entries in its look-behind window that share a key with it or have unknown keys.',
        holds: (node, entry) => unlisted(node, entry).length === 0,
        allows: (node, entry) =>
          `to add entry ${entry.index} and list its conflict with entry ${unlisted(node, entry)[0]}`,
      },
    ],
    effect(node, entry) {
      node.log = appended(node.log, [entry]);
    },
    note: (shared) => ({ ...shared, requests: shared.requests + 1 }),
    label: ({ digest }) => `v${digest}`,
  };

  const foreign = ({ log }: Node, { entries }: SendEntries | SendLog) =>
    entries.find((entry) => entry.index >= firstKnown(log) && !sameEntry(entry, entryAt(log, entry.index)));

  const replicate: Acts<SendEntries | SendLog> = {
    name: 'Replicate',
    section: '§4.2, §4.3',
    statement: 'An elected node sends its log or any of its entries, and announces which entries are committed.',
    // In the model, a leader broadcasts one thing per step: its log, a single entry, or (once it has committed a value)
    // its committed indexes.
    choices({ state, currentTerm: term, log, snapshotIndex, mergedTo, committed }, self) {
      const nothing = { type: 'SendEntries', from: self, to: ALL, term, committed: upTo(0), entries: [] } as const;
      const snapshot = snapshotIndex > 0 ? prefix(log, snapshotIndex) : null;
      const first = snapshotIndex + 1;
      const all: (SendEntries | SendLog)[] = entriesOf(log, mergedTo + 1).map((one) => ({
        ...nothing,
        entries: [one],
      }));
      if (state === 'Merging' || snapshot) {
        all.push({ ...nothing, type: 'SendLog', first, snapshot, entries: entriesOf(log, first) });
      }
      if (firstMissing(upTo(mergedTo), committed)) all.push({ ...nothing, committed });
      return nodes > 1 ? all : [];
    },
    guards: [
      IS_ELECTED,
      IN_TERM,
      {
        name: 'SendsOwnEntries',
        statement: 'The node sends only entries that are in its log.',
        holds: (node, news) => foreign(node, news) === undefined,
        allows(node, news) {
          const { index } = foreign(node, news) as Entry;
          return `to send ${entryName(entryAt(node.log, index))} at index ${index}`;
        },
      },
      {
        name: 'SendsWholeLog',
        statement:
          "The node sends its log up to the last entry, without holes. A snapshot that is sent with the log is the node's own snapshot.",
        holds: ({ log, snapshotIndex }, news) =>
          news.type !== 'SendLog' ||
          (news.first + news.entries.length === log.length + 1 &&
            news.entries.every(({ index }, position) => index === news.first + position) &&
            (news.snapshot === null || (news.snapshot.length === snapshotIndex && news.first === snapshotIndex + 1))),
        allows: ({ log }) => `to send its log up to index ${log.length}`,
      },
      {
        name: 'TellsOnlyCommits',
        statement: 'The node announces an entry as committed only if it knows that the entry is committed.',
        holds: ({ committed }, news) => firstMissing(committed, news.committed) === undefined,
        allows: ({ committed }) => `to announce as committed: ${indexesInWords(committed)}`,
      },
    ],
    effect: (_node, news, { sends }) => send(sends, news, nodes),
  };

  const holders = ({ log, reported }: Node, index: number) =>
    index > log.length ? 0 : 1 + reported.filter((indexes) => has(indexes, index)).length;

  const commitEntry: Acts<number> = {
    name: 'CommitEntry',
    section: '§4.2',
    statement: 'An elected node commits an entry, whatever the state of the entries before it.',
    choices: ({ log, committed }) => entriesOf(log).flatMap(({ index }) => (has(committed, index) ? [] : index)),
    guards: [
      IS_ELECTED,
      {
        name: 'MajorityHasIt',
        statement:
          'A majority has the entry, counting the node itself and the followers that acknowledged the entry in this term.',
        holds: (node, index) => isMajority(holders(node, index), nodes),
        allows: (node, index) =>
          `to commit entry ${index} once a majority has it, not ${holders(node, index)} of ${nodes}`,
      },
    ],
    effect(node, index) {
      node.committed = withIndexes(node.committed, [index]);
    },
    label: (index) => `entry ${index}`,
  };

  const handleReportEntry: Handles<ReportEntries> = {
    name: 'HandleReportEntry',
    section: '§4.2',
    statement: 'An elected node records which entries a follower has.',
    on: ['ReportEntries'],
    guards: [IN_TERM, IS_ELECTED],
    effect(node, { from, held }) {
      node.reported = node.reported.map((had, peer) => (peer === from ? withIndexes(had, held.beyond, held.to) : had));
    },
  };

  return { actions: [clientRequest, replicate, commitEntry], handlers: [handleReportEntry] };
}
