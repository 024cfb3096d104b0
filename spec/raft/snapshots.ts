import { appended, entriesOf, entryAt, firstKnown, isShort, type Log, logFrom, prefix } from '../log.js';
import { type Draft, nodeName } from '../specification.js';
import { type Configuration, configurationAt } from './configurations.js';
import { type Change, extend, type RaftAction, type RaftGuard, type RaftHandler, type Setting } from './extend.js';
import { CURRENT_TERM, IS_LEADER, IS_NOT_LEADER, TERM_ENTERED } from './guards.js';
import { COMMIT_NEVER_FALLS } from './handlers.js';
import type { AppendEntriesRequest, Envelope, Stamp } from './messages.js';
import type { RaftSpecification } from './raft.js';
import {
  appliedIndex,
  diskOf,
  type Entry,
  type Persistent,
  peersOf,
  range,
  type Server,
  sameConfiguration,
  snapshotIndexOf,
  termAt,
} from './server.js';
import { configurationInWords } from './words.js';

export interface SnapshotVariables {
  /**
   * Index of the last entry that the snapshot covers. It survives a restart.
   *
   * In a model, the covered entries stay in the log so that invariants can compare them, but the actions read only the
   * term of the last one. In a trace, a long log forgets them.
   */
  readonly snapshotIndex: number;
}

/** The end of a snapshot. */
export interface Covered {
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
}

export interface InstallSnapshotRequest extends Envelope, Covered, Stamp {
  readonly type: 'InstallSnapshotRequest';
  /**
   * The snapshot's content, represented as the log of the entries that it covers. In a trace, only its last entry is
   * known.
   */
  readonly snapshot: Log<Entry>;
  /** With the feature `chunks`: where this piece begins, how long it is, and whether it is the last. */
  readonly piece?: { readonly offset: number; readonly size: number; readonly done: boolean };
}

export interface InstallSnapshotResponse extends Envelope, Stamp {
  readonly type: 'InstallSnapshotResponse';
  /** Index up to which the sender has the leader's state; 0 if it has not installed the snapshot. */
  readonly lastIncludedIndex: number;
  /**
   * With the feature `chunks`, if the snapshot is not installed yet: its last index, and the offset of the next piece
   * that the sender needs.
   */
  readonly wanted?: { readonly index: number; readonly offset: number } | undefined;
  /** In a trace, if the snapshot is installed: the start and end of the piece being answered. No rule reads this. */
  readonly answered?: { readonly offset: number; readonly end: number } | undefined;
}

/** A snapshot may cover only applied entries. */
export const COVERS_APPLIED: readonly RaftGuard<Covered>[] = [
  {
    name: 'CoversApplied',
    statement: 'The server has applied the entries that the snapshot covers.',
    holds: (node, { lastIncludedIndex }) => lastIncludedIndex <= appliedIndex(node),
    allows: (node) => `a snapshot up to index ${appliedIndex(node)} at most, the last that it has applied`,
  },
  {
    name: 'HasLastTerm',
    statement: 'The snapshot has the term of the last entry that it covers.',
    // Skip the comparison if the log has forgotten the entry. That happens when a leader has taken a newer snapshot
    // while it is still sending an older one.
    holds: ({ log }, { lastIncludedIndex: index, lastIncludedTerm }) =>
      index < firstKnown(log) || termAt(log, index) === lastIncludedTerm,
    allows: ({ log }, { lastIncludedIndex: index }) => `term ${termAt(log, index)} for the entry at index ${index}`,
  },
];

export function coveredUpTo(log: Log<Entry>, index: number): Covered {
  return { lastIncludedIndex: index, lastIncludedTerm: termAt(log, index) };
}

/**
 * Log compaction (§7): a snapshot replaces the beginning of a log, and is sent to followers that lack these entries.
 */
export function snapshots(base: RaftSpecification, { bounds, defect }: Setting): RaftSpecification {
  const compact: RaftAction<Covered> = {
    name: 'Compact',
    section: '§7',
    statement: 'A server replaces its log up to an applied entry with a snapshot.',
    choices: ({ log }) => range(1, log.length).map((index) => coveredUpTo(log, index)),
    label: ({ lastIncludedIndex }) => `up to entry ${lastIncludedIndex}`,
    guards: [
      {
        name: 'CoversMore',
        statement: 'The snapshot covers more entries than the previous snapshot.',
        holds: (node, { lastIncludedIndex }) => lastIncludedIndex > snapshotIndexOf(node),
        allows: (node) =>
          `to drop its log up to an index between ${snapshotIndexOf(node) + 1} and ${appliedIndex(node)}`,
      },
      ...COVERS_APPLIED,
    ],
    effect(node, { lastIncludedIndex: index }) {
      const { log } = node;
      node.snapshotIndex = index;
      if (!bounds.stateHashes || isShort(log) || index > log.length) return;
      // Forgetting entries copies the rest of the log, so wait until at least half of the log can be dropped.
      if (index - firstKnown(log) < log.length - index) return;
      const last: Entry = { term: termAt(log, index), value: null, covered: true, ...configurationAt(log, index) };
      node.log = logFrom(index, [last, ...entriesOf(log, index + 1)]);
    },
  };

  const sendSnapshot: RaftAction<InstallSnapshotRequest> = {
    name: 'SendSnapshot',
    section: '§7',
    statement:
      'A leader sends a follower its snapshot. It must do so if it no longer has the entries that the follower needs, and may do so at any time.',
    choices(node, from) {
      const { log, currentTerm: term } = node;
      const index = snapshotIndexOf(node);
      const content = { term, ...coveredUpTo(log, index), snapshot: prefix(log, index) };
      return index === 0
        ? []
        : peersOf(node, from).map((to) => ({ type: 'InstallSnapshotRequest', from, to, ...content }));
    },
    label: ({ to }) => `to ${nodeName(to)}`,
    guards: [
      IS_LEADER,
      CURRENT_TERM,
      ...COVERS_APPLIED,
      {
        name: 'HasConfiguration',
        statement: 'The snapshot has the latest configuration up to its last entry.',
        holds(node, { lastIncludedIndex: index, snapshot }) {
          const sent = configurationAt(snapshot, index) ?? everyone(node);
          return entryAt(node.log, index) === undefined || sameConfiguration(configurationUpTo(node, index), sent);
        },
        allows: (node, { lastIncludedIndex: index }) =>
          `a snapshot with the latest configuration up to index ${index}, ${configurationInWords(configurationUpTo(node, index))}`,
      },
    ],
    effect(_, request, { sends }) {
      sends.push(request);
    },
  };

  const rejectSnapshot: RaftHandler<InstallSnapshotRequest> = {
    name: 'RejectSnapshot',
    section: '§7, Figure 13',
    statement: 'A server rejects a snapshot from the leader of an earlier term.',
    on: ['InstallSnapshotRequest'],
    guards: [
      TERM_ENTERED,
      {
        name: 'FromFormerLeader',
        statement: "The sender does not lead the server's term.",
        holds: ({ currentTerm, state }, { term }) => term < currentTerm || state === 'Leader',
      },
    ],
    effect(node, request, { sends }) {
      sends.push(snapshotAnswer(node, request, 0));
    },
  };

  const installSnapshot: RaftHandler<InstallSnapshotRequest> = {
    name: 'InstallSnapshot',
    section: '§7, Figure 13',
    statement:
      "A follower replaces its state with the leader's snapshot if that is newer. It keeps the entries after the snapshot if its log contains the snapshot's last entry, and otherwise discards its log.",
    on: ['InstallSnapshotRequest'],
    guards: [CURRENT_TERM, IS_NOT_LEADER],
    conditions: [
      {
        name: 'IsNewer',
        statement: 'The snapshot covers more than the server has committed.',
        holds: ({ commitIndex }, { lastIncludedIndex }) => lastIncludedIndex > commitIndex,
      },
    ],
    effect(node, request, { unmet, sends }) {
      const { lastIncludedIndex: index, snapshot } = request;
      node.state = 'Follower';
      sends.push(snapshotAnswer(node, request, index));
      if (unmet) return;
      const retains =
        defect === 'snapshot-keeps-conflicting-suffix' ||
        (contains(node, request) && defect !== 'snapshot-discards-suffix');
      node.log = appended(snapshot, retains ? entriesOf(node.log, index + 1) : []);
      node.snapshotIndex = index;
      node.commitIndex = index;
    },
  };

  const handleInstallSnapshotResponse: RaftHandler<InstallSnapshotResponse> = {
    name: 'HandleInstallSnapshotResponse',
    section: '§7',
    statement: 'When a follower has installed a snapshot, the leader continues with the entry after it.',
    on: ['InstallSnapshotResponse'],
    guards: [CURRENT_TERM],
    effect(node, { from, lastIncludedIndex }) {
      node.matchIndex = node.matchIndex.with(from, Math.max(node.matchIndex[from] as number, lastIncludedIndex));
      node.nextIndex = node.nextIndex.with(from, Math.max(node.nextIndex[from] as number, lastIncludedIndex + 1));
    },
  };

  const sendUncompacted: Change<AppendEntriesRequest> = {
    choices: (requests, node) => requests.filter(({ prevLogIndex }) => prevLogIndex >= snapshotIndexOf(node)),
  };

  return extend(base, {
    restarted: (node) => ({ snapshotIndex: snapshotIndexOf(node) }),
    actions: [compact, sendSnapshot],
    handlers: [rejectSnapshot, installSnapshot, handleInstallSnapshotResponse],
    changes: {
      Restart: {
        effect(node: Draft<Server>, recovered: Persistent) {
          node.snapshotIndex = snapshotIndexOf(recovered);
          node.commitIndex = node.snapshotIndex;
        },
      },
      AppendEntries: sendUncompacted,
      AcceptAppendEntriesRequest: COMMIT_NEVER_FALLS,
    },
    sentOnce: ({ type }) => type === 'InstallSnapshotRequest',
    invariants: [
      {
        name: 'SnapshotIsCommitted',
        section: '§7',
        statement: 'A snapshot contains only committed entries.',
        violation({ nodes }) {
          const server = nodes.findIndex((node) => snapshotIndexOf(node) > node.commitIndex);
          if (server < 0) return undefined;
          const node = nodes[server] as Server;
          return `${nodeName(server)} has a snapshot up to entry ${node.snapshotIndex}, but has committed only up to entry ${node.commitIndex}`;
        },
      },
      {
        name: 'SnapshotFitsLog',
        section: '§7, Figure 13',
        statement:
          "An entry that follows a snapshot in a log is not from an earlier term than the snapshot's last entry.",
        violation({ nodes }) {
          for (const [server, node] of nodes.entries()) {
            const index = snapshotIndexOf(node);
            if (index >= node.log.length || termAt(node.log, index + 1) >= termAt(node.log, index)) continue;
            return `in the log of ${nodeName(server)}, an entry of term ${termAt(node.log, index + 1)} follows a snapshot whose last entry is from term ${termAt(node.log, index)}`;
          }
          return undefined;
        },
      },
    ],
    stepInvariants: [
      {
        name: 'SnapshotMonotonic',
        section: '§7',
        statement: 'A server never replaces a snapshot with an older one.',
        violation(before, after, self) {
          const [was, is] = [snapshotIndexOf(diskOf(before)), snapshotIndexOf(diskOf(after))];
          return is >= was ? undefined : `${nodeName(self)} went from a snapshot up to entry ${was} back to ${is}`;
        },
      },
    ],
    words: { node: ({ snapshotIndex }) => ({ snapshotIndex: `${snapshotIndex}` }) },
  });
}

/** The configuration to assume for a snapshot that carries none: all servers. */
export function everyone({ matchIndex }: Server): Configuration {
  return { configuration: [...matchIndex.keys()] };
}

function configurationUpTo(node: Server, index: number): Configuration {
  return configurationAt(node.log, index) ?? node.startedWith ?? everyone(node);
}

/** Whether the log has the snapshot's last entry. */
export function contains(node: Server, { lastIncludedIndex: index, lastIncludedTerm }: Covered): boolean {
  return index >= snapshotIndexOf(node) && termAt(node.log, index) === lastIncludedTerm;
}

export function snapshotAnswer(
  { currentTerm }: Server,
  { from, to }: InstallSnapshotRequest,
  lastIncludedIndex: number,
): InstallSnapshotResponse {
  return { type: 'InstallSnapshotResponse', from: to, to: from, term: currentTerm, lastIncludedIndex };
}
