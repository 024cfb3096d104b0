import { runOptions } from 'assay';
import { defineSystem, httpClient, outcomes } from 'assay/plugin';
import { expect, it } from 'vitest';
import { drawNemesis } from '../../../src/campaign/drawing/draw-steps.js';
import { culpritOf, triggersOf, triggersOfKnown } from '../../../src/campaign/planner/memory/causes.js';
import { aimedAtFiles } from '../../../src/campaign/shrink/episodes.js';
import { ScheduleRecorder } from '../../../src/campaign/shrink/schedule-recorder.js';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { printRun } from '../../../src/cli/output/print-run.js';
import type { Session } from '../../../src/cli/session.js';
import type { System } from '../../../src/core/contracts/system.js';
import { Random } from '../../../src/core/kernel/random.js';
import { isFileOperation, pathTemplateOf } from '../../../src/core/ports/file-operations.js';
import { neverTried, sumOfFileOperations, triedFilesOf } from '../../../src/results/store/file-operations.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { countTriggers } from '../../../src/results/verdict/triggers.js';
import { describeLimits } from '../../../src/results/words/describe-limits.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { omissionsOf } from '../../../src/run/plan/omissions.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { CRASH_POINTS } from '../../../src/scenarios/crash-points.js';

const all = await loadCatalogue(undefined);

function serverWith(bug: string): System {
  return defineSystem({
    name: bug,
    offers: ['read', 'write'],
    node: { program: 'test/guests/javascript/compacting-server.cjs', command: `server ${bug}`, clientPort: 8080 },
    client: (context) =>
      httpClient(context, {
        request: ({ f, key, value }) => ({ method: 'GET', path: `/${f}/${key}/${value}` }),
        outcome: (_, body, { f }) => (f === 'read' ? outcomes.ok(JSON.parse(String(body))) : outcomes.ok()),
      }),
  }) as System;
}

const servers = ['correct', 'bad-recovery', 'unsynced-rename', 'unsynced-log', 'never-compacts', 'second-try'].map(
  (bug) => [bug, serverWith(bug)] as const,
);
const catalogue = { ...all, systems: new Map([...all.systems, ...servers]) };
const environment = { catalogue, signal: new AbortController().signal, hashed: true };
const QUICK = 'duration=10ms,interval=300ms';

function optionsOf(system: string, nemesis: string, more: Partial<RunOptions> = {}): RunOptions {
  const nemeses = parsePluginSpecs('nemesis', nemesis);
  return {
    ...runOptions({ system, backend: 'sim', nodes: 1, seed: 1, rate: 60, timeLimitMs: 2000, nemeses }),
    ...more,
  };
}

const play = (...given: Parameters<typeof optionsOf>) => performTrial(optionsOf(...given), environment);

it.each([
  ['wal/000000000000000a-00000000000000ff.wal', 'wal/#-#.wal'],
  ['version-2/currentEpoch.tmp', 'version-#/currentEpoch.tmp'],
  ['snap/db', 'snap/db'],
  ['segment17/index3', 'segment#/index#'],
  ['S-R3F-yrzKKRBu/.tmpAbCdEf', 'S-#-#/.tmp#'],
  ['S-R3F-Eisvutg7/n1-snapshot/0017-manifest', 'S-#-#/n#-snapshot/#-manifest'],
  ['tmpab_cdefg', 'tmp#'],
  ['123e4567-abcd-12d3-a456-426614174000/abcdefab', '#/#'],
])('the file %s counts as %s', (path, name) => {
  expect(pathTemplateOf(path)).toBe(name);
});

it('random names that look like words count as one operation', () => {
  const runs = ['qwer', 'asdf', 'yxcv', 'tzui', 'ghjk', 'vbnm'].map((name) => ({
    [`create:/data/${name}.part`]: { seen: 1, crashes: 1 },
  }));
  expect(runs.reduce((sum, run) => sumOfFileOperations([sum, run]) ?? {})).toEqual({
    'create:/data/????.part': { seen: 6, crashes: 6 },
  });
});

it('no function is taken for a file operation', () => {
  expect(['sync::Mutex::lock', 'rename', 'file', 'any'].filter(isFileOperation)).toEqual([]);
});

it.each([
  ['raft', 'kill:at=any-file', /only for programs in the simulator/],
  ['correct', 'kill:at=delete:log', /no file operation/],
  ['correct', 'kill:at=sync:', /no file operation/],
  ['correct', 'kill:at=any-file,cue=ack', /both "at" and "cue"/],
])('%s refuses %s', async (system, nemesis, message) => {
  await expect(planRun(optionsOf(system, nemesis), catalogue)).rejects.toThrow(message);
});

it('the scenarios crash a correct server at each operation, also during its start, and a schedule repeats that', async () => {
  const possible = CRASH_POINTS.filter((steps) => steps.every(({ name }) => name !== 'partition'));
  const random = new Random(1);
  const nemeses = possible.flatMap((steps, index) =>
    steps.map((step) => {
      const {
        name,
        options: { until: _, ...options },
      } = drawNemesis(step, random, { tempo: 1 });
      return { name, options: { ...options, episode: String(index + 1) } };
    }),
  );
  const recorder = new ScheduleRecorder();
  const record = await performTrial(optionsOf('correct', 'none', { nemeses }), {
    ...environment,
    onEvent: recorder.observe,
  });
  expect(record.verdict, record.narrative.join()).toBe('valid');
  expect(Object.keys(record.fileOperations ?? {})).toHaveLength(12);
  expect(neverTried(record.fileOperations)).toEqual([]);
  const repeated = await performTrial(
    recorder.scheduled(record.options, { rule: 'none', checker: 'none' }),
    environment,
  );
  expect(triedFilesOf(repeated.fileOperations)).toEqual(triedFilesOf(record.fileOperations));
});

it('a run crashes first at the operation that earlier runs have tried least', async () => {
  const seen = Object.keys((await play('correct', 'none')).fileOperations ?? {});
  const triedFiles = { ...Object.fromEntries(seen.map((name) => [name, 1])), 'rename:/assay/data/snapshot': 0 };
  const { fileOperations, replay } = await play('correct', `kill:at=any-file,rounds=1,${QUICK}`, { triedFiles });
  expect(fileOperations?.['rename:/assay/data/snapshot']?.crashes).toBe(1);
  expect(replay).toMatch(/--tried-files \S*rename:\/assay\/data\/snapshot=0/);
});

it('a fault can leave only the file to Assay, and name the step', async () => {
  const { fileOperations } = await play('correct', `kill:at=rename:any-file,rounds=2,${QUICK}`);
  const hit = Object.entries(triedFilesOf(fileOperations)).filter(([, crashes]) => crashes > 0);
  expect(new Set(hit.map(([name]) => name.split(':')[0]))).toEqual(new Set(['rename']));
});

const AT_RENAME = `kill:episode=1,${QUICK},kill:episode=1,after=heal,at=rename:any-file,${QUICK}`;

it('a step of a scenario only sometimes waits for an operation that just earlier runs have made', async () => {
  const tried = { 'rename:/assay/data/snapshot': 5 };
  const waits = new Set<boolean>();
  for (let seed = 1; seed < 10 && waits.size < 2; seed++) {
    const alone = await play('correct', AT_RENAME, { seed, triedFiles: tried });
    const other = await play('correct', AT_RENAME, { seed, triedFiles: { ...tried, 'rename:/assay/data/first': 0 } });
    waits.add(JSON.stringify(other.fileOperations) !== JSON.stringify(alone.fileOperations));
  }
  expect(waits.size).toBe(2);
});

it('shrinking aims such a step at the suspected operation', () => {
  const run = aimedAtFiles(optionsOf('correct', AT_RENAME), ['rename:/a', 'rename:/b'], ['rename:/b']);
  expect(run.nemeses.map(({ options }) => options.at)).toEqual([undefined, 'rename:/b']);
  expect(run.triedFiles).toEqual({ 'rename:/a': 20, 'rename:/b': 0 });
});

it('a fault finds a named file although it counts among random names', async () => {
  const name = 'sync:/assay/data/???';
  const { fileOperations } = await play('correct', `kill:at=sync:log,rounds=1,${QUICK}`, { triedFiles: { [name]: 0 } });
  expect(fileOperations?.[name]?.crashes).toBe(1);
});

it.each([
  ['kill:episode=1', false],
  ['kill:episode=1,at=any-file', true],
])('a run of %s repeats, and keeps the counts of earlier runs for that: %s', async (nemesis, isKept) => {
  const record = await play('correct', `${nemesis},${QUICK}`, { triedFiles: { 'sync:/assay/data/???': 3 } });
  expect(record.replay.includes('--tried-files')).toBe(isKept);
  expect((await performTrial(record.options, environment)).streamHash).toBe(record.streamHash ?? expect.unreachable());
});

it('a run that cannot avoid a place says so', async () => {
  const facts = omissionsOf(await planRun(optionsOf('raft', 'kill', { avoids: ['lost:log'] }), catalogue));
  expect(facts).toEqual({ notUsed: expect.stringContaining('--avoid') });
});

it('a crash at a named operation of the recovery shows a bug there, and its story says where', async () => {
  const restart = `kill:after=calm,${QUICK}`;
  expect(firstFailureOf(await play('bad-recovery', restart))).toBeUndefined();
  const recorder = new ScheduleRecorder();
  const options = optionsOf('bad-recovery', `${restart},kill:after=heal,at=truncate:log@start,${QUICK}`);
  const record = await performTrial(options, { ...environment, onEvent: recorder.observe });
  const failure = firstFailureOf(record) ?? expect.unreachable();
  const { story } = await performTrial(recorder.scheduled(record.options, failure), environment);
  expect(story?.join('\n')).toContain('n1 is killed, right after it truncates `log` during its start');
});

it.each([
  ['unsynced-rename', 'power:damage=unsynced', 'undone:rename:/assay/data/snapshot'],
  ['unsynced-log', 'power:damage=unsynced', 'lost:/assay/data/log'],
])('the bug %s under %s has the place %s, and a run that avoids it keeps its faults', async (bug, nemesis, place) => {
  const { checks } = await play(bug, `${nemesis},cue=ack,${QUICK}`);
  expect(countTriggers(checks.flatMap(({ anomalies }) => anomalies)).places?.[0]).toBe(place);
  const avoiding = await play(bug, `${nemesis},cue=ack,${QUICK}`, { avoids: [place] });
  const lines: string[] = [];
  printRun(avoiding, undefined, { print: (line: string): void => void lines.push(line) } as Session);
  expect(lines.join('\n')).toMatch(/Not tested: .* to \/assay\/data\/\w+ \(left out by --avoid\)/);
  expect(firstFailureOf(avoiding)).toBeUndefined();
  expect(avoiding.counts.faults.power?.confirmed).toBeGreaterThan(1);
  expect(firstFailureOf(await play(bug, `${nemesis},cue=ack,${QUICK}`, { avoids: [`${place}.other`] }))).toBeDefined();
});

it('no crash and no I/O error is aimed at an avoided place', async () => {
  const avoids = ['at:sync:log', 'failed:log'];
  const { fileOperations } = await play('correct', `kill:at=any-file,${QUICK}`, { avoids });
  expect(triedFilesOf(fileOperations)).toMatchObject({ 'sync:/assay/data/log': 0, 'create:/assay/data/#.tmp': 1 });
  const hits: string[] = [];
  await performTrial(optionsOf('correct', 'disk:kind=sync-error,rounds=1,interval=1ms', { avoids }), {
    ...environment,
    onEvent: (event) => event.kind === 'fault' && hits.push(...(event.probe.hits ?? []).map(({ text }) => text)),
  });
  expect(hits[0]).toMatch(/EIO from a sync of \S+\.tmp/);
});

it('a hunt avoids the place of a failure, and its kind of fault only if that does not help', () => {
  const place = 'undone:rename:/db';
  const seen = (places: string[], avoids: string[] = []) =>
    culpritOf(
      1,
      'stale-read',
      { options: optionsOf('correct', 'power:episode=1', { avoids }), checks: [] },
      {
        times: 2,
        triggers: [{ name: 'power', near: 2, closest: 2 }],
        places,
      },
    );
  const cases = [
    [seen([place]), seen(['lost:/log', place]), seen([place])],
    [seen([]), seen([])],
    [seen([place]), seen(['lost:/a'], [place]), seen(['lost:/b'], [place])],
  ];
  const entry = { rule: 'stale-read', checker: 'linearizable', reason: 'reported', with: ['power' as const] };
  expect(cases.map(triggersOf)).toEqual([[place], ['power'], ['power']]);
  expect(cases.map((alike) => triggersOfKnown(entry, alike, true))).toEqual([[place], ['power'], ['power']]);
});

it('a run plays all its episodes although a node crashes in each restart', async () => {
  const kills = Array.from({ length: 7 }, (_, index) => `kill:episode=${index + 1},${QUICK}`);
  const record = await play('second-try', kills.join(), { restartsCrashed: true, rate: 5 });
  expect(firstFailureOf(record)?.checker).toBe('crashes');
  expect(record.episodeStartsUs).toHaveLength(7);
});

it('a verdict advises smaller limits only if no log was rotated, or no snapshot seen', async () => {
  const { fileOperations } = await play('correct', 'none');
  expect(describeLimits({ fileOperations })).toBeUndefined();
  expect(describeLimits(await play('never-compacts', `kill:${QUICK}`))).toMatch(
    /no log rotation .* no snapshot .* smaller limits/,
  );
  const functions = [{ name: 'raft.(*Raft).installSnapshot', package: 'raft', reach: 'never' as const }];
  expect(describeLimits({ fileOperations, functions: { functions, limits: [], durationUs: 0, lacks: [] } })).toMatch(
    /saw no snapshot installation/,
  );
});

it('a log that a new member sets up, or a file that a node only prepares, is no rotation', () => {
  const adviceAfter = (names: string[]) =>
    describeLimits({ fileOperations: Object.fromEntries(names.map((name) => [name, { seen: 1, crashes: 0 }])) });
  const ofEtcd = ['create:/wal.tmp/#.wal', 'rename:/wal', 'sync:/wal/#.wal', 'create:/wal/#.tmp', 'remove:/wal/#.tmp'];
  expect(adviceAfter(ofEtcd)).toContain('no log rotation');
  expect(adviceAfter([...ofEtcd, 'rename:/wal/#.wal'])).not.toContain('no log rotation');
});
