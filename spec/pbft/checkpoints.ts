import { forgetBefore, logFrom } from '../log.js';
import type { Draft } from '../specification.js';
import { assignmentsOf } from './execution.js';
import { withSigner } from './facts.js';
import type { Checkpoint } from './messages.js';
import {
  above,
  type CheckpointOf,
  type Digest,
  hasRestarted,
  historyOf,
  isSameHistory,
  provedBy,
  type Replica,
  takenAt,
  withMember,
} from './replica.js';
import type { Setting } from './setting.js';
import { followWith, multicast, type PbftAction, type PbftHandler } from './step.js';
import { historyInWords } from './words.js';

/**
 * How many of its own checkpoints a replica remembers. Old ones are needed because a replica restarts from the last
 * checkpoint that reached its disk, which may be much older than its latest.
 */
const REMEMBERED = 1024;

/**
 * Whether the CHECKPOINTs of these honest replicas make a checkpoint stable. All traitors are counted in addition,
 * because they may sign any digest.
 */
export function isStable({ bounds, quorums }: Setting, replicas: readonly number[]): boolean {
  return replicas.length + bounds.traitors.length >= quorums.quorum;
}

export function hasTaken(node: Replica, { sequence, history }: CheckpointOf): boolean {
  return isSameHistory(takenAt(node, sequence)?.history, history);
}

/** Notes that the replica has the state of this checkpoint. */
export function keep(node: Draft<Replica>, { sequence, history }: CheckpointOf): void {
  if (node.taken && !hasTaken(node, { sequence, history }))
    node.taken = [...node.taken.slice(1 - REMEMBERED), { sequence, history }];
}

/**
 * Makes the checkpoint the replica's stable one. If the replica has not executed that far, it gets the state from
 * others.
 */
export function stabilize(node: Draft<Replica>, checkpoint: CheckpointOf): void {
  const { sequence, history } = checkpoint;
  if (sequence <= node.low) return;
  if (node.executed.length < sequence) install(node, checkpoint);
  node.low = sequence;
  node.slots = above(node.slots, sequence);
  node.prepared = above(node.prepared, sequence);
  node.committed = above(node.committed, sequence);
  node.checkpoints = above(node.checkpoints, sequence);
  if (typeof history === 'string') node.executed = forgetBefore(node.executed, sequence + 1);
  if (node.accepted) node.accepted = above(node.accepted, sequence);
  if (node.proved !== undefined) node.proved = provedBy(node);
  if (node.assigned !== undefined) node.assigned = Math.max(node.assigned, sequence);
  if (node.batches === undefined) return;
  // Keep a batch from below the checkpoint if its digest is still needed: a traitor may propose one batch for two
  // sequence numbers.
  const needed = new Set(assignmentsOf(node).map(({ digest }) => digest));
  node.batches = node.batches.filter((batch) => batch.sequence > sequence || needed.has(batch.digest));
}

/** Replaces the replica's state with that of the checkpoint. */
export function install(node: Draft<Replica>, checkpoint: CheckpointOf): void {
  const { sequence, history } = checkpoint;
  keep(node, checkpoint);
  node.committed = above(node.committed, sequence);
  if (typeof history === 'string') node.executed = logFrom(sequence + 1, []);
  else {
    node.executed = history.map((digest, index) => ({ sequence: index + 1, view: null, digest }));
    node.service = [...new Set(history.filter((digest): digest is Digest => digest !== null))];
  }
}

/** The replicas whose CHECKPOINTs with this digest the replica has counted. */
function votersOf({ checkpoints }: Replica, { sequence, history }: CheckpointOf): readonly number[] {
  return (
    checkpoints.find((votes) => votes.sequence === sequence && isSameHistory(votes.history, history))?.replicas ?? []
  );
}

export interface CheckpointRules {
  readonly takeCheckpoint: PbftAction<CheckpointOf>;
  readonly stabilizeCheckpoint: PbftAction<CheckpointOf>;
  readonly installState: PbftAction<CheckpointOf>;
  readonly handleCheckpoint: PbftHandler<Checkpoint>;
}

/** The rules of §4.3: a replica takes checkpoints, declares them stable, and discards what they cover. */
export function checkpointRules(setting: Setting): CheckpointRules {
  const { bounds, defect, quorums, isTraced } = setting;
  const label = ({ sequence }: CheckpointOf): string => `for checkpoint ${sequence}`;
  const isAboveLow = {
    name: 'AboveLow',
    statement: 'The checkpoint is later than the stable checkpoint.',
    holds: ({ low }: Replica, { sequence }: CheckpointOf) => sequence > low,
    allows: ({ low }: Replica) => `only checkpoints above ${low}`,
  };
  const signersOf = (node: Replica, checkpoint: CheckpointOf, self: number, hasSigned: boolean): readonly number[] =>
    hasSigned ? withMember(votersOf(node, checkpoint), self) : votersOf(node, checkpoint);

  // In a trace, `by` lists the replicas whose CHECKPOINTs count.
  const stabilizeCheckpoint: PbftAction<CheckpointOf & { readonly by?: readonly number[] }> = {
    name: 'StabilizeCheckpoint',
    section: '§4.3',
    statement: 'The low watermark moves up to a stable checkpoint, and everything that it covers is discarded.',
    choices: ({ checkpoints }) => checkpoints,
    label,
    guards: [
      isAboveLow,
      {
        name: 'HasState',
        statement: 'The replica has taken or installed this checkpoint.',
        holds: (node, checkpoint) => !bounds.stepwise || hasTaken(node, checkpoint),
        allows(node, { sequence }) {
          const own = takenAt(node, sequence);
          return own
            ? `only digest ${historyInWords(own.history)}, which it has for that checkpoint`
            : 'only a checkpoint that it has';
        },
      },
      {
        name: 'HasCheckpoints',
        statement: 'The replica has CHECKPOINTs of a quorum with this sequence number and digest.',
        holds: (node, checkpoint, self) =>
          isStable(
            setting,
            signersOf(node, checkpoint, self, bounds.stepwise).filter((each) => checkpoint.by?.includes(each) ?? true),
          ) ||
          (defect === 'stable-by-itself' && votersOf(node, checkpoint).includes(self)),
        allows: () => `to declare the checkpoint stable only with CHECKPOINTs from ${quorums.quorum} replicas`,
      },
    ],
    effect: stabilize,
  };

  const count: PbftHandler<CheckpointOf & { readonly from: number }>['effect'] = (node, vote, step) => {
    const { sequence, history, from } = vote;
    node.checkpoints = withSigner(node.checkpoints, { sequence, history, replicas: [] }, from);
    // Count the replica's own CHECKPOINT too: it may complete the proof later, or may have been sent before a restart.
    if (node.proved !== undefined && isStable(setting, signersOf(node, vote, step.self, true)))
      node.proved = Math.max(node.proved, sequence);
    followWith(setting, stabilizeCheckpoint, node, vote, step);
  };

  const takeCheckpoint: PbftAction<CheckpointOf> = {
    name: 'TakeCheckpoint',
    section: '§4.3',
    statement:
      'After every K-th sequence number, a replica takes a checkpoint of its state and multicasts a CHECKPOINT.',
    choices: (node) => [{ sequence: node.executed.length, history: historyOf(node, node.executed.length) }],
    label,
    guards: [
      {
        name: 'OfCurrentState',
        statement: 'The sequence number is the last one that the replica executed.',
        holds: ({ executed }, { sequence }) => sequence === executed.length,
        allows: ({ executed }) => `only a checkpoint of its current state, at sequence number ${executed.length}`,
      },
      {
        name: 'IsDue',
        statement: 'The sequence number is a multiple of the checkpoint interval K.',
        holds: (_, { sequence }) => sequence % bounds.interval === 0,
        allows: () => `a checkpoint only after every ${bounds.interval} sequence numbers`,
      },
      {
        name: 'NotTakenYet',
        statement: 'The replica has not taken this checkpoint since its latest start.',
        holds: ({ low, checkpoints }, { sequence }, self) =>
          sequence > low && !checkpoints.some((votes) => votes.sequence === sequence && votes.replicas.includes(self)),
        allows: () => 'nothing, because it already has that checkpoint',
      },
    ],
    effect(node, { sequence, history }, step) {
      keep(node, { sequence, history });
      count(node, { sequence, history, from: step.self }, step);
      if (defect === 'discards-at-checkpoint') node.prepared = above(node.prepared, sequence);
      multicast(setting, step, { type: 'Checkpoint', sequence, history });
    },
  };

  const installState: PbftAction<CheckpointOf> = {
    name: 'InstallState',
    section: '§4.3, thesis §4.6',
    statement:
      'A replica that has fallen behind installs the state of a checkpoint that a quorum signed, and continues from there.',
    choices: ({ checkpoints }) => checkpoints,
    label,
    guards: [
      {
        name: 'IsAhead',
        statement: 'The replica has not executed up to this checkpoint.',
        holds: ({ executed }, { sequence }) => sequence > executed.length,
        allows: ({ executed }) => `only a state after sequence number ${executed.length}`,
      },
      {
        name: 'IsSigned',
        statement:
          'A quorum has signed this checkpoint. The quorum may include the replica itself, if it signed before a restart.',
        holds: (node, checkpoint, self) =>
          isStable(
            setting,
            signersOf(node, checkpoint, self, isTraced ? hasRestarted(node) : hasTaken(node, checkpoint)),
          ),
        allows: (node, checkpoint) =>
          `only a state that ${quorums.quorum} replicas have signed; it had received signatures from ${votersOf(node, checkpoint).length} for that digest`,
      },
    ],
    effect: install,
  };

  const handleCheckpoint: PbftHandler<Checkpoint> = {
    name: 'HandleCheckpoint',
    section: '§4.3',
    statement:
      'A replica counts CHECKPOINTs. A checkpoint is stable once a quorum has sent them with the same sequence number and digest.',
    on: ['Checkpoint'],
    guards: [
      isAboveLow,
      {
        name: 'IsNewVote',
        statement: 'This CHECKPOINT was not counted before.',
        holds: (node, vote) => !votersOf(node, vote).includes(vote.from),
      },
    ],
    effect: count,
  };

  return { takeCheckpoint, stabilizeCheckpoint, installState, handleCheckpoint };
}
