import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { RunDrawer } from '../../../src/campaign/drawing/draw-run.js';
import { drawFaults } from '../../../src/campaign/drawing/fresh-run.js';
import { judgeCampaign } from '../../../src/campaign/loop/campaign-files.js';
import { mixedCommandRun } from '../../../src/campaign/planner/sources/test-commands.js';
import { attemptToReproduce, readFailingRun } from '../../../src/campaign/shrink/attempt.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import { explore } from '../../../src/campaign/strategies/explore/explore.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { HUNT_RULES } from '../../../src/campaign/strategies/hunt/hunt-rules.js';
import { defineNemesis } from '../../../src/core/contracts/nemesis.js';
import { isOperation, type RunEvent } from '../../../src/core/history/events.js';
import { AssayError } from '../../../src/core/kernel/errors.js';
import { Random } from '../../../src/core/kernel/random.js';
import { recordedFile } from '../../../src/core/reading/recorded-file.js';
import { run } from '../../../src/library.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { describeHuntCoverage } from '../../../src/results/words/describe-hunt-coverage.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { examineAdapter } from '../../../src/run/diagnosis/doctor/examine-adapter.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { checkRecordedRun } from '../../../src/run/recordings/check-recorded-run.js';
import { TEST_COMMAND_FAULTS } from '../../../src/scenarios/test-commands.js';
import { defineSystem } from '../../../src/systems/plugin/define-system.js';
import { ON_THIS_THREAD } from '../../support/campaign-runs.js';
import { buildFolder, compileC, lacksSupervisor, lacksTool } from '../../support/native.js';
import { folderWith } from '../../support/plugin-folder.js';

const lacks = (await lacksSupervisor()) || lacksTool('cc');
const tally = lacks ? '' : await compileC('tally/tally.c', buildFolder());
const builtIn = await loadCatalogue(undefined);

const SET_UP = `echo '{"antithesis_setup":{"status":"complete"}}' >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl`;
const KILLS = [{ name: 'kill', options: { target: 'all', interval: '200ms', duration: '100ms' } }];

/** A driver that counts its acknowledged additions, and a validator that asks for them. */
const ASK = 'trap : PIPE; ask() { exec 3<>/dev/tcp/n1/7000 && echo $1 >&3 && read -t 1 count <&3; }';
const COUNTING = {
  singleton_driver_add: `${ASK}; while ((SECONDS < 4)); do ask add && ((told++)); read -t 0.05; done 2>&-; echo $told >/tmp/told`,
  finally_count: `${ASK}; ask get; read told </tmp/told; ((count >= told)) || { echo "lost $((told - count))"; exit 3; }`,
};

/** One node, and the machine `client`. The commands are those of the template `main`. */
function setUpWith(
  commands: Readonly<Record<string, string>>,
  { on = 'client', start = SET_UP, node = { program: tally, command: ['tally'] } } = {},
) {
  const files = Object.entries(commands).map(([name, text]) => [`v1/main/${name}`, `#!/bin/bash\n${text}\n`] as const);
  const folder = folderWith(Object.fromEntries(files));
  for (const [path] of files) chmodSync(join(folder, path), 0o755);
  const system = defineSystem({
    name: 'tally',
    defaultNodes: 1,
    node,
    companions: { client: { program: '/bin/sh', command: ['sh', '-c', start] } },
    testCommands: { folder: join(folder, 'v1'), machines: [on] },
  });
  const catalogue = { ...builtIn, systems: new Map([[system.name, system]]) };
  const store = new ResultsStore(join(folder, 'results'));
  return { folder, catalogue, store, signal: new AbortController().signal, onProgress: () => {} };
}

/** @returns the record, and lines such as `invoke first_a`, `inject` and `heal` with their times */
async function perform(
  { store: _, folder: _folder, ...environment }: ReturnType<typeof setUpWith>,
  options: Partial<RunOptions> = {},
) {
  const events: RunEvent[] = [];
  const record = await run({ system: 'tally', ...options }, { ...environment, onEvent: (event) => events.push(event) });
  const timed = events.flatMap((event) => {
    const step = isOperation(event)
      ? `${event.kind} ${event.key?.slice('main/'.length)}`
      : event.kind === 'fault' && event.phase;
    return step ? { step, timeUs: event.timeUs } : [];
  });
  return { record, timed, steps: timed.map(({ step }) => step), told: record.narrative.join(' ') };
}

describe.skipIf(lacks)('test commands', () => {
  it('meet faults only as drivers, and a run ends soon after its singleton and its validator', async () => {
    const commands = { first_a: '', singleton_driver_b: 'sleep 2', finally_c: '', helper_d: 'exit 1', e: 'exit 1' };
    const { record, steps, timed, told } = await perform(setUpWith(commands, { start: `sleep 3; ${SET_UP}` }), {
      nemeses: KILLS,
    });
    expect(record.verdict).toBe('valid');
    expect(steps.slice(0, 4)).toEqual(['invoke first_a', 'ok first_a', 'invoke singleton_driver_b', 'inject']);
    expect(steps.slice(-2)).toEqual(['invoke finally_c', 'ok finally_c']);
    expect(steps.filter((step) => step === 'heal').length).toBe(steps.filter((step) => step === 'inject').length);
    expect(timed[0]?.timeUs).toBeGreaterThan(3e6);
    expect((timed[3]?.timeUs ?? 0) - (timed[2]?.timeUs ?? 0)).toBeGreaterThan(1e6);
    expect(record.durationUs).toBeLessThan(6e6);
    expect(told).toContain('main/singleton_driver_b once under kill');
    expect(told).toContain('main/e is never run');
    expect(record.facts.notTested).toContain('faults aimed at the leader');
  });

  it('run a finally_ also if the time limit comes before the end of a driver', async () => {
    const { steps } = await perform(setUpWith({ singleton_driver_a: 'sleep 5', finally_b: '' }), { timeLimitMs: 1000 });
    expect(steps.slice(1)).toEqual(['ok singleton_driver_a', 'invoke finally_b', 'ok finally_b']);
  });

  it('overlap only as their prefixes allow, and are killed for an eventually_', async () => {
    const commands = {
      parallel_driver_a: 'sleep 0.5',
      serial_driver_b: 'sleep 0.2',
      anytime_c: 'sleep 99',
      eventually_d: '',
    };
    const { record, steps } = await perform(setUpWith(commands), { timeLimitMs: 4000 });
    const running: string[] = [];
    const together = new Set<string>();
    for (const [kind, name = ''] of steps.map((step) => step.split(' '))) {
      if (kind === 'invoke') running.push(name.slice(-1));
      else running.splice(running.indexOf(name.slice(-1)), 1);
      together.add(running.toSorted().join(''));
    }
    expect([...together]).toEqual(expect.arrayContaining(['aac', 'bc', 'd']));
    expect([...together].filter((each) => !/^((a{0,3}|b)c?|d)$/.test(each))).toEqual([]);
    expect(steps).toContain('info anytime_c');
    expect(record.verdict).toBe('valid');
  });

  it('find their stdin empty, and run one by one with a concurrency of 1', async () => {
    const { steps } = await perform(setUpWith({ parallel_driver_a: 'read -t 9; (($? == 1)) && sleep 0.5' }), {
      timeLimitMs: 700,
      concurrency: 1,
    });
    expect(steps.map((step) => step.split(' ')[0])).toEqual(['invoke', 'ok', 'invoke', 'ok']);
  });

  it('are a violation with their output if they fail, also when the stored run is checked again', async () => {
    const environment = setUpWith({ first_a: 'echo before; echo no table >&2; exit 4', anytime_b: '' });
    const record = await run({ system: 'tally' }, environment);
    expect(firstFailureOf(record)).toEqual({
      rule: 'command-failed',
      checker: 'test-commands',
      place: 'main/first_a: exited with 4',
    });
    expect(record.narrative[0]).toMatch(/^main\/first_a on client exited with 4 at .*: “no table”\.$/);
    const folder = environment.store.open(record.id);
    expect(readFileSync(folder.file('commands.log'), 'utf8')).toContain('client main/first_a: before');
    const again = await checkRecordedRun(recordedFile(folder.file('history.ndjson')), {
      ...environment,
      budgetMs: 60_000,
    });
    expect(again.checks.filter(({ verdict }) => verdict !== 'valid').map(({ checker }) => checker)).toEqual([
      'test-commands',
    ]);
  });

  it('that give up at a broken assertion have only that failure', async () => {
    const broken = SET_UP.replace(/{.*}/, '{"antithesis_assert":{"display_type":"Unreachable","message":"no table"}}');
    const { record } = await perform(setUpWith({ singleton_driver_a: `echo starting; ${broken}; exit 1` }));
    expect(record.checks.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind))).toEqual(['broken-assertion']);
  });

  it('are no violation if a fault kills them with their node, and no finally_ follows', async () => {
    const commands = { serial_driver_a: 'sleep 0.3', finally_b: 'exit 1' };
    const { record, steps, told } = await perform(setUpWith(commands, { on: 'n1' }), {
      nemeses: KILLS,
      timeLimitMs: 2000,
    });
    expect(steps).toContain('info serial_driver_a');
    expect(record.checks[0]).toMatchObject({ checker: 'test-commands', verdict: 'valid' });
    expect(told).toContain('main/finally_b was not run, because not every command ended by itself');
  });

  it('keep what first_ has written on a node, and the program for quiet periods, when it loses power', async () => {
    const commands = {
      first_a: 'echo 1 >/assay/data/a',
      serial_driver_b: 'read a </assay/data/a && test -s $ANTITHESIS_STOP_FAULTS',
      eventually_c: '',
    };
    const nemeses = [{ name: 'power', options: { damage: 'unsynced', interval: '400ms', duration: '10ms' } }];
    const { record, steps } = await perform(setUpWith(commands, { on: 'n1' }), {
      nemeses,
      timeLimitMs: 1000,
      workloadOptions: { calm: '0s' },
    });
    expect(steps.slice(steps.indexOf('heal'))).toContain('ok serial_driver_b');
    expect(record.checks[0]).toMatchObject({ checker: 'test-commands', verdict: 'valid' });
  });

  it('say that their node has lost power, if they fail there afterwards', async () => {
    const commands = { singleton_driver_a: 'echo 1 >/tmp/a; sleep 9', eventually_b: 'test -s /tmp/a' };
    const nemeses = [{ name: 'power', options: { damage: 'unsynced', interval: '400ms', duration: '10ms' } }];
    const { record } = await perform(setUpWith(commands, { on: 'n1' }), { nemeses });
    expect(record.checks[0]?.anomalies[0]?.story[0]).toMatch(/^n1 had lost power.*--without power/);
  });

  it("refuse a nemesis's fault that cannot strike their companion", async () => {
    const environment = setUpWith({ singleton_driver_a: 'sleep 9' });
    const mine = defineNemesis({
      name: 'mine',
      description: 'Fills the disk of the client.',
      options: z.object({}),
      needs: () => ['disk-full'],
      disturbsLeader: false,
      next: () => ({ faults: [{ kind: 'disk-full', nodes: ['client'] }] }),
    });
    const catalogue = { ...environment.catalogue, nemeses: new Map([[mine.name, mine]]) };
    const nemeses = [{ name: 'mine', options: { interval: '100ms' } }];
    const { record } = await perform({ ...environment, catalogue }, { nemeses });
    expect(record.error?.message).toContain('cannot target client, which is an auxiliary machine');
  });

  it('are refused if one is not executable', async () => {
    const setUp = setUpWith({ parallel_driver_a: '', finally_b: 'exit 1' });
    chmodSync(join(setUp.folder, 'v1/main/finally_b'), 0o644);
    expect((await perform(setUp)).record.error?.message).toContain('main/finally_b on client is not executable');
  });

  it.each([
    ['kill -SEGV $$', { verdict: 'invalid', anomalies: [{ nodes: ['client'], place: 'an unknown cause (SIGSEGV)' }] }],
    ['exit 1', { verdict: 'valid', caveat: 'warning', marked: [{ reason: 'companion-exit', nodes: ['client'] }] }],
  ])("do not hide the end of a companion's own command: %s", async (end, expected) => {
    const setUp = setUpWith({ singleton_driver_a: 'sleep 1' }, { start: `${SET_UP}; ${end}` });
    const { record } = await perform(setUp, { nemeses: [] });
    expect(record.checks.find(({ checker }) => checker === 'crashes')).toMatchObject(expected);
  });

  it.each([
    ['mkdir /assay/data/a', { verdict: 'valid', marked: [{ reason: 'bad-disk' }] }],
    ['exit 1', { verdict: 'invalid' }],
  ])('may fail on a full disk only if a call has failed: %s', async (end, expected) => {
    const nemeses = [{ name: 'disk', options: { kind: 'full', target: 'all', interval: '100ms', duration: '60s' } }];
    const { record } = await perform(setUpWith({ singleton_driver_a: `sleep 3; ${end}` }, { on: 'n1' }), { nemeses });
    expect(record.checks.find(({ checker }) => checker === 'test-commands')).toMatchObject(expected);
  });

  it.each([
    ['read line <log', 'bad-disk'],
    [':', undefined],
  ])('leave a server a flipped bit as its excuse only if it has read the file: %s', async (act, reason) => {
    const script = `cd /assay/data; if test -e log; then ${act}; exit 1; fi; echo entry >log; sync; sleep 99`;
    const node = { program: '/bin/sh', command: ['sh', '-c', script], checksummedFiles: '/assay/data/log' };
    const nemeses = [
      { name: 'disk', options: { kind: 'bit-flip', target: 'all', interval: '100ms', duration: '60s' } },
    ];
    const { record } = await perform(setUpWith({ singleton_driver_a: 'sleep 3' }, { node }), { nemeses });
    expect(record.counts.faults).toHaveProperty('bit-flip');
    const marked = record.checks.flatMap((check) => check.marked ?? []);
    expect(marked.find((each) => each.reason === 'bad-disk')?.reason).toBe(reason);
  });

  it('prove nothing if they hang, or end before the first fault', async () => {
    const hung = await perform(setUpWith({ singleton_driver_a: 'echo waiting; sleep 999' }), {
      timeLimitMs: 1000,
      workloadOptions: { timeout: '2s' },
    });
    expect(hung.record.verdict).toBe('unknown');
    expect(hung.told).toMatch(/main\/singleton_driver_a on client did not end within 2.00 s without faults.*“waiting”/);
    const short = await perform(setUpWith({ singleton_driver_a: '' }), { nemeses: KILLS });
    expect(short.record.verdict).toBe('unknown');
    expect(short.told).toContain('no fault was injected while a driver command ran');
  });

  it("do not start without the set-up's event", async () => {
    const setUp = setUpWith({ parallel_driver_a: '' }, { start: 'exit 7' });
    const { record, steps } = await perform(setUp, { startTimeoutMs: 3000 });
    const message = expect.stringMatching(/the setup-complete event.*the command of client ended with exit code 7/);
    expect(record.error).toMatchObject({ code: 'not-ready', message });
    expect(steps).toEqual([]);
  });

  it('are what an error misses first, if the machines have neither a driver nor that event', async () => {
    const { record } = await perform(setUpWith({ helper_a: '' }, { start: `sleep 30; ${SET_UP}` }));
    expect(record.error).toMatchObject({ code: 'not-found', wayOut: expect.stringContaining('assay new system') });
    expect(record.durationUs).toBeLessThan(20_000_000);
  });

  it('can have all faults healed for some seconds, after which the faults go on', async () => {
    const driver = `${ASK}; sleep 2; ! ask get || exit 8; $ANTITHESIS_STOP_FAULTS 3 && ask get && sleep 2.8 && ask get && sleep 1 && ! ask get`;
    const nemeses = [{ name: 'kill', options: { target: 'all', interval: '100ms', duration: '60s' } }];
    const { steps } = await perform(setUpWith({ singleton_driver_a: driver }), { nemeses });
    expect(steps.slice(1)).toEqual(['inject', 'heal', 'inject', 'ok singleton_driver_a', 'heal']);
  });

  it('are in the schedule, which repeats the run to the microsecond', async () => {
    const environment = setUpWith({ first_a: '', parallel_driver_b: 'sleep 0.3', finally_c: 'exit 1' });
    const options = { system: 'tally', nemeses: KILLS, timeLimitMs: 2000 };
    const record = await run(options, environment);
    const found = await readFailingRun(environment.store.open(record.id), {
      rule: 'command-failed',
      checker: 'test-commands',
    });
    const again = await attemptToReproduce(found.scheduled, found.failure, environment);
    expect(again?.record.counts).toEqual(record.counts);
    expect(again?.atUs).toBe(found.atUs);
    expect(again?.record.story?.at(0)).toMatch(/: client starts main\/first_a, which exited with 0 at /);
  });

  it('start on a node that never listens on a port', async () => {
    const environment = setUpWith(
      { singleton_driver_a: '' },
      { on: 'n1', node: { program: '/bin/sleep', command: ['sleep', '99'] } },
    );
    expect((await perform(environment)).record.verdict).toBe('valid');
  });

  it('refuse by name what needs clients', async () => {
    const environment = setUpWith({ anytime_a: '' });
    await expect(perform(environment, { nodeClients: 2 })).rejects.toThrow('--node-clients needs clients');
    const options = { ...runOptions({ system: 'tally' }), backends: ['sim'], profile: 'quick' } as const;
    await expect(certify(options, environment)).rejects.toThrow('cannot use the test commands of tally');
    await expect(
      explore({ system: 'tally', systemOptions: {}, seed: 1 }, { ...environment, runs: 1, jobs: 1 }),
    ).rejects.toThrow('cannot use the test commands of tally');
  });

  it('are each run once by the doctor, which stops at one that fails', async () => {
    const commands = {
      first_a: '',
      singleton_driver_b: '',
      serial_driver_c: 'echo broken; exit 1',
      finally_d: '',
      e: '',
    };
    const steps = await examineAdapter({ system: 'tally', systemOptions: {} }, setUpWith(commands), () => {});
    expect(steps.map(({ name, result }) => `${name} ${result}`)).toEqual([
      ...['fields ok', 'set-up ok', 'names warning', 'main/first_a ok', 'main/singleton_driver_b ok'],
      ...['main/finally_d ok', 'main/serial_driver_c failed'],
    ]);
    expect(steps.at(-1)?.detail).toContain('“broken”');
  });

  it('get only faults with valid options in a hunt, however short an election is', async () => {
    const { catalogue } = setUpWith({ anytime_a: '' });
    const { target } = new RunDrawer({ system: 'tally', systemOptions: {}, nodes: 3 }, catalogue);
    for (const tempo of [0.05, 1, 10]) {
      const { nemeses } = drawFaults(target, TEST_COMMAND_FAULTS.flat(), tempo, new Random(1));
      await expect(planRun({ ...target.plain(1), nemeses }, catalogue)).resolves.toBeDefined();
    }
  });

  it('get other faults in a hunt if the drawn ones are impossible', async () => {
    const given = setUpWith({ anytime_a: '' });
    const easy = defineNemesis({
      name: 'easy',
      description: 'Kills the node.',
      options: z.object({}),
      needs: () => ['kill'],
      disturbsLeader: false,
      next: () => ({ faults: [{ kind: 'kill', nodes: ['n1'] }] }),
    });
    const picky = defineNemesis({
      ...easy,
      name: 'picky',
      needs(options) {
        if (Object(options).duration % 1000 > 0) throw new AssayError('bad-option', 'it takes only whole seconds');
        return ['kill'];
      },
    });
    const catalogue = { ...given.catalogue, nemeses: new Map([picky, easy].map((each) => [each.name, each])) };
    const options = { system: 'tally', systemOptions: {}, seed: 1 };
    const { run } = await mixedCommandRun(new RunDrawer(options, catalogue), new Random(1), 1);
    expect(run.nemeses.map(({ name }) => name)).toEqual(['easy']);
  });

  const hunting = (environment: ReturnType<typeof setUpWith>, runs: number) =>
    hunt(
      { system: 'tally', systemOptions: {}, seed: 1 },
      { ...environment, runs, pool: ON_THIS_THREAD, failFast: true, shrinks: true },
    );

  it('show a hunt an answer before the sync in its first run, with a short story', async () => {
    const { record } = await hunting(setUpWith(COUNTING, { node: { program: tally, command: ['tally', 'early'] } }), 1);
    const [failure] = record.failures ?? [];
    expect(failure).toMatchObject({ rule: 'command-failed', place: 'main/finally_count: exited with 3' });
    expect(failure?.story?.events.join('\n')).toMatch(
      /client starts main\/singleton_driver_add.*power.*client starts main\/finally_count/s,
    );
    expect(failure?.story?.events.length).toBeLessThanOrEqual(10);
  });

  it('raise no alarm in a hunt of a correct server, which says what it has run', async () => {
    const { record } = await hunting(setUpWith(COUNTING), 4);
    expect(record.verdict).toBe('valid');
    expect(describeHuntCoverage(record).slice(1, 3)).toEqual([
      'Commands: main/finally_count 4 times; main/singleton_driver_add 4 times under kill, pause and power.',
      '4 runs reached an eventually_ or finally_ command.',
    ]);
  });

  it('are named as a gap of a hunt if they never end well', async () => {
    const { record } = await hunting(setUpWith({ serial_driver_a: 'sleep 999', eventually_b: '' }), 1);
    expect(describeHuntCoverage(record)).toContain(
      'Gap: main/serial_driver_a never exited with 0, so what it checks is untested.',
    );
  });

  it('get faults that fit into a short driver in a second try, which is judged in place of the first', async () => {
    const environment = setUpWith({
      singleton_driver_a: `${ASK}; for _ in {1..20}; do ask add; read -t 0.02; done; true`,
    });
    const { record } = await hunting(environment, 2);
    expect(record.hunt?.commands?.counts['main/singleton_driver_a']).toMatchObject({ started: 2, faults: ['power'] });
    expect(record.tally).toMatchObject([
      { verdict: 'unknown', role: 'replaced', runs: 1 },
      { verdict: 'valid', role: 'drawn', runs: 1 },
    ]);

    // Half of the runs must be valid, without the first tries.
    const verdictWith = (unknown: number) => {
      const row = { verdict: 'unknown', role: 'drawn', reason: 'thin-evidence', runs: unknown } as const;
      return judgeCampaign({ ...record, tally: [...(record.tally ?? []), row] }, HUNT_RULES, environment.store).verdict;
    };
    expect([1, 2].map(verdictWith)).toEqual(['valid', 'unknown']);
  });
});
