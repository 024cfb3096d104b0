import { expect, it } from 'vitest';
import { PARALLEL_RAFT_MUTANTS } from '../../src/consensus/mutants/parallel-raft.js';
import { oneForEachHint, violated } from '../support/mutants.js';
import { sized } from '../support/nightly.js';
import { itNoticesEach, runLightly } from './known-bugs.js';

itNoticesEach('$name is noticed by the $kill.noticedBy', 'parallel-raft', PARALLEL_RAFT_MUTANTS);

it.each(oneForEachHint(PARALLEL_RAFT_MUTANTS).slice(0, sized(1, undefined)))(
  'the reference ParallelRaft passes every check under the faults for $name',
  async (mutant) => {
    const record = await runLightly('parallel-raft', mutant, 'correct');
    expect({ violated: violated(record), error: record.error }).toEqual({ violated: [], error: undefined });
  },
);
