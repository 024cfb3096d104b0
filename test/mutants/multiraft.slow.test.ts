import { describe, expect, it } from 'vitest';
import { MULTI_RAFT_MUTANTS } from '../../src/consensus/mutants/multiraft.js';
import { oneForEachHint, runHint, violated } from '../support/mutants.js';
import { sized } from '../support/nightly.js';
import { catalogue, expectNoErrors, itNoticesEach } from './known-bugs.js';

describe('known bugs of MultiRaft in the simulator', () => {
  itNoticesEach('$name is noticed by the $kill.noticedBy', 'multiraft', MULTI_RAFT_MUTANTS, {
    expectOf: expectNoErrors,
  });

  it.each(oneForEachHint(MULTI_RAFT_MUTANTS).slice(0, sized(1, undefined)))(
    'without its bug, every check passes under the faults for $name',
    async (mutant) => {
      const record = await runHint(catalogue, 'multiraft', mutant, 1, 'correct');
      expect({ violated: violated(record), error: record.error }).toEqual({ violated: [], error: undefined });
    },
  );
});
