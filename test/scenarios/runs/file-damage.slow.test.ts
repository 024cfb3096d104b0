import { loadCatalogue, runOptions } from 'assay';
import { expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { simBackend } from '../../../src/guests/sim-backend.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { planRun } from '../../../src/run/plan/plan-run.js';

const catalogue = await loadCatalogue('.');

/**
 * Runs Raft under power failures with this kind of damage. The disk is slow, so that several writes are unsynced when
 * the power fails.
 */
async function runWith(damage: string) {
  const nemeses = parsePluginSpecs(
    'nemesis',
    `power:damage=${damage},target=minority,duration=10ms,interval=200ms,disk:kind=slow,target=all,interval=10ms,delay=20ms`,
  );
  const options = runOptions({ system: 'raft', nodes: 3, timeLimitMs: 3000, rate: 500, seed: 1, nemeses });
  const events: string[] = [];
  const { checks } = await performTrial(options, {
    catalogue,
    signal: new AbortController().signal,
    onEvent: (event) => events.push(JSON.stringify(event)),
  });
  return { checks, events, losses: events.join().match(/[1-9]\d* unsynced bytes lost/g) ?? [] };
}

it('the reference Raft recovers from reordered writes and torn sectors', async () => {
  const [plain, damaged] = [await runWith('none'), await runWith('all')];
  expect(damaged.losses.length).toBeGreaterThan(0);
  expect(damaged.losses).not.toEqual(plain.losses);
  expect(damaged.checks.filter(({ verdict }) => verdict === 'invalid')).toEqual([]);
});

it('the usual damage has nothing that only POSIX allows, and nothing that is left out', async () => {
  const { events } = await runWith('all-usual,without=sectors+backlog');
  expect([...new Set(events.join().match(/"damage":\[[^\]]*\]/g))]).toEqual(['"damage":["reorder","recent-names"]']);
});

it.each<[Partial<RunOptions>, string]>([
  [{ nemeses: [{ name: 'power', options: { damage: 'names' } }] }, 'nemesis power asks for `damage`'],
  [
    {
      schedule: {
        faults: [{ fromUs: 0, untilUs: 1, nemesis: '', fault: { kind: 'power', nodes: ['n1'], damage: ['names'] } }],
      },
    },
    'fault 1 of the schedule (power) asks for `damage`',
  ],
])('a backend without the simulated file system refuses %j', async (given, message) => {
  const backend = { ...simBackend, name: 'other' };
  const other = { ...catalogue, backends: new Map([['other', backend]]) };
  await expect(planRun(runOptions({ system: 'raft', backend: 'other', ...given }), other)).rejects.toThrow(message);
});
