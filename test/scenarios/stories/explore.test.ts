import { describe, expect, it } from 'vitest';
import { type ExploreOptions, explore } from '../../../src/runner/explore/explore.js';
import { loadCatalogue } from '../../../src/runner/plugins/catalogue.js';
import type { ScheduledRun } from '../../../src/store/schedule-file.js';

const catalogue = await loadCatalogue('.');

/** Explores until the rule breaks. */
async function explored(options: Partial<ExploreOptions>, rule?: string) {
  const stop = new AbortController();
  let found: ScheduledRun | undefined;
  const result = await explore(
    { system: 'raft', systemOptions: {}, seed: 1, ...options },
    {
      catalogue,
      signal: stop.signal,
      onViolation(broken, run) {
        if (broken.rule !== rule) return;
        found = run;
        stop.abort();
      },
    },
  );
  return { ...result, moves: found?.schedule.faults.map(({ nemesis }) => nemesis) };
}

describe('an exploration', () => {
  it('finds nothing in the correct Raft with any one fault', async () => {
    const { verdict, complete, runs } = await explored({ faults: 1 });
    expect({ verdict, complete }).toEqual({ verdict: 'valid', complete: { faults: 1, schedules: runs.valid } });
    expect(runs.valid).toBeGreaterThan(100);
  });

  it('is unknown if it ends before it has tried them all', async () => {
    expect(await explored({ faults: 1, runs: 5 })).toMatchObject({ verdict: 'unknown', runs: { valid: 5 } });
  });

  it('finds figure 8 of the Raft paper: three leaders in a row fail at exact steps', async () => {
    const systemOptions = { mutant: 'commit-old-term-by-counting', maxEntriesPerMessage: '1' };
    const { verdict, moves } = await explored({ systemOptions, runs: 5000 }, 'StateMachineSafety');
    expect(verdict).toBe('invalid');
    expect(moves?.length).toBeGreaterThanOrEqual(3);
  }, 300_000);

  it('makes its runs long enough for slow elections', async () => {
    const systemOptions = { electionTimeoutMs: '3s', checkQuorum: 'false' };
    expect((await explored({ systemOptions, faults: 1, runs: 2 })).runs.valid).toBe(2);
  });

  it('refuses a server that runs only in containers', async () => {
    await expect(explored({ system: 'etcd' })).rejects.toThrow('etcd does not run in the simulator');
  });
});
