import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { independentTimings } from '../../../src/campaign/changed/nearby.js';
import { playTry } from '../../../src/campaign/changed/one-try.js';
import { attemptToReproduce, type FailingRun } from '../../../src/campaign/shrink/attempt.js';
import { shrinkSchedule } from '../../../src/campaign/shrink/shrink-run.js';
import { countSteps } from '../../../src/campaign/shrink/stored-scripts.js';
import { raftSteps } from '../../../src/core/contracts/raft-steps.js';
import { type Steps, withNemesisOptions } from '../../../src/core/contracts/scenario-steps.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import type { ScheduledRun } from '../../../src/results/store/schedule-file.js';
import { type FailureId, firstFailureOf } from '../../../src/results/verdict/failure.js';
import { stepsByLot } from '../../../src/scenarios/conformance/index.js';
import { caseSteps, caseCatalogue as catalogue, playCase, playSteps, switchRaft } from '../../support/cases.js';
import { lacksSupervisor } from '../../support/native.js';
import { sized } from '../../support/nightly.js';
import { quickAssay } from '../../support/quick-assay.js';
import { lacksGo } from '../../support/requirements.js';

const MUTANT = 'elect-no-uptodate-check';
// Only the number of runs bounds a shrink, so that a busy machine gets as far as a quiet one.
const environment = { catalogue, budgetMs: 3_600_000, signal: new AbortController().signal, keptOptions: ['mutant'] };

/** The first run of these steps in which the mutant fails. */
async function failingRunOf(steps: Steps): Promise<FailingRun> {
  for (let seed = 1; seed <= 20; seed++) {
    const record = await playSteps({ system: 'raft', systemOptions: { mutant: MUTANT }, seed }, steps);
    const failure = firstFailureOf(record);
    if (failure) return (await attemptToReproduce(record.options, failure, environment)) as FailingRun;
  }
  throw new Error('the mutant has passed with every seed');
}

async function shrunk(found: FailingRun): Promise<ScheduledRun> {
  return (await shrinkSchedule(found, environment))?.options as ScheduledRun;
}

/** The share of other timings that have the outcome. */
async function timingsWith(outcome: string, run: RunOptions, failure: FailureId, tries = 10): Promise<number> {
  let times = 0;
  for (let number = 101; number <= 100 + tries; number++)
    times += Number((await playTry(independentTimings(run, number), failure, environment)).outcome === outcome);
  return times / tries;
}

describe('a failure by lot', () => {
  let found: FailingRun;
  beforeAll(async () => {
    found = await failingRunOf(stepsByLot(3, ['kill', 'pause']));
  });

  it('is stored as the steps that were played, which repeat it at the same time', async () => {
    expect(found.scheduled.schedule).toMatchObject({
      faults: [],
      scripts: [{ script: expect.stringMatching(/asks S\d.* for a vote.*; then/) }],
    });
    expect((await attemptToReproduce(found.scheduled, found.failure, environment))?.atUs).toBe(found.atUs);
  });

  it('is shrunk to a few steps that fail in nine of ten timings, and pass without the mistake', async () => {
    const run = await shrunk(found);
    expect(countSteps(run.schedule)).toBeLessThan(Math.min(15, countSteps(found.scheduled.schedule)));
    expect(await timingsWith('failed', run, found.failure)).toBeGreaterThanOrEqual(0.9);
    expect(await timingsWith('passed', { ...run, systemOptions: {} }, found.failure)).toBeGreaterThanOrEqual(0.9);
  });
});

it('a failed case loses the scripts before it, and keeps its own steps and options', async () => {
  const own = caseSteps('shorter-log').map((step) => withNemesisOptions(step, { without: 'recent-names' }));
  const found = await failingRunOf([...raftSteps('S1 commits 1 with S2'), ...own]);
  const { script, ...options } = own[0]?.options ?? {};
  const { scripts = [] } = (await shrunk(found)).schedule;
  expect(found.scheduled.schedule.scripts).toHaveLength(2);
  expect(scripts[0]).toMatchObject(options);
  expect(String(script).split('; or; ')).toContain(scripts[0]?.script);
});

it("a user's script loses its spare steps, but not its decisive step, its witness or its `then`", async () => {
  const script =
    'read at S1; S1 commits 1 with S2; S1 sends a heartbeat; S3 asks S2 for a vote; S2 has refused S3; then; read at S3 with S2';
  const [stored] = (await shrunk(await failingRunOf(raftSteps(script)))).schedule.scripts ?? [];
  expect(stored?.script).toMatch(/^S1 commits 1 with S2; .*S3 asks S2 for a vote; S2 has refused S3; then/);
});

it.skipIf((await lacksGo()) || (await lacksSupervisor()))(
  'the stored case of a server fails in nine of ten timings, and reaches its situation without the mistake',
  async () => {
    const record = await playCase(await switchRaft({ mistake: 'forgets-vote' }), 'vote-after-crash');
    const failure = firstFailureOf(record) as FailureId;
    const { scheduled } = (await attemptToReproduce(record.options, failure, environment)) as FailingRun;
    const run = { ...scheduled, rate: 10 };
    expect(await timingsWith('failed', run, failure, sized(3, 10))).toBeGreaterThanOrEqual(0.9);
    const { outcome } = await playTry({ ...run, ...(await switchRaft()) }, failure, environment);
    expect(outcome).toBe('passed');
  },
);

describe('the commands', () => {
  const folder = mkdtempSync(join(tmpdir(), 'assay-test-'));
  const assay = async (text: string) => {
    const { stdout, stderr, exitCode } = await quickAssay(folder, text.split(' '));
    return { text: (stdout + stderr).replace(/\s+/g, ' '), exitCode };
  };
  let id: string;
  let stored: ScheduledRun;
  beforeAll(async () => {
    mkdirSync(join(folder, 'kept'));
    const failing = 'run raft --scenario read-at-new-leader --mutant read-index-before-term-commit';
    for (let seed = 1; seed <= 20; seed++) if ((await assay(`${failing} --seed ${seed}`)).exitCode === 1) break;
    id = JSON.parse(readFileSync(join(folder, 'results/latest/run.json'), 'utf8')).id;
    await assay('shrink latest --budget 1h');
    stored = JSON.parse(readFileSync(join(folder, 'results/latest/schedule.json'), 'utf8'));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const fileWith = (name: string, schedule: object): string => {
    writeFileSync(
      join(folder, 'kept', name),
      JSON.stringify({ ...stored, schedule: { ...stored.schedule, ...schedule } }),
    );
    return `kept/${name}`;
  };

  it('prove the fix of a stored case with the fewest attempts that a proof can have', async () => {
    const { text, exitCode } = await assay(`prove-fix ${fileWith('case.json', {})} --reads log --jobs 1`);
    expect([text, exitCode]).toEqual([expect.stringContaining('is gone. 44 attempts'), 0]);
  });

  it('play the steps of an unshrunk run whose seed no longer fails', async () => {
    const { text, exitCode } = await assay(`replay ${id} --reads log --times 1`);
    expect([text, exitCode]).toEqual([expect.stringContaining('the steps that lead to it reached their goals'), 0]);
  });

  it.each([
    ['stall', { script: 'S2 resumes; S2 times out' }, 'the steps stalled at "S2 resumes"'],
    ['are allowed to stall', { script: 'S2 resumes', unreached: 'allowed' }, 'the steps stalled at "S2 resumes"'],
    ['need reach no goal', { script: 'try; S2 resumes; S2 times out' }, 'names no step that must reach its goal'],
  ])('take no steps that %s for a pass or a fix', async (_, script, why) => {
    const file = fileWith('stalls.json', { scripts: [script] });
    expect(await assay(`replay ${file} --reads log --times 2`)).toEqual({
      text: expect.stringContaining(why),
      exitCode: 2,
    });
    const proof = await assay(`prove-fix ${file} --reads log --failure-rate 50% --jobs 1`);
    expect(proof).toEqual({ text: expect.stringContaining(why), exitCode: 2 });
  });

  it('refuse a schedule with both scripts and timed operations', async () => {
    const file = fileWith('both.json', { operations: [{ atUs: 0, number: 0 }] });
    expect(await assay(`replay ${file}`)).toEqual({
      text: expect.stringContaining('cannot have faults or operations'),
      exitCode: 254,
    });
  });
});
