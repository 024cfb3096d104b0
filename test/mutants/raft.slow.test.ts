import type { RunRecord } from 'assay';
import { describe, expect, it } from 'vitest';
import { tracedRaft } from '../../spec/raft/traced.js';
import { RAFT_MUTANTS, type RaftMutant } from '../../src/consensus/mutants/raft.js';
import { effectsOf, oneForEachHint, rulesBroken, runHint, violated } from '../support/mutants.js';
import { sized } from '../support/nightly.js';
import { catalogue, itNoticesEach, runLightly } from './known-bugs.js';

const SNAPSHOT_LOOP = 'snap-compacts-during-transfer';

/**
 * Mutants that no checker notices, for a reason that their entry gives. They are listed here again, so that nobody adds
 * one by mistake.
 */
const EXCUSED = ['repl-reply-from-old-leadership-counted', SNAPSHOT_LOOP, 'lease-stickiness-to-later-terms-only'];

/**
 * Names of the invariants. Step checks ignore them, because an invariant may notice a bug whose steps are all allowed.
 */
const INVARIANTS = tracedRaft({ servers: 1, preVote: true }).invariants.map(({ name }) => name);

/** Expects that step conformance reports the mutant's rule if the bug took effect, and nothing otherwise. */
function expectSteps({ kill: { steps } }: RaftMutant, record: RunRecord): void {
  const { seed } = record.options;
  const tookEffect = effectsOf(record) > 0;
  const rules = rulesBroken(record, 'raft-steps').filter((rule) => !INVARIANTS.includes(rule));
  expect(record.checks.filter(({ reason }) => reason === 'harness')).toEqual([]);
  if ('safety' in steps && tookEffect)
    expect(rulesBroken(record, 'raft-safety'), `seed ${seed}`).toContain(steps.safety);
  if ('onlyIf' in steps && rules.length === 0) return;
  if ('rule' in steps && tookEffect) expect(rules, `seed ${seed}`).toContain(steps.rule);
  else expect({ seed, rules }).toEqual({ seed, rules: [] });
}

const expected = RAFT_MUTANTS.filter(({ kill }) => kill.notYet === undefined);
const excused = RAFT_MUTANTS.filter(({ kill }) => kill.notYet !== undefined);

describe('known bugs of Raft in the simulator', () => {
  itNoticesEach(
    '$name is noticed by the $kill.noticedBy, and by step conformance in every run in which it took effect',
    'raft',
    expected,
    {
      leastSeeds: 3,
      expectOf(mutant, records) {
        for (const record of records) {
          expect(record.narrative).toContainEqual(
            expect.stringMatching(/^The known bug (took effect [\d,]+ times?|never took effect)/),
          );
          expectSteps(mutant, record);
        }
        expect(Math.max(...records.map(effectsOf))).toBeGreaterThan(0);
      },
    },
  );

  it.each(excused.filter(({ name }) => name !== SNAPSHOT_LOOP))(
    '$name violates no step in runs in which it has no effect',
    async (mutant) => {
      expectSteps(mutant, await runLightly('raft', mutant));
    },
  );

  it('only the listed ones are not noticed under random faults, and their entries give the reason', () => {
    expect(excused.map(({ name }) => name)).toEqual(EXCUSED);
    for (const { kill } of excused) expect(kill.notYet).toMatch(/\w+ \w+ \w+/);
  });
});

describe('a replaced node whose snapshot takes longer than the leader needs for its next one', () => {
  const mutant = RAFT_MUTANTS.find(({ name }) => name === SNAPSHOT_LOOP) as RaftMutant;

  it('comes back', async () => {
    expect((await runHint(catalogue, 'raft', mutant, 1, 'correct')).verdict).toBe('valid');
  });

  it('does not come back if the leader drops the entries that follow the snapshot', async () => {
    const record = await runHint(catalogue, 'raft', mutant, 1);
    expect(record.checks.map(({ reason }) => reason)).toContain('node-not-back');
    expectSteps(mutant, record);
  });
});

describe('the reference Raft under the same faults', () => {
  it.for(oneForEachHint(RAFT_MUTANTS).slice(0, sized(1, undefined)))('is valid where $name is not', async (mutant) => {
    const record = await runLightly('raft', mutant, 'correct');
    expect({ seed: 1, violated: violated(record), error: record.error, effects: record.counts.bugEffects }).toEqual({
      seed: 1,
      violated: [],
      error: undefined,
      effects: undefined,
    });
  });
});
