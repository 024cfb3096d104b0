import { describe, expect, it } from 'vitest';
import { parallelRaft } from '../../spec/parallel-raft/parallel-raft.js';
import { breakagesOf, isNoticed, judged } from '../support/broken-specifications.js';
import { checker, NODES, record, SETTING } from './parallel-raft-specification.setup.js';

const correct = await record({});

describe('a correct run of ParallelRaft', () => {
  it('takes every step of the specification, and its invariants judge each leader', async () => {
    const { verdict, coverage = [], facts } = await judged(checker(), correct);
    expect(verdict).toBe('valid');
    expect(coverage.filter(({ kind, times }) => kind === 'action' && times === 0)).toEqual([]);
    expect(facts.cuts).toBe(1 + correct.filter(({ name }) => name === 'MergeLogs' || name === 'BecomeLeader').length);
  });

  it.for(breakagesOf(parallelRaft(SETTING)))('is no longer valid if $title', async ({ applyTo }) => {
    expect(await isNoticed([{ events: correct }], () => checker(applyTo(parallelRaft(SETTING))))).toBe(true);
  });

  it('is valid if the trace of one node is read after the other, as from containers', async () => {
    const byNode = NODES.flatMap((id) => correct.filter(({ node }) => node === id));
    const { verdict, facts } = await judged(checker(undefined, false), byNode);
    expect({ verdict, skipped: facts.skippedCuts }).toEqual({ verdict: 'valid', skipped: undefined });
  });

  it.for([1, 5, 40])('is valid if each killed process has lost its last %i events', async (lost) => {
    const byNode = NODES.flatMap((id) => {
      const own = correct.filter(({ node }) => node === id);
      return own.filter(
        ({ name }, at) =>
          name === 'StartNode' ||
          !own.slice(at, at + lost + 1).some((next) => next.name === 'StartNode' && next !== own[0]),
      );
    });
    expect(byNode.length).toBeLessThan(correct.length);
    expect((await judged(checker(undefined, false), byNode)).verdict).toBe('valid');
  });
});
