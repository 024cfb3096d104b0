import { appended, entriesOf, type Log, prefix } from '../log.js';
import { type Draft, nodeName } from '../specification.js';
import { KEEPS_TERM_AND_VOTE } from './actions.js';
import { type Change, each, extend, type RaftAction, type RaftGuard, type RaftStep, type Setting } from './extend.js';
import { reachesMajority } from './invariants.js';
import type { RaftMessage } from './messages.js';
import type { RaftSpecification } from './raft.js';
import { difference, diskOf, durableIndexOf, type Persistent, type Server, snapshotIndexOf } from './server.js';
import { contains, type InstallSnapshotRequest } from './snapshots.js';
import { logInWords, voteInWords } from './words.js';

export interface Disk {
  /** The persistent state on disk, which survives a crash. */
  readonly disk: Persistent;
  /** Index up to which the log in memory matches the log on disk. */
  readonly durableIndex: number;
  /** Messages that are held back until the state that they promise is on disk. */
  readonly held: Log<RaftMessage>;
}

/** The state that a sync makes durable. A sync that began before the latest changes does not include them. */
interface Synced extends Omit<Persistent, 'log'> {
  readonly lastIndex: number;
}

/**
 * Distinguishes the state on disk from the state in memory: "Updated on stable storage before responding to RPCs"
 * (Figure 2). A leader sends entries before they are on its own disk, so that all disks write at the same time (thesis
 * §10.2.1).
 */
export function durability(base: RaftSpecification, { bounds, defect }: Setting): RaftSpecification {
  const durable: RaftAction<Synced> = {
    name: 'Durable',
    section: 'Figure 2',
    statement:
      "A sync makes the server's term, vote and log durable, and releases the messages that were waiting for it.",
    choices(node) {
      const { log, ...synced } = persistent(node);
      return isSynced(node) ? [] : [{ ...synced, lastIndex: log.length }];
    },
    guards: [
      ...KEEPS_TERM_AND_VOTE,
      {
        name: 'SyncsOwnState',
        statement: 'The server syncs only a term, a vote and entries that it has held in memory.',
        holds: (node, { currentTerm, votedFor, lastIndex }) =>
          lastIndex <= node.log.length &&
          (currentTerm < node.currentTerm ||
            (currentTerm === node.currentTerm && (votedFor === null || votedFor === node.votedFor))),
        allows: ({ currentTerm, votedFor, log }) =>
          `to sync at most term ${currentTerm}, ${voteInWords(votedFor)} and its log up to index ${log.length}`,
      },
    ],
    effect(node, synced, { sends }) {
      const { currentTerm, votedFor, lastIndex, snapshotIndex = diskOf(node).snapshotIndex } = synced;
      const { log, held = NONE } = node;
      node.disk = { currentTerm, votedFor, log: prefix(log, lastIndex), snapshotIndex };
      node.durableIndex = Math.min(lastIndex, log.length);
      const still: RaftMessage[] = [];
      for (const message of entriesOf(held))
        (unsynced(message, node, true) === undefined ? sends : still).push(message);
      node.held = still;
    },
  };

  const waits = (message: RaftMessage, node: Server): boolean =>
    defect !== (isVote(message) ? 'votes-before-sync' : 'acknowledges-before-sync') &&
    unsynced(message, node, false) !== undefined;

  /**
   * Holds back a step's messages if they promise state that is not on disk yet. All messages of a step promise the same
   * state, so checking the first is enough.
   */
  const hold = (node: Draft<Server>, _: unknown, step: RaftStep): void => {
    const { sends } = step;
    if (sends[0] === undefined || !waits(sends[0], node)) return;
    const held = appended(node.held ?? NONE, sends);
    node.held = bounds.stateHashes ? held : inOrder(entriesOf(held));
    step.sends = [];
  };

  const restart: Change<Persistent> = {
    effect(node, recovered, { before }) {
      // Keep the disk's previous snapshot index instead of the recovered one. A trace reveals which snapshot is on disk
      // only at a restart, and a server may fall back to an older one.
      node.disk = { ...persistent(recovered), snapshotIndex: diskOf(before).snapshotIndex };
    },
  };
  const accept: Change = {
    effect(node, request, step) {
      const replaced = difference(step.before.log, node.log, durableIndexOf(node));
      if (replaced !== undefined) node.durableIndex = replaced - 1;
      hold(node, request, step);
    },
  };
  const install: Change<InstallSnapshotRequest> = {
    effect(node, request, step) {
      const { before, unmet } = step;
      const kept = contains(before, request) ? node.log.length : Math.min(before.commitIndex, node.log.length);
      if (!unmet) node.durableIndex = Math.min(durableIndexOf(before), kept);
      hold(node, request, step);
    },
  };
  const ownVoteDurable: RaftGuard = {
    name: 'OwnVoteDurable',
    statement: "The candidate's term and its own vote are on its disk.",
    holds: (node, _, self) => diskOf(node).currentTerm === node.currentTerm && diskOf(node).votedFor === self,
    allows: ({ currentTerm }) => `to become leader of term ${currentTerm} only once its own vote is durable`,
  };

  return extend(base, {
    restarted: (node) => ({ disk: persistent(node), durableIndex: node.log.length, held: NONE }),
    actions: [durable],
    changes: {
      Restart: restart,
      BecomeLeader: { guards: [ownVoteDurable] },
      AcceptAppendEntriesRequest: accept,
      ...each(base, ['InstallSnapshot'], install),
      ...each(base, ['RequestVote', 'HandleRequestVoteRequest'], { effect: hold }),
    },
    invariants: [
      {
        name: 'CommittedIsDurable',
        section: 'Figure 2, §5.3',
        statement: 'Entries that a leader has committed are on the disks of a majority.',
        violation({ nodes }) {
          const leaders = nodes.filter(({ state, commitIndex }) => state === 'Leader' && commitIndex > 0);
          const held = leaders.some((leader) => reachesMajority(leader, nodes, (node) => diskOf(node).log));
          return leaders.length === 0 || held
            ? undefined
            : 'no leader has its last committed entry on the disks of a majority';
        },
      },
    ],
    stepInvariants: [
      {
        name: 'PersistentBeforeAnswer',
        section: 'Figure 2',
        statement: 'Persistent state is updated on stable storage before responding to RPCs.',
        violation(_, after, self, sent) {
          for (const message of sent) {
            const promise = unsynced(message, after, true);
            if (promise !== undefined)
              return `${nodeName(self)} sends ${message.type} before ${promise} is on its disk`;
          }
          return undefined;
        },
      },
    ],
    renamed: {
      node: (node, to) => ({
        disk: persistent(base.renamed.node({ ...node, ...diskOf(node) } as Server, to)),
        held: inOrder(entriesOf(node.held ?? NONE).map((message) => base.renamed.message(message, to))),
      }),
    },
    words: {
      node: (node) => {
        const { currentTerm, votedFor, log, snapshotIndex } = diskOf(node);
        const snapshot = snapshotIndex === undefined ? '' : `, snapshot up to entry ${snapshotIndex}`;
        return {
          'on disk': `term ${currentTerm}, vote for ${votedFor === null ? 'nobody' : nodeName(votedFor)}, ${logInWords(log)}${snapshot}`,
          held:
            entriesOf(node.held ?? NONE)
              .map(({ type, to }) => `${type} to ${nodeName(to)}`)
              .join(', ') || 'nothing',
        };
      },
    },
  });
}

const NONE: readonly RaftMessage[] = [];

/**
 * Names the state that a message promises but that its sender could still lose in a crash; undefined if there is none.
 * Rejections promise nothing. Neither do a leader's messages, because its own vote is durable, nor pre-vote messages,
 * which change no state.
 *
 * @param hasWaited whether a sync has ended since the message was made. If a later leader or a snapshot has replaced the
 *   entries that it acknowledges, that sync wrote them first.
 */
export function unsynced(message: RaftMessage, node: Server, hasWaited: boolean): string | undefined {
  const { currentTerm, votedFor } = diskOf(node);
  if (currentTerm > message.term) return undefined;
  const hasTerm = currentTerm === message.term;
  switch (message.type) {
    case 'RequestVoteRequest':
      // A vote request must wait until either the candidate's own vote or its log is on disk. Otherwise, after a crash,
      // the server could campaign in this term again and count votes that were granted for its longer log.
      return (hasTerm && votedFor === message.from) || message.lastLogIndex <= durableIndexOf(node)
        ? undefined
        : 'its log';
    case 'RequestVoteResponse':
      return !message.voteGranted || (hasTerm && votedFor === message.to) ? undefined : 'its vote';
    case 'AppendEntriesResponse':
    case 'InstallSnapshotResponse': {
      const ofEntries = message.type === 'AppendEntriesResponse';
      const index = ofEntries ? message.matchIndex : message.lastIncludedIndex;
      if (ofEntries ? !message.success : index === 0) return undefined;
      if (!hasTerm) return 'its term';
      const isCovered = ofEntries ? index <= snapshotIndexOf(node) : index < snapshotIndexOf(node);
      const isReplaced = hasWaited && (isCovered || message.term < node.currentTerm);
      return index <= durableIndexOf(node) || isReplaced ? undefined : 'what it acknowledges';
    }
    default:
      return undefined;
  }
}

function isVote({ type }: RaftMessage): boolean {
  return type === 'RequestVoteRequest' || type === 'RequestVoteResponse';
}

function persistent({ currentTerm, votedFor, log, snapshotIndex }: Persistent): Persistent {
  return { currentTerm, votedFor, log, snapshotIndex };
}

function isSynced(node: Server): boolean {
  const { currentTerm, votedFor, log, snapshotIndex } = diskOf(node);
  return (
    currentTerm === node.currentTerm &&
    votedFor === node.votedFor &&
    snapshotIndex === node.snapshotIndex &&
    log.length === node.log.length &&
    durableIndexOf(node) === log.length &&
    node.held?.length === 0
  );
}

/** Sorts held messages. Their order has no effect, and a mostly fixed order gives the model fewer states. */
function inOrder(messages: RaftMessage[]): RaftMessage[] {
  return messages.sort((left, right) => left.to - right.to || left.term - right.term);
}
