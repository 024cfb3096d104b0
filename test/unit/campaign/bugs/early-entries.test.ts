import { expect, it, vi } from 'vitest';
import { mergeBugStates } from '../../../../src/campaign/bugs/record-night.js';
import { BugFolderLedger } from '../../../../src/campaign/loop/ledgers/bug-ledger.js';
import { RunPool } from '../../../../src/campaign/runs/pool/run-pool.js';
import type { RunRequest } from '../../../../src/campaign/runs/run-request.js';
import { TimeBudget } from '../../../../src/campaign/runs/time-budget.js';
import { type UnshrunkRun, unshrunkRunsOf } from '../../../../src/campaign/runs/unshrunk-run.js';
import { ScheduleRecorder } from '../../../../src/campaign/shrink/schedule-recorder.js';
import { readBugFolder, writeBugFolder } from '../../../../src/results/store/bug-folder.js';
import type { Occurrence } from '../../../../src/results/store/bugs.js';
import type { CampaignRecord } from '../../../../src/results/store/campaign-record.js';
import { AdmissionControl } from '../../../../src/run/context/machine/admission-control.js';
import { temporaryFolder } from '../../../support/program.js';
import { smallEnvironment } from '../../../support/small-campaign.js';
import { campaignWith, runWith } from '../../results/verdict/sample-runs.js';
import { RUN } from './sample-bugs.js';

/** Each number is another bug. */
function seen(number: number, more: Partial<Occurrence> = {}): Occurrence {
  const failure = { rule: `rule-${number}`, checker: `checker-${number}` };
  return { key: `${number}`, failure, headline: '', near: [], runs: 1, ...more };
}

const found = (length: number): UnshrunkRun[] =>
  Array.from({ length }, (_, seed) => ({ occurrence: seen(seed), record: runWith([]), options: { ...RUN, seed } }));

/** Begins a night, or resumes the one that the record has. */
async function nightOf(record: CampaignRecord, path: string): Promise<BugFolderLedger> {
  const environment = await smallEnvironment();
  const inner = { prepare: (request: RunRequest) => request, count() {}, made: () => 0, async settle() {} };
  return new BugFolderLedger(inner, record, await readBugFolder(path), {
    ...environment,
    budget: new TimeBudget({ budgetMs: 1000, startedMs: 0, nowMs: () => 0 }),
    headroom: new AdmissionControl(1),
    pool: new RunPool(0, environment.catalogue),
  });
}

const namesIn = async (path: string) => (await readBugFolder(path)).bugs.map(({ name }) => name).sort();

it('a resumed night leaves a bug that a later night has listed', async () => {
  const [path, record] = [temporaryFolder(), campaignWith({ system: 'raft' })];
  (await nightOf(record, path)).keep(found(1), () => true);
  const [name = ''] = await namesIn(path);
  const counts = { number: 1, runs: 1, operations: 1, episodes: 0 };
  const later = { ...counts, at: '2', campaign: '2', verdict: 'invalid', states: { [name]: 'open' } } as const;
  writeBugFolder({ ...(await readBugFolder(path)), history: { system: 'raft', systemOptions: {}, nights: [later] } });
  await (await nightOf(record, path)).settle();
  expect(await namesIn(path)).toContain(name);
});

it('bugs for which the record has no room outlast a kill and a resumption', async () => {
  const [path, record] = [temporaryFolder(), campaignWith({ system: 'raft' })];
  (await nightOf(record, path)).keep(found(10), () => true);
  const names = await namesIn(path);
  expect([names.length, record.bugs?.unshrunk?.length]).toEqual([10, 8]);
  await (await nightOf(record, path)).settle();
  expect(await namesIn(path)).toEqual(names);
});

it('a shard has its record written with all of them, for the merge', async () => {
  const [path, record] = [temporaryFolder(), campaignWith({ system: 'raft', shard: { index: 1, of: 2 } })];
  const saveRecord = vi.fn(() => true);
  (await nightOf(record, path)).keep(found(10), saveRecord);
  expect(saveRecord).toHaveBeenCalledOnce();
  expect(await namesIn(path)).toEqual([]);
  expect((await mergeBugStates([record], path))?.occurrences.filter(({ examined }) => examined)).toHaveLength(10);
});

it('a shard that cannot write its record enters them into the folder', async () => {
  const [path, record] = [temporaryFolder(), campaignWith({ system: 'raft', shard: { index: 1, of: 2 } })];
  const night = await nightOf(record, path);
  night.keep(found(2), () => false);
  await night.settle();
  expect(await namesIn(path)).toHaveLength(2);
});

it('a run tells each of its new failures once', () => {
  const all = [seen(0, { isKnown: true }), seen(1), seen(1, { key: 'x', isLater: true }), seen(2, { isLater: true })];
  const told = unshrunkRunsOf(runWith([], { options: RUN }), all, new ScheduleRecorder(), {} as RunRequest);
  expect(told.map(({ occurrence }) => occurrence.key)).toEqual(['1', '2']);
});
