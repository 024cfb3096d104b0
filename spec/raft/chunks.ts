import { nodeName } from '../specification.js';
import { answerOf, type Change, extend, type RaftAction, type RaftHandler, type Setting } from './extend.js';
import { CURRENT_TERM, IS_NOT_LEADER } from './guards.js';
import type { RaftSpecification } from './raft.js';
import type { Server } from './server.js';
import {
  COVERS_APPLIED,
  type Covered,
  coveredUpTo,
  type InstallSnapshotRequest,
  type InstallSnapshotResponse,
  snapshotAnswer,
} from './snapshots.js';

export interface ChunkVariables {
  /** The snapshot that is arriving, the term of the leader that sends it, and how much of it has arrived. */
  readonly incoming: (Covered & { readonly term: number; readonly size: number }) | null;
}

/** The two pieces in which the model sends each snapshot. */
const PIECES = [
  { offset: 0, size: 1, done: false },
  { offset: 1, size: 1, done: true },
] as const;

/** Snapshots as real servers implement them: taken before the log is truncated, and sent in pieces (Figure 13). */
export function chunks(base: RaftSpecification, { bounds }: Setting): RaftSpecification {
  const takeSnapshot: RaftAction<Covered> = {
    name: 'TakeSnapshot',
    section: '§7',
    statement: 'A server writes a snapshot of applied entries. It may keep these entries in its log for a while.',
    choices: ({ log }) => (log.length === 0 ? [] : [coveredUpTo(log, log.length)]),
    guards: COVERS_APPLIED,
    effect() {},
  };

  const keepPiece: RaftHandler<InstallSnapshotRequest> = {
    name: 'KeepSnapshotPiece',
    section: 'Figure 13',
    statement:
      'A follower keeps a piece of a snapshot if it follows the pieces that it already has, and asks for the next one.',
    on: ['InstallSnapshotRequest'],
    guards: [
      CURRENT_TERM,
      IS_NOT_LEADER,
      {
        name: 'NeedsMore',
        statement: 'The server needs the snapshot, and this piece does not complete it.',
        holds: needsMore,
      },
    ],
    conditions: [{ name: 'PieceFits', statement: 'The piece begins where the previous pieces end.', holds: fits }],
    effect(node, request, { unmet, sends }) {
      const { term, lastIncludedIndex, lastIncludedTerm, piece } = request;
      const size = arrived(node, request) + (unmet ? 0 : (piece?.size ?? 0));
      node.state = 'Follower';
      node.incoming = { term, lastIncludedIndex, lastIncludedTerm, size };
      sends.push({ ...snapshotAnswer(node, request, 0), wanted: { index: lastIncludedIndex, offset: size } });
    },
  };

  const send: Change<InstallSnapshotRequest> = {
    choices: (requests) => requests.flatMap((request) => PIECES.map((piece) => ({ ...request, piece }))),
    label: ({ to, piece }) => `to ${nodeName(to)}, the piece at offset ${piece?.offset}`,
  };
  const install: Change<InstallSnapshotRequest> = {
    guards: [
      {
        name: 'IsComplete',
        statement: 'The piece completes the snapshot, or the server does not need the snapshot.',
        holds: (node, request) => !needsMore(node, request),
      },
    ],
    effect(node, { piece }, step) {
      if (!step.unmet) node.incoming = null;
      if (!bounds.stateHashes || piece === undefined) return;
      answerOf<InstallSnapshotResponse>(step).answered = { offset: piece.offset, end: piece.offset + piece.size };
    },
  };
  const reject: Change<InstallSnapshotRequest> = {
    effect(_, { lastIncludedIndex: index }, step) {
      answerOf<InstallSnapshotResponse>(step).wanted = { index, offset: 0 };
    },
  };

  return extend(base, {
    restarted: () => ({ incoming: null }),
    actions: [takeSnapshot],
    handlers: [keepPiece],
    changes: { SendSnapshot: send, InstallSnapshot: install, RejectSnapshot: reject },
    words: {
      node: ({ incoming }) => ({
        incoming: incoming
          ? `the snapshot up to entry ${incoming.lastIncludedIndex}, received up to offset ${incoming.size}`
          : 'nothing',
      }),
      message(message) {
        if (message.type === 'InstallSnapshotRequest') return `the piece at offset ${message.piece?.offset}`;
        if (message.type !== 'InstallSnapshotResponse' || message.wanted === undefined) return undefined;
        return `asks for the snapshot up to entry ${message.wanted.index}, starting at offset ${message.wanted.offset}`;
      },
    },
  });
}

/** How much of this snapshot the server has already received. */
function arrived({ incoming }: Server, { term, lastIncludedIndex, lastIncludedTerm }: InstallSnapshotRequest): number {
  const isSame =
    incoming?.term === term &&
    incoming.lastIncludedIndex === lastIncludedIndex &&
    incoming.lastIncludedTerm === lastIncludedTerm;
  return isSame ? incoming.size : 0;
}

function fits(node: Server, request: InstallSnapshotRequest): boolean {
  return request.piece?.offset === arrived(node, request);
}

function needsMore(node: Server, request: InstallSnapshotRequest): boolean {
  return request.lastIncludedIndex > node.commitIndex && !(fits(node, request) && request.piece?.done);
}
