import { describe, expect, it } from 'vitest';
import type { WatchedTry } from '../../../../../src/campaign/changed/one-try.js';
import type { CampaignEnvironment, StoredCampaign } from '../../../../../src/campaign/runs/environment.js';
import type { RunRequest } from '../../../../../src/campaign/runs/run-request.js';
import { mergeShards } from '../../../../../src/campaign/strategies/merge-shards.js';
import { planProof, proveFix, resumeProof } from '../../../../../src/campaign/strategies/prove-fix/prove-fix.js';
import { findFailure, seenFailureOf } from '../../../../../src/campaign/strategies/prove-fix/seen-failure.js';
import { openCampaign } from '../../../../../src/results/store/open-campaign.js';
import type { TryResult } from '../../../../../src/results/store/strategy-states.js';
import { runOptions } from '../../../../../src/run/plan/defaults.js';
import { imaginaryPool } from '../../../../support/campaign-runs.js';
import { smallEnvironment } from '../../../../support/small-campaign.js';

const failure = (rule: string) => ({ rule, checker: 'any' });
const OLD = runOptions({ system: 'raft', systemOptions: { reads: 'follower' }, nodes: 3, nemeses: [], seed: 1 });
const FIX = { heartbeatMs: '40' };

const seen = (...rules: string[]) =>
  seenFailureOf(
    'hunt',
    rules.map((rule) => ({
      failure: failure(rule),
      options: { ...OLD, schedule: { shows: failure(rule), faults: [] } },
    })),
  );
const planOf = (...rules: string[]) => ({ ...planProof(seen(...rules), { seed: 1 }), systemOptions: FIX });

type Behaviour = (request: RunRequest) => WatchedTry;
const always = (outcome: TryResult['outcome']) => (): TryResult => ({ outcome });
const everyOther: Behaviour = ({ options }) => ({ outcome: (options.schedule?.timing ?? 0) % 2 ? 'passed' : 'failed' });

function environmentOf(changed: Behaviour, old: Behaviour = everyOther, more: Partial<CampaignEnvironment> = {}) {
  const tried = (request: RunRequest) => (request.options.systemOptions.heartbeatMs ? changed : old)(request);
  const pool = imaginaryPool(
    1,
    (_, request) => (tried(request).outcome === 'failed' ? request.tries : tried(request).other) ?? 'valid',
    (_, request) => ({ tried: tried(request) }),
  );
  return smallEnvironment({ pool, ...more });
}

const resultOf = ({ record }: StoredCampaign) =>
  `${record.verdict}: ${record.evidence?.summary} ${record.evidence?.wayOut}`;

describe('a proof by other timings', () => {
  it('gives each failure its own result, and counts no try of the old build as a violation', async () => {
    const fixesA: Behaviour = ({ tries }) => ({ outcome: tries?.rule === 'A' ? 'passed' : 'failed' });
    const both = await proveFix(planOf('B', 'A'), await environmentOf(fixesA));
    expect(resultOf(both)).toMatch(
      /^invalid: B is still there.*\nA is gone\. 90 attempts .* less than 5 % .* the failure occurred in 4 of 8 attempts/,
    );
    expect(resultOf(await proveFix(planOf('A'), await environmentOf(fixesA)))).toMatch(/^valid: A is gone/);
  });

  it('is not fooled by a change that only misses the timing of the failed run', async () => {
    const shifted: Behaviour = (request) =>
      request.options.schedule?.timing ? everyOther(request) : { outcome: 'passed' };
    expect(resultOf(await proveFix(planOf('A'), await environmentOf(shifted)))).toMatch(/^invalid: A is still there/);
  });

  it('finds a failure that has only become rarer', async () => {
    const rarer: Behaviour = ({ options }) => ({
      outcome: (options.schedule?.timing ?? 0) % 20 === 19 ? 'failed' : 'passed',
    });
    const proof = await proveFix(planOf('A'), await environmentOf(rarer, always('failed')));
    expect(resultOf(proof)).toMatch(/^invalid: A is still there: it occurred in 1 of 22 attempts/);
  });

  it('says how far its budget got, and goes on from there with the same build only', async () => {
    const timings = new Set<string>();
    const ofBuild =
      (programHash: string): Behaviour =>
      ({ title }) => {
        timings.add(title);
        return { outcome: 'passed', setup: { programHash, options: {} } };
      };
    const short = await environmentOf(ofBuild('code:a'), always('failed'), {
      budgetMs: 60_000,
      nowMs: () => (timings.size < 3 + 8 ? 0 : 60_000),
    });
    const stopped = await proveFix(planOf('A'), short);
    expect(resultOf(stopped)).toMatch(
      /^valid: A no longer occurs at its old rate\. 8 attempts .* less than 44 % .* takes 36 more\. To make them, continue with --resume/,
    );
    const resumed = async (programHash: string) =>
      resumeProof(
        await openCampaign(short.store, stopped.folder),
        planOf('A'),
        await environmentOf(ofBuild(programHash)),
      );
    await expect(resumed('code:b')).rejects.toThrow('different builds');
    expect(resultOf(await resumed('code:a'))).toMatch(/^valid: A is gone\. 44 attempts/);
  });

  it('is unknown if the old build fails only at its own timing', async () => {
    const onlyOwn: Behaviour = ({ options }) => ({ outcome: options.schedule?.timing ? 'passed' : 'failed' });
    const proof = await proveFix(planOf('A'), await environmentOf(always('passed'), onlyOwn));
    expect(resultOf(proof)).toMatch(/^unknown: A is undecided.* occurred in 0 of .* search the new build/);
  });

  it('is unknown, with the cause, if the tries miss the moment', async () => {
    const proof = await proveFix(
      planOf('A'),
      await environmentOf(() => ({ outcome: 'missed', why: 'n1 did not enter' })),
    );
    expect(resultOf(proof)).toMatch(/^unknown: .*only 0 .*n1 did not enter.*does not fit the new build/);
  });

  it('tells another violation apart from the failure', async () => {
    const crashesOnce: Behaviour = ({ title }) => ({
      outcome: 'passed',
      ...(title.includes('with timing 2 ') && { other: failure('crash') }),
    });
    const proof = await proveFix(planOf('A'), await environmentOf(crashesOnce));
    expect(resultOf(proof)).toMatch(
      /^invalid: A no longer occurs at its old rate.* There is another violation: crash in 1 attempt/,
    );
  });

  it('counts the related failure as the failure, on both builds', async () => {
    const related: Behaviour = () => ({
      outcome: 'missed',
      why: 'the run had B',
      other: failure('B'),
      showsRelated: true,
    });
    const fixed = await proveFix(planOf('A'), await environmentOf(always('passed'), related));
    expect(resultOf(fixed)).toMatch(/^valid: A is gone.* Before the change, the failure occurred in (\d+) of \1 /);
    const unfixed = await proveFix(planOf('A'), await environmentOf(related, related));
    expect(resultOf(unfixed)).toMatch(/^invalid: A is still there: it occurred in 1 of 1 attempt\. undefined$/);
  });

  it('assumes no rate if the old build has another violation in place of the failure', async () => {
    const crashes: Behaviour = () => ({ outcome: 'missed', why: 'the run ended at crash', other: failure('crash') });
    const proof = await proveFix(planOf('A'), await environmentOf(always('passed'), crashes));
    expect(resultOf(proof)).toMatch(/^unknown: A is undecided.* occurred in 0 of /);
  });

  it('assumes a rate for a schedule that passes on the old build only if that build has no hash', async () => {
    const proved = async (programHash: string | undefined) => {
      const options = { ...OLD, schedule: { shows: failure('A'), faults: [] } };
      const found = seenFailureOf('hunt', [{ failure: failure('A'), options, failedOn: { programHash, options: {} } }]);
      const plan = { ...planProof(found, { seed: 1 }), systemOptions: FIX };
      return resultOf(await proveFix(plan, await environmentOf(always('passed'), always('passed'))));
    };
    expect(await proved('code:a')).toMatch(/^unknown: A is undecided.* occurred in 0 of /);
    expect(await proved(undefined)).toContain('the failed run no longer fails');
  });

  it('says what it assumes without the old build, or takes the rate from a proof that measured it', async () => {
    const rebuilt = await environmentOf(always('failed'), always('passed'));
    const assumed = await proveFix(planProof(seen('A'), { seed: 1, rate: 0.5 }), rebuilt);
    expect(resultOf(assumed)).toMatch(/^valid: .* 90 attempts .* assumes that the failure used to occur in 50 %/);

    const unfixed = await environmentOf(always('failed'));
    const measured = await proveFix(planProof(seen('A'), { seed: 1, runs: 10 }), unfixed);
    expect(resultOf(measured)).toContain('it occurred in 5 of 10 attempts');
    const known = await findFailure(unfixed.store, measured.folder);
    expect(resultOf(await proveFix(planProof(known, { seed: 2 }), rebuilt))).toMatch(/^valid: .*occurred in 5 of 10/);
  });

  it('with --runs, finds a failure that needs its own timing, and then assumes no rate for it', async () => {
    const onlyOwn: Behaviour = ({ options: { schedule } }) => ({
      outcome: schedule?.timing || schedule?.delayUs ? 'passed' : 'failed',
    });
    const unfixed = await environmentOf(onlyOwn, onlyOwn);
    const measured = await proveFix(planProof(seen('A'), { seed: 1, runs: 30, rate: 0.5 }), unfixed);
    expect(resultOf(measured)).toMatch(/^invalid: A is still there: it occurred in 1 of 31 attempts/);
    const known = await findFailure(unfixed.store, measured.folder);
    const shifted = await environmentOf(always('passed'), always('passed'));
    expect(resultOf(await proveFix(planProof(known, { seed: 2 }), shifted))).toMatch(/^unknown: .*in 0 of 30 attempts/);
  });

  it('comes to the same result if its budget runs out and it is resumed, or if it is made in shards', async () => {
    const whole = await proveFix(planOf('A'), await environmentOf(always('passed')));
    let nowMs = 0;
    const slow: Behaviour = () => {
      nowMs += 100;
      return { outcome: 'passed' };
    };
    const short = await environmentOf(slow, everyOther, { budgetMs: 3000, nowMs: () => nowMs });
    const stopped = await proveFix(planOf('A'), short);
    expect(resultOf(stopped)).toMatch(/^unknown: .*continue it with --resume\.$/);
    const stored = await openCampaign(short.store, stopped.folder);
    const resumed = await resumeProof(stored, planOf('A'), await environmentOf(always('passed')));
    expect(resumed.record.proof).toEqual(whole.record.proof);

    const folders: string[] = [];
    for (const index of [1, 2]) {
      const environment = await environmentOf(always('passed'), everyOther, { shard: { index, of: 2 } });
      folders.push((await proveFix(planOf('A'), environment)).folder);
    }
    const merged = await mergeShards(folders, short.store);
    expect(resultOf(merged)).toMatch(/^valid: A is gone.* occurred in 4 of 8/);
    expect(merged.record.varied?.length).toBeLessThanOrEqual((whole.record.varied?.length ?? 0) + 1);
  });
});

it('a proof by seeds whose budget has run out advises --resume, and not more runs', async () => {
  let nowMs = 0;
  const pool = imaginaryPool(1, () => {
    nowMs += 1000;
    return 'valid';
  });
  const plan = planProof({ id: 'seen', causes: ['A'], seen: undefined, failed: [OLD], population: [OLD] }, { seed: 1 });
  const { record } = await proveFix(plan, await smallEnvironment({ pool, budgetMs: 3000, nowMs: () => nowMs }));
  expect(record.evidence?.wayOut).toMatch(
    /44 clean runs are needed. The proof is not finished: continue it with --resume/,
  );
});
