import { describe, expect, it } from 'vitest';
import { BugReplayer } from '../../../../src/campaign/bugs/bug-replayer.js';
import {
  type ReplayPurpose,
  type ReplaySettings,
  ScheduleReplay,
} from '../../../../src/campaign/bugs/replay-schedule.js';
import type { WatchedTry } from '../../../../src/campaign/changed/one-try.js';
import type { RunRequest } from '../../../../src/campaign/runs/run-request.js';
import { summaryOfUnstarted } from '../../../../src/campaign/runs/run-summary.js';
import type { BugSchedule } from '../../../../src/results/store/bugs.js';
import type { ScheduledFault } from '../../../../src/results/store/schedule.js';
import { smallCatalogue } from '../../../support/small-campaign.js';
import { CRASH, LOST, RUN, schedule } from './sample-bugs.js';

const catalogue = await smallCatalogue();
const faults = (['power', 'pause'] as const).map(
  (kind): ScheduledFault => ({ fromUs: 0, untilUs: 1, nemesis: kind, fault: { kind, nodes: ['n1'] } }),
);
const FAULTY = { ...RUN, backend: 'docker', schedule: { faults } };
const [PASSED, FAILED] = [{ outcome: 'passed' }, { outcome: 'failed' }] as const;

type Behaviour = WatchedTry | ((request: RunRequest) => WatchedTry);

function settingsFor(behaviour: Behaviour, requests: RunRequest[] = []): ReplaySettings {
  return {
    ...{ catalogue, signal: new AbortController().signal, label: 'a', leftMs: () => 1 },
    async perform(request) {
      requests.push(request);
      return {
        ...summaryOfUnstarted(request, '', false),
        tried: typeof behaviour === 'function' ? behaviour(request) : behaviour,
      };
    },
  };
}

async function replay(
  question: ReplayPurpose,
  behaviour: Behaviour,
  own: Partial<BugSchedule> = {},
  more: Partial<ReplaySettings> = {},
) {
  const playing = new ScheduleReplay(schedule(1, ['power'], own), FAULTY, question, {
    ...settingsFor(behaviour),
    ...more,
  });
  await playing.asStored();
  await playing.withOtherTimings();
  return playing.result;
}

const kindsOf = ({ options }: RunRequest) => options.schedule?.faults.map(({ fault }) => fault.kind).join();

describe('a fixed bug', () => {
  it('gets three to five tries, the more the rarer it was', async () => {
    const rates = [10, 7, 1, 0].map((failed) => ({ failed, reached: 10, diverted: 0 }));
    const results = await Promise.all(rates.map((rate) => replay('return', PASSED, { rate })));
    expect(results.map(({ conclusion, tries }) => `${conclusion} ${tries}`)).toEqual([
      'passed 3',
      'passed 4',
      'passed 5',
      'passed 5',
    ]);
    expect(await replay('return', { outcome: 'missed', why: 'no fault' })).toMatchObject({
      conclusion: 'undecided',
      why: 'no fault',
    });
  });

  it('is also tried at another pace if no attempt reaches its situation', async () => {
    const diverted = { outcome: 'diverted', why: 'the write had not succeeded' } as const;
    expect(await replay('return', diverted)).toMatchObject({
      conclusion: 'passed',
      notes: [expect.stringContaining('reached the situation that triggered the bug: the write had not succeeded')],
    });
    const slower: Behaviour = (request) =>
      request.title?.includes('wide') && kindsOf(request) === 'power,pause' ? FAILED : diverted;
    expect(await replay('return', slower)).toMatchObject({ conclusion: 'occurs' });
  });

  it('has returned only if it still needs its fault', async () => {
    const later: Behaviour = (request) =>
      request.options.schedule?.timing && kindsOf(request) === 'power,pause' ? FAILED : PASSED;
    expect(await replay('return', later)).toMatchObject({ conclusion: 'occurs', tries: 2 });
    expect(await replay('return', FAILED)).toMatchObject({
      conclusion: 'undecided',
      why: expect.stringContaining('also fails without power'),
    });
    expect((await replay('return', FAILED, { isUnshrunk: true })).conclusion).toBe('occurs');
  });
});

it('a bisection counts no earlier passes, and assumes a rate if it has none', async () => {
  expect(await replay('commit', PASSED, { clean: { reached: 7, diverted: 0, wide: 0 } })).toMatchObject({
    conclusion: 'gone',
    tries: 9,
  });
  expect(await replay('commit', PASSED, { rate: undefined })).toMatchObject({ conclusion: 'gone', tries: 45 });
  expect(await replay('commit', FAILED, { rate: undefined })).toMatchObject({ conclusion: 'occurs', rate: undefined });
});

describe('an open bug', () => {
  it('that occurs is measured until it has a rate, or has had all tries', async () => {
    const rates = [undefined, { failed: 3, reached: 3, diverted: 0 }, { failed: 1, reached: 20, diverted: 20 }];
    const results = await Promise.all(rates.map((rate) => replay('fix', FAILED, { rate })));
    expect(results.map(({ rate }) => rate)).toEqual([rates[1], rates[1], rates[2]]);
  });

  it('occurs if another of its rules is broken', async () => {
    const stale = { ...LOST, rule: 'stale-read' };
    const concluded = async (other: typeof LOST, more = {}) =>
      (await replay('fix', { outcome: 'missed', other }, {}, more)).conclusion;
    expect([await concluded(stale), await concluded(stale, { otherRules: [stale] })]).toEqual(['occurs', 'occurs']);
    expect([await concluded(CRASH), await concluded(stale, { otherRules: [LOST] })]).toEqual([
      'undecided',
      'undecided',
    ]);
  });

  it('says why it is undecided', async () => {
    expect((await replay('fix', PASSED, { rate: undefined })).why).toMatch(/^it failed too rarely/);
    expect((await replay('fix', PASSED, {}, { leftMs: () => 0 })).why).toBe(
      'time ran out, and confirming a fix needs 8 more replays',
    );
    expect((await replay('fix', { outcome: 'missed', why: 'no fault' })).why).toMatch(/^too few .* the bug: no fault$/);
    expect((await replay('fix', { outcome: 'missed' })).why).toMatch(/^too few .* the bug$/);
  });

  it('is not fixed by its first or its last program, and keeps none of their passes', async () => {
    const setup = (name: string) => ({ programHash: `code:${name}`, options: {} });
    const on = (name: string, more = {}, question: ReplayPurpose = 'fix') =>
      replay(
        question,
        { ...PASSED, setup: setup(name) },
        { failedOn: setup('last') },
        { firstFailedOn: setup('first'), ...more },
      );
    for (const name of ['first', 'last'])
      expect(await on(name)).toMatchObject({
        conclusion: 'undecided',
        why: 'the program has not changed',
        needsConfirmation: true,
        clean: undefined,
        notes: ['The program is the same as at the failure.'],
      });
    expect(await on('last', { isConfirmed: true })).toMatchObject({ conclusion: 'gone', clean: { reached: 8 } });
    expect((await on('last', {}, 'commit')).conclusion).toBe('gone');
    const { notes, why, needsConfirmation } = await on('new');
    expect([notes, why, needsConfirmation]).toEqual([
      [expect.stringContaining('less than 44 %'), 'Changed since the failure: the program.'],
      undefined,
      undefined,
    ]);
  });
});

it('a fault is needed after five tries without it, in which a power failure still restarts its node', async () => {
  const requests: RunRequest[] = [];
  const tries = new BugReplayer(FAULTY, LOST, settingsFor(PASSED, requests));
  expect([tries.isCutShort, await tries.failsAsStored(), await tries.without('power')]).toEqual([
    false,
    false,
    undefined,
  ]);
  await tries.without('isolation');
  expect(requests.map(kindsOf)).toEqual(['power,pause', ...Array(5).fill('kill,pause'), ...Array(5).fill('power')]);
  expect(requests.slice(1, 4).map(({ title, keeps, options }) => [title, keeps, options.schedule?.timing])).toEqual([
    ['a: lost-write, its own timing', 'never', undefined],
    ['a: lost-write, other timing 1', 'never', undefined],
    ['a: lost-write, other timing 2', 'never', 2],
  ]);
  expect(tries.from % 10_000).toBe(1);
});
