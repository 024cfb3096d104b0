import { describe, expect, it } from 'vitest';
import { DEFECTS, type Defect } from '../../../../spec/parallel-raft/defects.js';
import type { Node, Setting } from '../../../../spec/parallel-raft/node.js';
import { parallelRaft } from '../../../../spec/parallel-raft/parallel-raft.js';
import { explore } from '../../../../spec/search/explore.js';
import { nightly } from '../../../support/nightly.js';
import { expectReplay } from '../expect-replay.js';

/**
 * n1 led term 1 and was the only node with v1. Then n2 merged the logs of term 2 with the vote of n3, so without v1.
 */
function leftBehind(whole: ReturnType<typeof parallelRaft>): typeof whole {
  const [first, second, third] = whole.initial.nodes as [Node, Node, Node];
  const entry = (index: number, term: number, digest = 0) => ({ index, term, digest, touches: [], conflicts: [] });
  return {
    ...whole,
    initial: {
      nodes: [
        { ...first, currentTerm: 1, votedFor: 0, mergeTerm: 1, log: [entry(1, 1), entry(2, 1, 1)] },
        { ...second, currentTerm: 2, votedFor: 1, mergeTerm: 2, log: [entry(1, 2)] },
        { ...third, currentTerm: 2, votedFor: 1 },
      ],
      shared: { elections: 2, requests: 1, restarts: 0 },
    },
  };
}

/** For each defect, a small model in which an invariant is violated. */
const EXPECTED: Readonly<Record<Defect, Partial<Setting> & { readonly rule: string }>> = {
  'no-merge': { terms: 2, rule: 'LeaderCompleteness' },
  'elects-stale-logs': { terms: 2, rule: 'LeaderCompleteness' },
  'merges-ghosts': { terms: 3, rule: 'NoGhosts' },
  'serves-before-merge': { rule: 'MergedByMajority' },
  'ignores-window': { nodes: 1, values: 3, rule: 'ConflictsInOrder' },
  'ignores-conflicts': { nodes: 1, values: 2, rule: 'ConflictsInOrder' },
};

const SMALLEST: Setting = { nodes: 3, terms: 1, values: 1, window: 1 };

function expectCount([setting, count]: readonly [Partial<Setting>, number]): void {
  const { verdict, distinct } = explore(parallelRaft({ ...SMALLEST, ...setting }), { symmetry: true });
  expect({ verdict, distinct }).toEqual({ verdict: 'valid', distinct: count });
}

describe('the invariants of ParallelRaft', () => {
  it.each(Object.entries(EXPECTED))('notice the defect %s', (defect, { rule, ...setting }) => {
    const whole = parallelRaft({ ...SMALLEST, ...setting, defect: defect as Defect });
    const specification = defect === 'merges-ghosts' ? leftBehind(whole) : whole;
    const { violation } = explore(specification, { symmetry: true });
    expect(violation?.rule).toBe(rule);
    if (violation) expectReplay(specification, violation);
  });

  it('are tested with every defect', () => {
    expect(Object.keys(EXPECTED).sort()).toEqual(Object.keys(DEFECTS).sort());
  });

  it.for<[Partial<Setting>, number]>([
    [{}, 1913],
    [{ nodes: 2, values: 3 }, 34_310],
    [{ terms: 2, values: 0 }, 25_292],
    [{ restarts: 1 }, 6442],
    [{ nodes: 2, restarts: 1, features: ['snapshots', 'step-downs'] }, 31_430],
  ])('hold in every state of the model %j', expectCount);

  nightly(
    it.for<[Partial<Setting>, number]>([
      [{ values: 2 }, 895_475],
      [{ terms: 2 }, 1_386_416],
    ]),
  )('hold in every state of the large model %j', expectCount);

  it('hold in the model in which ghosts return with the defect', () => {
    const { verdict } = explore(leftBehind(parallelRaft({ ...SMALLEST, terms: 3 })), { symmetry: true });
    expect(verdict).toBe('valid');
  });
});
