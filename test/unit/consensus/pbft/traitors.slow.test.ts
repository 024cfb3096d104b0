import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/core/kernel/random.js';
import { BEHAVIOURS } from '../../../../src/core/ports/traitors.js';
import { sized } from '../../../support/nightly.js';
import { runWithTraitors } from './traitor-run.js';

const SEEDS = Array.from({ length: sized(6, 50) }, (_, index) => index + 1);

describe('a cluster with f traitors under kills, partitions and loss', () => {
  it.each(BEHAVIOURS)(
    'agrees, executes each request once, gives clients correct results and recovers: %s',
    (behaviour) => {
      let misdeeds = 0;
      let views = 0;
      let answered = 0;
      for (const seed of SEEDS) {
        const result = runWithTraitors({ seed, behaviours: [behaviour] });
        expect({ seed, violations: result.violations }).toEqual({ seed, violations: [] });
        misdeeds += result.misdeeds;
        views += result.highestView;
        answered += result.answered;
      }
      // The traitors must have done something, or the test proves nothing.
      expect(misdeeds).toBeGreaterThan(SEEDS.length);
      expect(views).toBeGreaterThan(sized(SEEDS.length / 2, SEEDS.length));
      expect(answered).toBeGreaterThan(10 * SEEDS.length);
    },
  );

  it('bears a traitor that misquotes a VIEW-CHANGE for view 0', () => {
    expect(runWithTraitors({ seed: 35, behaviours: ['misquote'] }).violations).toEqual([]);
  });

  it('tolerates traitors with different behaviours at the same time', () => {
    for (const seed of SEEDS) {
      const behaviours = new Random(seed).fork('behaviours').shuffle(BEHAVIOURS);
      const { violations } = runWithTraitors({ seed, behaviours, size: 7 });
      expect({ seed, behaviours: behaviours.slice(0, 2), violations }).toMatchObject({ violations: [] });
    }
  });
});

describe('a cluster with f+1 traitors', () => {
  const CALM = { faults: { loss: 0, kills: false, partitions: false }, faultsMs: 400, recoveryMs: 400 };

  /** The properties that ten runs violate. It stops as soon as it has seen both that the tests look for. */
  function violationsOf(size: number): Set<string> {
    const found = new Set<string>();
    for (let seed = 1; seed <= 10 && !(found.has('Agreement') && found.has('ClientFooled')); seed++) {
      const { violations } = runWithTraitors({ ...CALM, seed, size, behaviours: ['collude'], excess: 1 });
      for (const violation of violations) found.add(violation.slice(0, violation.search(/[: ]/)));
    }
    return found;
  }

  it.each([4, 6, 7])(
    'violates agreement and gives a client a wrong result within ten runs, with %d replicas',
    (size) => {
      const found = violationsOf(size);
      expect(found).toContain('Agreement');
      expect(found).toContain('ClientFooled');
    },
  );

  it('gives a client a wrong result with 5 replicas, but keeps agreement, because two quorums of 4 share 3', () => {
    const found = violationsOf(5);
    expect(found).toContain('ClientFooled');
    expect(found).not.toContain('Agreement');
  });

  it.each(['equivocate', 'wrong-digest', 'tamper-request'] as const)(
    'also violates a property if the traitors do not collude: %s',
    (behaviour) => {
      const violates = (seed: number) =>
        runWithTraitors({ ...CALM, seed, behaviours: [behaviour], excess: 1 }).violations.some(
          (each) => !each.startsWith('NotRecovered'),
        );
      expect(Array.from({ length: 12 }, (_, index) => index + 1).some(violates)).toBe(true);
    },
  );
});
