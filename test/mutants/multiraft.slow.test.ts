import { describe, expect, it } from 'vitest';
import { MULTI_RAFT_MUTANTS } from '../../src/consensus/mutants/multiraft.js';
import { oneForEachHint, violated } from '../support/mutants.js';
import { sized } from '../support/nightly.js';
import { expectNoErrors, itNoticesEach, runLightly } from './known-bugs.js';

describe('known bugs of MultiRaft in the simulator', () => {
  itNoticesEach('$name is noticed by the $kill.noticedBy', 'multiraft', MULTI_RAFT_MUTANTS, {
    expectOf: expectNoErrors,
  });

  it.each(oneForEachHint(MULTI_RAFT_MUTANTS).slice(0, sized(1, undefined)))(
    'without its bug, every check passes under the faults for $name',
    async (mutant) => {
      const record = await runLightly('multiraft', mutant, 'correct');
      expect({ violated: violated(record), error: record.error }).toEqual({ violated: [], error: undefined });
    },
  );
});
