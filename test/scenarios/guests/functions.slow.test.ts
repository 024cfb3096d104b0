import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { runOptions } from 'assay';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { FunctionsObserver } from '../../../src/campaign/runs/observers/functions.js';
import type { RunSummary } from '../../../src/campaign/runs/run-summary.js';
import { ScheduleRecorder } from '../../../src/campaign/shrink/schedule-recorder.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import type { System } from '../../../src/core/contracts/system.js';
import type { FaultEvent, RunEvent } from '../../../src/core/history/events.js';
import { parseLockName } from '../../../src/core/ports/function-names.js';
import type { FunctionTracer } from '../../../src/core/ports/functions.js';
import { runtimeOf } from '../../../src/guests/linux/places/own-files.js';
import { campaignRecordSchema } from '../../../src/results/store/campaign-record.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { scheduleSchema } from '../../../src/results/store/schedule.js';
import { faultEvents } from '../../../src/results/story/fault-events.js';
import { describeGaps } from '../../../src/results/words/describe-gaps.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { ON_THIS_THREAD } from '../../support/campaign-runs.js';
import { compileTo } from '../../support/compile.js';
import { buildFolder, lacksSupervisor, lacksTool } from '../../support/native.js';
import { buildRaces, NATIVE_GUESTS } from '../../support/native-systems.js';
import { sized } from '../../support/nightly.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const catalogue = await loadCatalogue(NATIVE_GUESTS);
const environment = { catalogue, signal: new AbortController().signal, hashed: true };

function runOf(bin: string, nemeses: Record<string, Record<string, string>>, race = 'none'): RunOptions {
  return runOptions({
    system: 'races',
    systemOptions: { bin, race },
    backend: 'sim',
    nodes: 1,
    seed: 1,
    nemeses: Object.entries(nemeses).map(([name, options]) => ({ name, options })),
    workloadOptions: { keys: '1' },
    timeLimitMs: race === 'none' ? sized(700, 1500) : 1500,
    rate: 200,
  });
}

async function observed(options: RunOptions, own = catalogue) {
  const [recorder, faults] = [new ScheduleRecorder(), [] as FaultEvent[]];
  let view: FunctionTracer | undefined;
  const onEvent = (event: RunEvent) => {
    recorder.observe(event);
    if (event.kind === 'fault') faults.push(event);
  };
  const onFunctions = (seen: FunctionTracer) => {
    view = seen;
  };
  const record = await performTrial(options, { ...environment, catalogue: own, onEvent, onFunctions });
  return { record, recorder, view, story: faultEvents(faults).map(({ text }) => text) };
}

/** Those that ran, without their locks. */
function functionsIn(view: FunctionTracer | undefined): string[] | undefined {
  return view
    ?.names('run')
    .filter((name) => parseLockName(name).lock === undefined)
    .sort();
}

it('a fault cannot wait for a function where Assay sees none, nor for two things', async () => {
  const plan = (options: Record<string, string>) =>
    planRun(runOptions({ system: 'raft', backend: 'sim', nemeses: [{ name: 'kill', options }] }), catalogue);
  await expect(plan({ at: 'becomeLeader' })).rejects.toThrow(/function calls only for Linux programs in the simulator/);
  await expect(plan({ at: 'becomeLeader', cue: 'ack' })).rejects.toThrow(/both "at" and "cue"/);
  await expect(plan({ entry: '2' })).rejects.toThrow(/needs a function/);
});

describe.skipIf(await lacksSupervisor())('the functions of a Linux program', () => {
  const folder = buildFolder();
  // If a nemesis outlasts the load, the recovery begins an event later than in its schedule.
  const holds = { stall: { at: 'put', duration: '30ms', interval: '10ms', rounds: '15' } };
  let bin: string;
  beforeAll(async () => {
    bin = await buildRaces('cc', folder);
  });

  it('are seen through a script, a fork and a library, and that changes no event', async () => {
    const [script, parent] = [join(folder, 'start.sh'), join(folder, 'parent')];
    const input = 'int fork(), wait(), run(); int main(int n, char **a) { return fork() ? wait(0) : run(n, a); }';
    const args = ['-g', '-pthread', '-shared', '-fPIC', '-Dmain=run', 'races.c'];
    await compileTo(join(folder, 'libkv.so'), { compiler: 'cc', args, folder: 'native/races' });
    await execa('cc', ['-std=gnu11', '-xc', '-', '-o', parent, `-L${folder}`, '-lkv', `-Wl,-rpath,${folder}`], {
      input,
    });
    writeFileSync(script, `#!/bin/sh\nmkdir -p data\n${parent} "$@"\n`, { mode: 0o755 });
    const options = runOf(script, { pause: { duration: '100ms', interval: '300ms' } });
    const { record, view } = await observed(options);
    expect(functionsIn(view)).toEqual([
      'compare_and_set',
      'get',
      'main',
      'put',
      'read_value',
      'run',
      'serve',
      'slot_of',
      'unpack',
    ]);
    expect(view?.all().filter(({ firstUs, isListed }) => isListed && firstUs === undefined)).toMatchObject([
      { name: 'take_snapshot' },
    ]);
    expect(record.streamHash).toBe((await performTrial(options, environment)).streamHash);
    expect((await observed(runOf(script, holds))).story[0]).toMatch(/as it enters `put`/);
  });

  for (const tool of sized<readonly ('cc' | 'go' | 'rustc')[]>(['cc', 'go'], ['cc', 'go', 'rustc'])) {
    it.skipIf(lacksTool(tool))(`a hold exposes a race, spares its fixed twin, and replays: ${tool}`, async () => {
      const file = await buildRaces(tool, folder);
      const options = runOf(file, holds, 'cas');
      const { record, recorder, story } = await observed(options);
      expect(record.verdict).toBe('invalid');
      expect(story[0]).toMatch(
        /^a thread of n1 is paused for 30\.0 ms as it enters `(main\.|races::)?put` \(\w+\.\w+:\d+\)$/,
      );
      expect((await observed({ ...options, systemOptions: { bin: file, race: 'none' } })).record.verdict).toBe('valid');
      const scheduled = recorder.scheduled(record.options, { rule: 'none', checker: 'none' });
      const schedule = scheduleSchema.parse(JSON.parse(JSON.stringify(scheduled.schedule)));
      expect(schedule.faults[0]?.at?.function).toMatch(/put$/);
      const repeated = await performTrial({ ...scheduled, schedule }, environment);
      expect(repeated.facts.systemCalls).toBe(record.facts.systemCalls);
    });
  }

  it('any fault can wait for the k-th entry', async () => {
    const killedAt = (entry: string) =>
      observed(runOf(bin, { kill: { at: 'put', entry, interval: '1ms', duration: '50ms', rounds: '1' } }));
    const [first, later] = [await killedAt('1'), await killedAt('20')];
    expect(later.story).toEqual([expect.stringMatching(/^n1 is killed, as it enters `put`/), 'n1 restarts']);
    expect(later.record.facts.systemCalls).not.toBe(first.record.facts.systemCalls);
    const { schedule } = later.recorder.scheduled(later.record.options, { rule: 'none', checker: 'none' });
    expect(schedule.faults).toMatchObject([{ at: { node: 'n1', function: 'put', entry: 20 } }]);
  });

  it('a fault can wait for a function of a library that does not count', async () => {
    const [source, file] = [join(folder, 'vendor/kv/kv.c'), join(folder, 'vendored')];
    cpSync(resolve(NATIVE_GUESTS, 'races/races.c'), source);
    writeFileSync(
      join(folder, 'main.c'),
      '#undef main\nint run(int, char **); int main(int n, char **a) { return run(n, a); }',
    );
    await execa('cc', ['-g', '-pthread', '-Dmain=run', '-o', file, join(folder, 'main.c'), source]);
    const { view, story } = await observed(runOf(file, holds));
    expect(story[0]).toMatch(/as it enters `put`/);
    expect([view?.names('run'), view?.all().length]).toEqual([['main'], 1]);
  });

  it('a fault can wait for a function outside of `packages`', async () => {
    const races = catalogue.systems.get('races') as System;
    const systems = new Map([['races', { ...races, node: { ...races.node, packages: ['libother'] } }]]);
    const { story } = await observed(runOf(bin, holds), { ...catalogue, systems });
    expect(story[0]).toMatch(/as it enters `put`/);
  });

  it('a program in C is seen although its file is named like a runtime', async () => {
    const file = join(folder, 'node');
    cpSync(bin, file);
    const { view } = await observed(runOf(file, {}));
    expect(view?.names('run')).toContain('put');
    expect([runtimeOf(file, file), runtimeOf('node', process.execPath)]).toEqual([undefined, 'JavaScript']);
  });

  it('a name without parameters counts the entries of all its overloads, and the schedule names one', async () => {
    const [source, file] = [join(folder, 'twin.c'), join(folder, 'twins')];
    // Each answer enters this `put` first.
    const twin =
      'static void put(void) {}\nint __real_fileno(void *);\nint __wrap_fileno(void *file) { put(); return __real_fileno(file); }';
    writeFileSync(source, twin);
    await execa('cc', [
      '-g',
      '-pthread',
      '-Wl,--wrap=fileno',
      '-o',
      file,
      resolve(NATIVE_GUESTS, 'races/races.c'),
      source,
    ]);
    const options = runOf(file, { stall: { at: 'put', entry: '20', interval: '1ms', duration: '5ms', rounds: '1' } });
    const { record, recorder } = await observed(options);
    const scheduled = recorder.scheduled(record.options, { rule: 'none', checker: 'none' });
    const at = scheduled.schedule.faults[0]?.at;
    expect(at?.function).toMatch(/^put\(\w+\.c:\d+\)$/);
    expect(at?.entry).toBeLessThan(20);
    expect((await performTrial(scheduled, environment)).facts.systemCalls).toBe(record.facts.systemCalls);
  });

  it('a name that is not there is refused, with the nearest ones', async () => {
    const { error } = await performTrial(runOf(bin, { kill: { at: 'compare_and_swap' } }), environment);
    expect(error).toMatchObject({
      code: 'bad-option',
      wayOut: expect.stringMatching(/most similar names are compare_and_set/),
    });
  });

  it('a count without debug information says what it misses', async () => {
    const file = join(folder, 'release');
    await execa('objcopy', ['--strip-debug', bin, file]);
    const observer = new FunctionsObserver();
    const record = await performTrial(runOf(file, {}), { ...environment, onFunctions: observer.onFunctions });
    expect(describeGaps(observer.addTo({}, record, undefined).functions)).toMatch(
      /functions ran\. release has no debug information, so inlined functions are invisible/,
    );
  });

  it('a hunt holds threads, and tells what never ran', async () => {
    const givenOptions = { system: 'races', systemOptions: { bin }, seed: 1 };
    const runs: RunSummary[] = [];
    const environment = await smallEnvironment({ catalogue, runs: 2, pool: ON_THIS_THREAD });
    const { record, folder: results } = await hunt(givenOptions, {
      ...environment,
      onCounted: (_, run) => runs.push(run),
    });
    const read = (name: string) => readFileSync(join(results, name), 'utf8');
    expect(record.failures ?? []).toEqual([]);
    const holding = runs.find(({ options }) => options.nemeses.some((each) => each.options.at === 'own-code'));
    expect(holding?.counts.faults.pause?.injected).toBeGreaterThan(9);
    expect(campaignRecordSchema.parse(JSON.parse(read('campaign.json'))).functions).toEqual(record.functions);
    expect(describeGaps(record.functions)).toMatch(
      /^8 of 9 functions ran\. Largest gaps: snapshots \(0 of 1\)\. To reach/,
    );
    expect(read('coverage.lcov')).toMatch(/^SF:.*races\.c\n.*FNDA:1,put\n/s);
    expect(read('campaign.html')).toContain('<code>take_snapshot</code>');
  });
});
