import { describe, expect, it } from 'vitest';
import {
  isTooRare,
  measureNewBuild,
  measureOldBuild,
  type TryPlayer,
} from '../../../../src/campaign/changed/builds.js';
import { measureFailureRate, type TryResult } from '../../../../src/campaign/changed/measure.js';
import { measuredRateOf } from '../../../../src/campaign/changed/measurement.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';

const RUN = runOptions({ system: 'raft', nodes: 3, nemeses: [], seed: 100 });
const SURE = { failed: 3, reached: 3, diverted: 0 };

function build(outcomeOf: (kind: TryResult['kind'], number: number) => TryResult['outcome']): TryPlayer {
  return { width: 1, mostTries: 200, from: 1, play: async (_, id) => ({ outcome: outcomeOf(id.kind, id.number) }) };
}

describe('a measurement', () => {
  it('begins with the run itself, tells the tries that follow, and ends with the group that fails', async () => {
    const asked: number[][] = [];
    const measured = await measureFailureRate(RUN, {
      mostTries: 9,
      width: 2,
      ahead: 1,
      async play({ seed }, upcoming) {
        asked.push([seed, ...upcoming.map((each) => each.seed)]);
        return { outcome: seed === 102 ? 'failed' : seed === 100 ? 'missed' : 'passed' };
      },
    });
    expect(asked.join(' ')).toBe('100,102 101,102 102,104 103,104');
    expect(measured).toMatchObject({ tries: 4, reached: 3, failed: 1, conclusion: 'occurs' });
  });

  it('ends undecided at a try that was not made', async () => {
    const play = async ({ seed }: typeof RUN) => (seed < 103 ? ({ outcome: 'passed' } as const) : undefined);
    expect(await measureFailureRate(RUN, { mostTries: 50, before: SURE, play })).toMatchObject({
      tries: 3,
      conclusion: 'undecided',
    });
  });

  it('counts neither missed tries nor close ones towards a fix', () => {
    const tries = (each: TryResult) => Array<TryResult>(50).fill(each);
    expect(measuredRateOf(tries({ outcome: 'passed' }), SURE).conclusion).toBe('gone');
    expect(measuredRateOf(tries({ outcome: 'missed' }), SURE).conclusion).toBe('undecided');
    expect(measuredRateOf(tries({ outcome: 'passed', kind: 'close' }), SURE).conclusion).toBe('undecided');
  });
});

describe('a changed build', () => {
  it.each([0.3, 0.5])(
    'that fails as before, in %f of its tries, is taken for fixed once in a hundred',
    async (rate) => {
      const random = new Random(1);
      const same = build(() => (random.chance(rate) ? 'failed' : 'passed'));
      let gone = 0;
      for (let proofs = 0; proofs < 1000; proofs++) {
        const before = measuredRateOf(await measureOldBuild(RUN, { ...same, mostTries: 40 }));
        if (!isTooRare(before, 200) && (await measureNewBuild(RUN, same, before)).conclusion === 'gone') gone++;
      }
      expect(gone).toBeLessThanOrEqual(15);
    },
  );

  it('needs more clean tries the rarer the failure was', async () => {
    const clean = build(() => 'passed');
    expect(await measureNewBuild(RUN, clean, SURE)).toMatchObject({ tries: 8, conclusion: 'gone' });
    // C(20, 4) / C(60, 4) is just below 1 %.
    const rare = { failed: 4, reached: 20, diverted: 0 };
    expect((await measureNewBuild(RUN, clean, rare)).tries).toBe(40);
  });

  it('that has other events is fixed only if it does not fail at another pace either', async () => {
    const fixed = build(() => 'diverted');
    expect(await measureNewBuild(RUN, fixed, SURE)).toMatchObject({ diverted: 8, wide: 8, conclusion: 'gone' });
    const slower = build((kind, number) => (kind === 'wide' && number === 6 ? 'failed' : 'diverted'));
    expect((await measureNewBuild(RUN, slower, SURE)).conclusion).toBe('occurs');
  });

  it('in which the faults do not come is soon undecided', async () => {
    expect(
      await measureNewBuild(
        RUN,
        build(() => 'missed'),
        SURE,
      ),
    ).toMatchObject({ tries: 12, conclusion: 'undecided' });
  });
});
