import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import {
  type Exploration,
  type ExploreEnvironment,
  type ExploreOptions,
  explore,
} from '../../../../../src/campaign/strategies/exact/explore.js';
import { loadCatalogue } from '../../../../../src/catalogue/catalogue.js';
import { hash32 } from '../../../../../src/kernel/hash.js';

const catalogue = await loadCatalogue('.');

/** Threads whose runs end in any order. Each run breaks a rule named after it, so that the violations list the runs. */
function threads(size: number, gapUs = 1000) {
  const load = { now: 0, most: 0 };
  const pool: ExploreEnvironment['pool'] = {
    size,
    async explore(run) {
      const hash = hash32(JSON.stringify(run), 0);
      load.most = Math.max(load.most, ++load.now);
      for (let waits = hash % 7; waits >= 0; waits--) await setImmediate();
      load.now--;
      const atUs = (run.schedule.faults.at(-1)?.fromUs ?? 0) + gapUs;
      const moments = [{ atUs, node: 'n1', name: 'Step', isLeader: true }] as const;
      return { verdict: 'invalid', broken: [{ rule: String(hash), checker: 'any' }], moments };
    },
  };
  return { pool, load };
}

function explored(options: Partial<ExploreOptions>, environment: Partial<ExploreEnvironment>) {
  return explore(
    { system: 'raft', systemOptions: {}, seed: 1, ...options },
    { catalogue, signal: new AbortController().signal, onViolation() {}, ...environment },
  );
}

describe.each([{ faults: 2 }, {}])('an exploration with %o', (search) => {
  const options = { ...search, runs: 38 };

  it('makes the same runs on many threads as on one', async () => {
    const { pool, load } = threads(4);
    expect(await explored(options, { pool })).toEqual(await explored(options, threads(1)));
    expect(load.most).toBeGreaterThanOrEqual(4);
  });

  it('makes the same runs if it is resumed after each', async () => {
    let earlier: Exploration | undefined;
    for (let runs = 0; runs < options.runs; runs++) {
      earlier = await explored({ ...search, runs: 1 }, { ...threads(2), earlier });
    }
    expect(earlier).toEqual(await explored(options, threads(1)));
  });

  it('skips none of the runs that were under way when it was stopped', async () => {
    const stop = new AbortController();
    const onProgress = ({ runs }: Exploration) => runs.invalid === 11 && stop.abort();
    const stopped = await explored(options, { ...threads(4), signal: stop.signal, onProgress });
    const earlier = await explored({ ...search, budgetMs: 0 }, { ...threads(4), earlier: stopped });
    expect(await explored({ ...search, runs: 27 }, { ...threads(4), earlier })).toEqual(
      await explored(options, threads(1)),
    );
  });
});

it('an exploration of one fault can go on with two', async () => {
  const earlier = await explored({ faults: 1 }, threads(2));
  const { complete, violations } = await explored({ faults: 2 }, { ...threads(2), earlier });
  // Four moves fit a step. Three of them stay, so that the next one may heal them or not.
  expect(earlier.complete).toEqual({ faults: 1, schedules: 1 + 4 });
  expect(complete).toEqual({ faults: 2, schedules: 1 + 4 + (3 * 8 + 4) });
  expect(violations).toHaveLength(33);
});

it('an exploration of a system that has changed is not resumed', async () => {
  const earlier = await explored({ runs: 2 }, threads(1));
  await expect(explored({ runs: 2 }, { ...threads(1, 2000), earlier })).rejects.toThrow('has changed');
});
