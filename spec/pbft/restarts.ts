import { leave } from './changing-views.js';
import { install } from './checkpoints.js';
import { withAccepted } from './pre-prepares.js';
import {
  above,
  beginningOf,
  type Certificate,
  type CheckpointOf,
  historyOf,
  itemAt,
  provedBy,
  type Replica,
  type Slot,
} from './replica.js';
import type { Setting } from './setting.js';
import type { PbftAction, PbftGuard } from './step.js';
import { requestName } from './words.js';

/** A replica's votes: either those on its disk, or those that it has sent to others. */
export interface Votes {
  readonly view: number;
  readonly stable: number;
  /**
   * `accepted` has the votes sent as pre-prepares and PREPAREs, and `prepared` those sent as COMMITs. Votes read from
   * disk are sorted by sequence number.
   */
  readonly accepted: readonly Certificate[];
  readonly prepared: readonly Certificate[];
}

export interface Recovery {
  readonly found: Votes & Pick<Replica, 'active'> & Pick<CheckpointOf, 'history'>;
  /**
   * The votes that the replica has sent. In a model that is all of its votes; a real replica holds a vote back until it
   * is on disk.
   */
  readonly told: Votes;
}

/** The action `Recover`: a replica starts with the state that it finds on its disk (thesis §4.1). */
export function recoverAction(setting: Setting): PbftAction<Recovery> {
  const { bounds, defect } = setting;

  const keeps = (name: string, votes: 'accepted' | 'prepared', statement: string): PbftGuard<Recovery> => {
    const lost = (node: Replica, { found, told }: Recovery): Certificate | undefined =>
      // Find a sent vote that is missing from the disk. Ignore votes that lie a whole window or more below a proven
      // checkpoint, because the replica may have dropped them.
      above(told[votes], Math.max(found.stable, provedBy(node) - bounds.window)).find(
        ({ sequence, view, digest }) =>
          !itemAt(found[votes], sequence, (own) => own.view > view || (own.view === view && own.digest === digest)),
      );
    return {
      name,
      statement,
      holds: (node, recovery) => defect === 'forgets-votes' || lost(node, recovery) === undefined,
      allows(node, recovery) {
        const { sequence, view, digest } = lost(node, recovery) as Certificate;
        return `to start with the vote that it had sent: digest ${requestName(digest)} at sequence number ${sequence}, ${votes} in view ${view} or later`;
      },
    };
  };

  return {
    name: 'Recover',
    section: 'thesis §4.1',
    statement:
      'After a restart, a replica recovers its view, its checkpoint and its votes. It loses the votes of others.',
    choices(node, _, { restarts = 0 }) {
      const { view, active, low, accepted = [], prepared } = node;
      const told = { view, stable: low, accepted, prepared };
      const kept = defect === 'forgets-votes' ? { ...told, accepted: [], prepared: [] } : told;
      return restarts < bounds.restarts ? [{ told, found: { ...kept, active, history: historyOf(node, low) } }] : [];
    },
    note: (facts) => ({ ...facts, restarts: (facts.restarts ?? 0) + 1 }),
    guards: [
      {
        name: 'KeepsView',
        statement: 'The replica restarts in the latest view that it has announced to others, or in a later view.',
        holds: (_, { found, told }) => found.view >= told.view,
        allows: (_, { told }) => `only view ${told.view} or a later one, because it had told others about that view`,
      },
      {
        name: 'HadEntered',
        statement: 'After a restart, the replica takes part only in a view that it had entered.',
        holds: ({ begun = [], starts }, { found }) =>
          bounds.trace === 'any' ||
          starts === 0 ||
          !found.active ||
          found.view <= Math.max(0, ...begun.map(({ view }) => view)),
        allows: (_, { found }) => `only to wait for view ${found.view}, because it had not entered that view`,
      },
      {
        name: 'KeepsCheckpoint',
        statement:
          'The replica restarts with the latest stable checkpoint that it has announced to others, or with a later checkpoint.',
        holds: (_, { found, told }) => found.stable >= told.stable,
        allows: (_, { told }) =>
          `only checkpoint ${told.stable} or a later one, because it had told others about that checkpoint`,
      },
      keeps(
        'KeepsVotes',
        'accepted',
        'The replica still has each pre-prepare that it voted for, or a replacement from a later view.',
      ),
      keeps(
        'KeepsPrepared',
        'prepared',
        'The replica still has each certificate for which it sent a COMMIT, or a replacement from a later view.',
      ),
    ],
    effect(node, { found, told }, step) {
      const { view, active, stable, history, accepted, prepared } = found;
      const phaseOf = ({ sequence, digest }: Certificate): Slot['phase'] =>
        itemAt(prepared, sequence, (own) => own.view === view && own.digest === digest) ? 'prepared' : 'pre-prepared';
      // Also restore the pre-prepares that the replica had voted for earlier. They are on its disk too, but a trace
      // shows only the latest one of each sequence number.
      const earlier = bounds.trace === 'exact' && defect !== 'forgets-votes' ? above(told.accepted, stable) : [];
      node.starts = (node.starts ?? 0) + 1;
      node.proved = Math.max(provedBy(node), stable);
      Object.assign(node, { view, active, low: stable, prepared, committed: [], checkpoints: [], viewChanges: [] });
      install(node, { sequence: stable, history });
      node.accepted = [...accepted, ...prepared, ...earlier].reduce(withAccepted, []);
      node.slots = accepted
        .filter((own) => active && own.view === view)
        .map((own) => ({ sequence: own.sequence, digest: own.digest, phase: phaseOf(own), votes: [] }));
      const { minS = 0, prePrepares = [] } = (active && beginningOf(node)) || {};
      node.assigned = Math.max(stable, minS, prePrepares.at(-1)?.sequence ?? 0, accepted.at(-1)?.sequence ?? 0);
      if (!active) leave(setting, node, view, step);
    },
  };
}
