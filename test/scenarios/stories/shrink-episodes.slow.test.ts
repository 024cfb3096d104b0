import { expect, it } from 'vitest';
import { attemptToReproduce } from '../../../src/campaign/shrink/attempt.js';
import { withLeadersAtFaults } from '../../../src/campaign/shrink/involved.js';
import { shrinkGuests } from '../../../src/campaign/shrink/shrink-guests.js';
import { whyGivenUp } from '../../../src/campaign/shrink/shrink-run.js';
import { CandidateRunner } from '../../../src/campaign/shrink/tries.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import type { FailureId } from '../../../src/results/verdict/failure.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';

// The reference stands in for a server here, because it plays the same episodes at a small part of the cost.

const environment = {
  catalogue: await loadCatalogue('.'),
  signal: new AbortController().signal,
  keptOptions: ['mutant'],
};
const UNLIMITED = { budgetMs: Number.POSITIVE_INFINITY };

const CUT = { name: 'partition', options: { shape: 'isolate-leader', duration: '1s' } };
const KILL = { name: 'kill', options: { target: 'all', duration: '100ms' } };
const FULL = { name: 'disk', options: { kind: 'full', target: 'leader', duration: '500ms' } };

async function shrunk(
  mutant: string,
  failure: FailureId,
  faults: RunOptions['nemeses'],
  more: Partial<RunOptions> = {},
) {
  const nemeses = faults.map(({ name, options }, index) => ({
    name,
    options: { ...options, rounds: '1', interval: '200ms', episode: String(index + 1) },
  }));
  const options = runOptions({
    system: 'raft',
    systemOptions: { mutant, preVote: false },
    nodes: 3,
    rate: 10,
    timeLimitMs: 3000,
    seed: 1,
    nemeses,
    ...more,
  });
  const found =
    (await attemptToReproduce(options, failure, environment)) ?? expect.unreachable('the run does not fail');
  const steps: [name: string, runs: number, recoveryMs: number][] = [];
  const best = await shrinkGuests(found, UNLIMITED, {
    ...environment,
    mostRuns: 4,
    onStep: ({ name, runs, options: { recoveryMs } }) => steps.push([name, runs, recoveryMs]),
  });
  return { steps, best: best ?? expect.unreachable('no schedule fails') };
}

it('a run of episodes shrinks to its failing one in the first try, and that fails with other timeouts too', async () => {
  const failure = { rule: 'LogSurvivesRestart', checker: 'raft-safety' };
  const { steps, best } = await shrunk('persist-ignores-failed-write', failure, [CUT, CUT, FULL, CUT]);
  expect(steps[0]?.slice(0, 2)).toEqual(['the failing episode alone', 1]);
  expect(best.options.schedule.faults).toMatchObject([{ fault: { kind: 'disk-full' } }]);
  const isRobust = (run: RunOptions) => new CandidateRunner('sim', failure, UNLIMITED, environment).isRobust(run);
  expect(await isRobust(withLeadersAtFaults(best))).toBe(true);
  expect(await isRobust({ ...withLeadersAtFaults(best), systemOptions: {} })).toBe(false);
});

it('the tries of a stuck cluster wait only briefly for it, and the last one as long as the run did', async () => {
  const failure = { rule: 'not-recovered', checker: 'availability' };
  const waits = { recoveryMs: 33_000, operationTimeoutMs: 1000, rate: 2 };
  const { steps, best } = await shrunk('elect-identical-timeouts', failure, [KILL], waits);
  expect(steps[0]?.[2]).toBe(2000);
  expect(steps.at(-1)).toEqual(['the full recovery time', 1, 33_000]);
  expect(best.record.story?.at(-1)).toContain('within 33.00 s');
  const unconfirmed = { ...best, record: { ...best.record, options: { ...best.options, recoveryMs: 2000 } } };
  expect(whyGivenUp(failure, best, undefined)).toBeUndefined();
  expect(whyGivenUp(failure, unconfirmed, undefined)).toContain('the cluster got only 2.00 s to recover');
});

it('a try gives its run for another failure only if that is asked for', async () => {
  const [lost, stale] = ['lost-write', 'stale-read'].map((rule) => ({ rule, checker: 'linearizability' })) as [
    FailureId,
    FailureId,
  ];
  const options = runOptions({
    system: 'raft',
    systemOptions: { reads: 'follower' },
    nodes: 3,
    timeLimitMs: 1500,
    seed: 1,
    nemeses: [],
  });
  const tries = new CandidateRunner('sim', lost, UNLIMITED, environment);
  expect(await tries.firstFailing([options], { each: 1 })).toBeUndefined();
  const found = await tries.firstFailing([options], { each: 1, orElse: stale });
  expect((await tries.firstFailing([found?.scheduled ?? options], { each: 1 }))?.failure).toMatchObject(stale);
});
