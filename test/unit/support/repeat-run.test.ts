import { expect, it, onTestFinished, vi } from 'vitest';
import type { DoubtReason } from '../../../src/core/contracts/checker.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { repeatIfUnlucky, searchFor } from '../../support/repeat-run.js';

type Outcome = DoubtReason | 'valid' | 'invalid';

/** How many runs `repeat` performs if the first runs have these outcomes, and all later ones are valid. */
async function runsOf(repeat: typeof repeatIfUnlucky, backend: string, outcomes: readonly Outcome[]): Promise<number> {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const last = await repeat(async (seed) => {
    const outcome = outcomes[seed - 1] ?? 'valid';
    const check =
      outcome === 'valid' || outcome === 'invalid' ? { verdict: outcome } : { verdict: 'unknown', reason: outcome };
    return {
      verdict: check.verdict,
      checks: [check],
      narrative: [],
      options: { backend, seed },
    } as unknown as RunRecord;
  });
  expect(warn).toHaveBeenCalledTimes(last.options.seed - 1);
  return last.options.seed;
}

it.each<[string, Outcome[], number]>([
  ['docker', ['thin-evidence', 'probe-failed'], 3],
  ['docker', Array(9).fill('thin-evidence'), 4],
  ['docker', ['node-not-back'], 1],
  ['docker', ['undecided'], 1],
  ['docker', ['harness'], 1],
  ['docker', ['invalid'], 1],
  ['sim', ['probe-failed'], 1],
])('a test repeats a run only if a campaign would: in %s, %j takes %i', async (backend, outcomes, runs) => {
  expect(await runsOf(repeatIfUnlucky, backend, outcomes)).toBe(runs);
});

it.each<[Outcome[], number]>([
  [['valid', 'thin-evidence', 'invalid'], 3],
  [['valid', 'node-not-back', 'invalid'], 2],
])('a search for a violation passes over no unknown verdict that may be a bug: %j takes %i', async (outcomes, runs) => {
  expect(await runsOf((run) => searchFor(({ verdict }) => verdict === 'invalid', run), 'docker', outcomes)).toBe(runs);
});
