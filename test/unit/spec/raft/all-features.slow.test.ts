import { describe, expect, it } from 'vitest';
import { entriesOf, logFrom } from '../../../../spec/log.js';
import type { RaftBounds } from '../../../../spec/raft/actions.js';
import { extend } from '../../../../spec/raft/extend.js';
import { FEATURES, type Feature } from '../../../../spec/raft/features.js';
import { type RaftSpecification, raft } from '../../../../spec/raft/raft.js';
import { difference, diskOf, durableIndexOf, range, type Server } from '../../../../spec/raft/server.js';
import { simulate } from '../../../../spec/search/simulate.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { sized } from '../../../support/nightly.js';
import { committed, lagging, type Start, startingFrom } from './starts.js';
import { stepsBy } from './taken.js';

const features = Object.keys(FEATURES) as Feature[];
const BOUNDS: RaftBounds = {
  servers: 3,
  members: 3,
  elections: 4,
  values: 3,
  restarts: 2,
  reads: 2,
  changes: 2,
  features,
};

/** Adds an invariant that compares `durableIndex` with the disk, because PersistentBeforeAnswer trusts that index. */
function withTrueDurableIndex(base: RaftSpecification): RaftSpecification {
  const isWrong = (node: Server) =>
    durableIndexOf(node) > node.log.length ||
    difference(node.log, diskOf(node).log, durableIndexOf(node)) !== undefined;
  return extend(base, {
    invariants: [
      {
        name: 'DurableIndexIsTrue',
        section: 'Figure 2',
        statement: 'The log in memory is the one on disk, up to durableIndex.',
        violation: ({ nodes }) => (nodes.some(isWrong) ? 'the disk lacks an entry up to durableIndex' : undefined),
      },
    ],
  });
}

/** n1 leads, and has begun a read of the value that it has committed. */
function reading(): Start {
  const { nodes, shared } = committed(3);
  const reads = [{ id: 0, readIndex: 1, round: 1, mustSee: [0] }];
  return { nodes: nodes.with(0, { ...nodes[0], reads }), shared: { ...shared, readsBegun: 1 } };
}

describe('a model with all features', () => {
  it.each<[string, Start]>([
    ['a read that waits', reading()],
    ['conflicting logs', lagging()],
  ])('violates no invariant on random walks with restarts, from %s', (_, start) => {
    const random = new Random(1);
    const specification = startingFrom(withTrueDurableIndex(raft(BOUNDS)), start);
    const found = simulate(specification, { walks: sized(100, 500), steps: 80, random: () => random.float() });
    expect(found.violation).toBeUndefined();
    const taken = found.coverage.filter(({ generated }) => generated > 0).map(({ name }) => name);
    const wanted = ['Restart', 'StepDown', 'BecomeLeader', 'KeepSnapshotPiece', 'InstallSnapshot', 'ReadIndex'];
    expect(taken).toEqual(expect.arrayContaining(wanted));
  });

  it('labels the steps of an action differently, so that a walk can be replayed', () => {
    const { initial, actions } = startingFrom(raft(BOUNDS), committed(3));
    const log = range(0, 2).map((value) => ({ term: 2, value }));
    const reads = [0, 1].map((id) => ({ id, readIndex: 1, round: 1 }));
    const applied = { snapshotIndex: 1, lastApplied: 1, echoedRound: [0, 1, 1] };
    const leader = { ...(initial.nodes[0] as Server), log, reads, ...applied };
    for (const action of actions) {
      const labels = stepsBy(action, leader, 0, initial.shared).map(({ choice }) => choice);
      expect(labels, action.name).toEqual([...new Set(labels)]);
    }
  });

  it('keeps the entries that a snapshot covers, also of a long log, because invariants compare them', () => {
    const { initial, actions } = raft(BOUNDS);
    const log = range(0, 19).map((value) => ({ term: 1, value }));
    const node = { ...(initial.nodes[0] as Server), log: logFrom(1, log), commitIndex: 20, lastApplied: 20 };
    const compact = actions.find(({ name }) => name === 'Compact');
    expect(entriesOf(stepsBy(compact, node, 0, initial.shared).at(-1)?.node.log ?? [])).toEqual(log);
  });
});
