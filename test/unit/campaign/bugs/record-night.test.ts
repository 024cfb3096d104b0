import { cpSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openBugFolder } from '../../../../src/campaign/bugs/open-folder.js';
import { mergeBugStates, recordNight } from '../../../../src/campaign/bugs/record-night.js';
import { readBugFolder, writeBugFolder } from '../../../../src/results/store/bug-folder.js';
import type { BugReplay, BugsState, NightlyResult } from '../../../../src/results/store/bugs.js';
import { RunFolder } from '../../../../src/results/store/results.js';
import { temporaryFolder } from '../../../support/program.js';
import { campaignWith } from '../../results/verdict/sample-runs.js';
import { bug, folderOf, LOST, RUN, schedule, stateWith } from './sample-bugs.js';

const POWER = schedule(1, ['power']);
const [GOOD, BAD] = ['a'.repeat(10), 'b'.repeat(10)];
const replay = (conclusion: BugReplay['conclusion'], tries = 1): BugReplay => ({
  file: POWER.file,
  rate: POWER.rate,
  conclusion,
  tries,
});
const night = (at: string, more: Partial<NightlyResult> = {}): NightlyResult => ({
  at,
  number: Number(at),
  campaign: at,
  verdict: 'valid',
  runs: 1,
  operations: 1,
  episodes: 0,
  states: {},
  ...more,
});

function written(nights: NightlyResult[], bugs = [bug('a', [POWER])]): string {
  const path = temporaryFolder();
  writeBugFolder({ ...folderOf(path, bugs), history: { system: 'raft', systemOptions: {}, nights } });
  return path;
}

async function entered(folder: string, more: Partial<BugsState>, system = 'raft') {
  const [own, state] = [new RunFolder(temporaryFolder()), stateWith({ folder, at: '5', ...more })];
  await recordNight(own, state, () => campaignWith({ system, bugs: state }));
  expect((await readBugFolder(folder)).history?.nights).toEqual(state.nights);
  return { ...state, hasCopy: existsSync(own.file('bugs')) };
}

describe('a night', () => {
  it('follows the last 89, or replaces its earlier merge', async () => {
    const numbers = async (nights: NightlyResult[]) =>
      (await entered(written(nights), {})).nights.map(({ number }) => number);
    expect([await numbers([]), await numbers([night('1'), night('2'), night('3'), night('5')])]).toEqual([
      [1],
      [1, 2, 3, 4],
    ]);
    expect(await numbers(Array(90).fill(night('1')))).toEqual([...Array(89).fill(1), 2]);
  });

  it('leaves a copy and a command only for bugs that are not fixed', async () => {
    const [open, fixed] = [
      await entered(written([]), { replays: [replay('occurs')] }),
      await entered(written([]), { replays: [replay('gone')] }),
    ];
    expect(open).toMatchObject({
      hasCopy: true,
      news: [{ replay: expect.stringMatching(/replay \S+\/a$/), bisect: undefined, lastSeen: { at: '5' } }],
    });
    expect([fixed.hasCopy, fixed.news[0]?.replay]).toEqual([false, undefined]);
  });

  it('bisects from the last other commit that was known to lack the bug', async () => {
    const states = { a: 'fixed' } as const;
    const nights = [
      night('1', { commit: GOOD, states }),
      night('2', { commit: 'c'.repeat(10), verdict: 'unknown' }),
      night('3', { commit: BAD, states }),
    ];
    const range = expect.stringContaining(`git bisect start ${BAD} ${GOOD}`);
    const back = await entered(written(nights, [bug('a', [POWER], { fixed: { at: '1' } })]), {
      commit: BAD,
      replays: [replay('occurs')],
    });
    expect(back.news).toMatchObject([{ state: 'returned', bisect: range }]);
    const found = async (own = POWER, more: Partial<BugsState> = { commit: BAD }) =>
      (
        await entered(
          written(
            nights.map((each) => ({ ...each, states: {} })),
            [],
          ),
          {
            ...more,
            occurrences: [
              { key: '', failure: LOST, headline: '', near: [], runs: 1, examined: { schedule: own, options: RUN } },
            ],
          },
        )
      ).news[0];
    expect((await found())?.bisect).toEqual(range);
    expect((await found())?.bisect).toContain('make ||');
    expect((await found({ ...POWER, rate: undefined }))?.bisect).toBeUndefined();
    expect(await found(POWER, {})).toMatchObject({ lastWithout: { at: '3' }, bisect: undefined });
  });

  it('is refused by a folder that was lost, is ahead, or lacks a bug that failed', async () => {
    await expect(entered(temporaryFolder(), { nights: [night('1')] })).rejects.toThrow('no longer has its list');
    await expect(entered(written([night('6')]), { nights: [night('1')] })).rejects.toThrow('the later campaign 6');
    await expect(entered(written([], []), { replays: [replay('occurs')] })).rejects.toThrow('belongs to no bug');
    expect(
      (await entered(written([night('6')], []), { nights: [night('6')], replays: [replay('gone')] })).nights,
    ).toHaveLength(2);
    expect((await entered(written([night('5')], []), { replays: [replay('occurs')] })).nights).toHaveLength(1);
  });

  it('writes the new name of an adapter into all files', async () => {
    const path = written([]);
    await expect(entered(path, {}, 'shop')).rejects.toThrow('has the bugs of raft, not of shop');
    await entered(path, { formerNames: ['raft'] }, 'shop');
    const { schedules, isRenamed } = await openBugFolder(path, { name: 'shop' });
    expect([isRenamed, ...schedules.values()]).toMatchObject([
      undefined,
      { system: 'shop', usersPlugins: [{ kind: 'system', name: 'shop' }] },
    ]);
  });
});

it('shards give the worst replay with the most tries, and the time of the last or of their earlier merge', async () => {
  const folder = written([]);
  const parts = [replay('gone', 9), replay('occurs', 1), replay('occurs', 2)].map((own, at) =>
    campaignWith({ bugs: stateWith({ folder, at: `${at}`, replays: [own] }) }),
  );
  expect(await mergeBugStates([...parts, campaignWith({})], undefined)).toMatchObject({
    at: '2',
    replays: [replay('occurs', 2)],
    occurrences: [],
  });
  expect((await mergeBugStates(parts, written([night('1')])))?.at).toBe('1');
  await expect(mergeBugStates(parts, written([night('7')]))).rejects.toThrow('the later campaign');
  await expect(mergeBugStates([campaignWith({})], folder)).rejects.toThrow('the shards ran without --bugs');
  expect(await mergeBugStates([campaignWith({})], undefined)).toBeUndefined();
});

it('of a bug that is in the folder twice, the newer copy counts, with the reason of either', async () => {
  const path = written([], [bug('a', [POWER]), bug('a', [POWER], { group: 'disk', lastSeen: { at: '2026-02' } })]);
  cpSync(written([], [bug('of another folder', [POWER])]), join(path, 'other'), { recursive: true });
  writeFileSync(join(path, 'a/reason.txt'), 'Later.');
  expect((await readBugFolder(path)).bugs).toMatchObject([{ name: 'a', group: 'disk', reason: 'Later.' }]);
});
