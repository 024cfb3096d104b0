import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { runRecordSchema } from '../../src/results/store/run-record.js';
import { readScheduleFile, type ScheduledRun, scheduleText } from '../../src/results/store/schedule-file.js';
import { buildFolder, compileC, lacksSupervisor } from '../support/native.js';
import { nightly } from '../support/nightly.js';
import { assay as assayProcess, SLOW_CLOCK } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const ADAPTER = `import { defineSystem, httpClient, outcomes, wholeNumber, z } from 'assay/plugin';
export default defineSystem({
  name: 'journal',
  description: 'Registers in one file.',
  options: z.object({ bin: z.string(), sync: z.string().default('late'), delay: wholeNumber(0, { min: 0 }),
    times: z.string().optional(), version: z.string().optional() }),
  offers: ['read', 'write'],
  defaultNodes: 1,
  node: {
    kind: 'guest',
    program: ({ bin }) => bin,
    command: ({ options }) => ({ command: ['journal', options.sync, String(options.delay)] }),
    clientPort: 8080,
  },
  client: (context) =>
    httpClient(context, {
      request: ({ f, key, value }) => ({ method: 'GET', path: f === 'read' ? '/' + key : '/' + key + '/' + value }),
      outcome: (status, body, { f }) =>
        status !== 200 ? outcomes.unknown('refused') : f === 'read' ? outcomes.ok(JSON.parse(body)) : outcomes.ok(),
    }),
  status: async (requests, node) => ({
    up: (await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 })).kind === 'answered',
  }),
  observation: { leaderless: true },
});`;

const FLAGS = [
  '--workload register:keys=50 --time-limit 1s --recovery 2s --rate 20 --seed 1',
  '--nemesis power:target=all,cue=ack,damage=unsynced,interval=100ms,duration=50ms,rounds=1',
];

describe.skipIf(await lacksSupervisor())('the shrunk failure of a server that answers before its sync', () => {
  const folder = buildFolder();
  let found: string;
  let shrunk: string;
  let stored: ScheduledRun;

  const assay = (...args: string[]) => quickAssay(folder, args);
  /** With this budget, `shrink` only repeats the failure and stores its schedule, for which it allows 10 s. */
  const storeSchedule = (...args: string[]) =>
    assayProcess(folder, ['shrink', ...args, '--budget', '1ms', '--jobs', '1'], SLOW_CLOCK);
  const latest = () => runRecordSchema.parse(JSON.parse(readFileSync(join(folder, 'results/latest/run.json'), 'utf8')));
  const write = (name: string, schedule: ScheduledRun['schedule'], changes: Partial<ScheduledRun> = {}) =>
    writeFileSync(join(folder, name), scheduleText({ ...stored, ...changes, schedule }));

  beforeAll(async () => {
    copyFileSync(await compileC('journal.c', folder), join(folder, 'fixed'));
    mkdirSync(join(folder, 'systems'));
    writeFileSync(join(folder, 'systems/journal.mjs'), ADAPTER);
    const { stdout, stderr } = await assay('run', 'journal', '--bin', './journal', ...FLAGS.join(' ').split(' '));
    expect(latest().verdict, stdout + stderr).toBe('invalid');
    found = latest().id;
    const shrinking = await storeSchedule(found, '--json');
    expect(JSON.parse(shrinking.stdout).smallest, shrinking.stdout + shrinking.stderr).not.toBeNull();
    shrunk = JSON.parse(shrinking.stdout).smallest.id;
    stored = await readScheduleFile(join(folder, 'results', shrunk, 'schedule.json'));
    const faults = stored.schedule.faults.map(({ after: _, ...timed }) => timed);
    write('timed.json', { ...stored.schedule, faults });
  });

  it('stores what its power failure followed, met and lost, and keeps its events with that', async () => {
    expect(stored.schedule.faults).toMatchObject([
      {
        after: { event: expect.stringMatching(/^ok: write k/) },
        met: { done: [expect.any(Number)] },
        lost: [{ node: 'n1', path: '/assay/data/journal', bytes: 32 }],
      },
    ]);
    expect((await assay('replay', shrunk)).stdout).toContain('The events are the same');
  });

  it('comes back in a slower server, because the fault waits for the acknowledgement', async () => {
    const slower = ['--delay', '3000', '--times', '1'];
    expect((await assay('replay', shrunk, ...slower)).exitCode).toBe(1);
    expect(latest().options.systemOptions.delay).toBe('3000');
    expect((await assay('replay', 'timed.json', ...slower)).stdout).toMatch(
      /did not reach the situation that triggered the bug: at the fault at .* \(power n1\), the write of k.* had not succeeded.\nThat does not prove a fix/,
    );
  });

  it('shrinks again after its fault has moved', async () => {
    await assay('replay', shrunk, '--delay', '3000', '--times', '1');
    const { stdout, exitCode } = await storeSchedule('latest');
    expect(exitCode, stdout).toBe(1);
  });

  it('is not said to be gone if its schedule names no violation, and takes options that are named like flags', async () => {
    write('unnamed.json', { ...stored.schedule, shows: undefined });
    await assay('replay', 'unnamed.json');
    const { stdout, exitCode } = await assay('replay', 'latest', '--system-times', '7', '--version', '2');
    expect(stdout).not.toContain('did not lead to');
    expect(exitCode).toBe(1);
    expect(latest().options.systemOptions).toMatchObject({ times: '7', version: '2' });
  });

  it('is compared by what it lost, if the disk did not allow its aim', async () => {
    const lost = [{ node: 'n1', path: '/assay/data/journal', bytes: 999 }];
    const faults = stored.schedule.faults.map(({ after: _, met: __, ...each }) => ({ ...each, lost }));
    write('missed.json', { ...stored.schedule, faults });
    await assay('replay', 'missed.json');
    const { stdout } = await assay('replay', 'latest', '--sync', 'first', '--times', '1');
    expect(stdout).toContain('lost nothing of journal; in the failing run it lost 32 bytes');
  });

  it('says that the fixed server came to the same moment, and lost nothing', async () => {
    const { stdout } = await assay('replay', shrunk, '--bin', './fixed', '--sync', 'first', '--times', '3');
    expect(stdout).toMatch(
      /reached the situation that triggered the bug: .* had succeeded.* n1 lost nothing of journal/,
    );
    expect(stdout).toContain(
      'No violation in 2 runs with slightly different timing.\nThat suggests that the bug is fixed.',
    );
    expect(latest().options.systemOptions).toMatchObject({ bin: './fixed', sync: 'first' });
  });

  it('is found again nearby if the plain replay misses it', async () => {
    // With quicker connections, the answer still leaves before the fault.
    const { stdout, exitCode } = await assay('replay', 'timed.json', '--delay', '1000', '--times', '30');
    expect(stdout).toMatch(
      /The run did not reach the situation that triggered the bug.*With slightly different timing .* the failure is still there/s,
    );
    expect(exitCode).toBe(1);
    expect((await assay('replay', 'latest', '--times', '1')).exitCode).toBe(1);
  });

  it('keeps the exit code of its replay, unless tries are asked for and show a violation', async () => {
    const { schedule } = await readScheduleFile(join(folder, 'timed.json'));
    const slower = { systemOptions: { ...stored.systemOptions, delay: '1000' } };
    write('slower.json', schedule, slower);
    const plain = await assay('replay', 'slower.json');
    expect(plain.stdout).not.toContain('different timing');
    expect(plain.exitCode).not.toBe(1);

    write('other.json', { ...schedule, shows: { rule: 'crash', checker: 'crashes' } }, slower);
    const { stdout, exitCode } = await assay('replay', 'other.json', '--times', '6');
    expect(stdout).toMatch(/there is another violation, .*: npx --no assay replay .*No crash in 5 runs/s);
    expect(exitCode).toBe(1);
  });

  it('is compared by its history if it has no schedule, and prove-fix takes the same options', async () => {
    const { stdout } = await assay('replay', found, '--sync', 'first');
    expect(stdout).toContain('The run reached the situation that triggered the bug');
    expect(stdout).toMatch(/npx --no assay prove-fix \S+ --sync first/);
    const proof = await assay('prove-fix', found, '--sync', 'first', '--runs', '1', '--jobs', '1', '--json');
    const { command, runs } = JSON.parse(proof.stdout).campaign;
    expect(command).toMatch(/ --sync first$/);
    expect(runs).toHaveLength(2);
    expect(runs).not.toContainEqual(expect.objectContaining({ verdict: 'invalid' }));
  });

  it('is not said to be fixed by a run that missed its situation, nor by the same program', async () => {
    // Only the history of the run tells what these faults met.
    const faults = stored.schedule.faults.map(({ after: _, met: __, ...each }) => each);
    write('bare.json', { ...stored.schedule, faults, shows: undefined });
    const bare = await assay('replay', 'bare.json', '--json');
    expect(bare.exitCode, bare.stderr).toBe(1);
    expect((await assay('replay', JSON.parse(bare.stdout).id, '--delay', '3000', '--times', '1')).stdout).toMatch(
      /did not reach the situation that triggered the bug.*That does not prove a fix/s,
    );
    const harmless = stored.schedule.faults.map(({ lost: _, met, ...each }) => ({
      ...each,
      fault: { kind: 'pause', nodes: ['n1'] } as const,
      met: { done: met?.done ?? [] },
    }));
    write('harmless.json', { ...stored.schedule, faults: harmless });
    expect((await assay('replay', 'harmless.json')).stdout).toMatch(
      /The run reached the situation.*That does not prove a fix.*The program is the same/s,
    );
  });

  nightly(it)(
    'is proved gone by its schedule, against the measured old program, but not by a slower server',
    async () => {
      const file = join('results', shrunk, 'schedule.json');
      const prove = (...flags: string[]) => assay('prove-fix', file, ...flags, '--seed', '1', '--jobs', '1');
      const fixed = await prove('--bin', './fixed', '--sync', 'first');
      expect(fixed.stderr).toMatch(
        /\d+ attempts must reach the situation that triggered the bug, without failing. These attempts take at least/,
      );
      expect(fixed.stdout.replaceAll('\n', ' ')).toMatch(
        /lost-write is gone\..* That rules out a tenth of the old rate\. Before the change, the failure occurred in/,
      );
      expect(fixed.exitCode).toBe(0);
      const slower = await prove('--delay', '3000');
      expect(slower.stdout).toContain('lost-write is still there');
      expect(slower.exitCode).toBe(1);
    },
  );

  it('tells how often it occurs with other timings', async () => {
    const { stdout, exitCode } = await assay('replay', shrunk, '--times', '3');
    expect(stdout).toMatch(/With different timings, lost-write occurred in [12] of 2 attempts/);
    expect(exitCode).toBe(1);
  });

  it.each(['replay', 'debug', 'prove-fix'])('%s refuses an option that the system lacks', async (command) => {
    const { stderr, exitCode } = await assay(command, found, '--source', '.');
    expect(stderr).toContain('system journal has no option --source');
    expect(exitCode).toBe(254);
  });
});
