import { readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOptions } from 'assay';
import { describe, expect, it } from 'vitest';
import { WAL_FILE } from '../../../../../src/consensus/node/wal.js';
import type { System } from '../../../../../src/core/contracts/system.js';
import { AssayError } from '../../../../../src/core/kernel/errors.js';
import { Inspector } from '../../../../../src/guests/linux/inspect/inspector.js';
import type { NativeProcess } from '../../../../../src/guests/linux/process.js';
import type { RunOptions } from '../../../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import {
  type DebugTool,
  linuxProcessOf,
  type ReplayEnding,
  type StoppedReplay,
} from '../../../../../src/run/diagnosis/debug/debug-tool.js';
import { execTool } from '../../../../../src/run/diagnosis/debug/exec.js';
import { filesTool } from '../../../../../src/run/diagnosis/debug/files/files-tool.js';
import { replayForOutcome } from '../../../../../src/run/diagnosis/debug/outcome.js';
import { parseStopPoint, resolveMoment, type StopPoint } from '../../../../../src/run/diagnosis/debug/stop-point.js';
import { replayTo } from '../../../../../src/run/diagnosis/debug/watched-replay.js';
import raftSystem from '../../../../../src/systems/raft.js';
import { DURABLE_RAFT } from '../../../../support/durable-raft.js';
import { NATIVE_GUESTS } from '../../../../support/linux-guests.js';
import { buildFolder, compileC, lacksSupervisor, lacksTool } from '../../../../support/native.js';
import { temporaryFolder } from '../../../../support/program.js';

const catalogue = await loadCatalogue(NATIVE_GUESTS);
const environment = { catalogue, onProgress: () => {}, signal: new AbortController().signal, hashed: true };
const lacksLinux = (await lacksSupervisor()) || lacksTool('cc');
const bin = lacksLinux ? '' : await compileC('keeper.c', buildFolder());

const POWER = { name: 'power', options: { target: 'all', interval: '450ms', duration: '100ms', damage: 'unsynced' } };
const POWER_AT_FOURTH = {
  name: 'power',
  options: { ...POWER.options, at: 'note', entry: 4, interval: '1ms', rounds: 1 },
};

function keeper(end: string, more: Partial<RunOptions> = {}): RunOptions {
  return runOptions({ system: 'keeper', systemOptions: { bin, end }, nodes: 1, timeLimitMs: 1000, rate: 10, ...more });
}

function at(text: string, more: { node?: string; nth?: number } = {}): StopPoint {
  return parseStopPoint({ at: text, ...more }) as StopPoint;
}

/** The stop, with the call that its thread is in and the journal of its node. */
async function stopAt(moment: StopPoint, options: RunOptions) {
  let seen: (StoppedReplay & { call: string | undefined; journal: string }) | undefined;
  const look: DebugTool = {
    atMoment(stop, replay) {
      const inspector = new Inspector(linuxProcessOf(replay.node(stop.nodes[0] ?? 'n1', '')) as NativeProcess);
      const threads = inspector.threads();
      const journal = inspector.about(stop.thread ?? threads[0]?.id ?? 0, 'root/assay/data/journal').toString();
      seen = { ...stop, call: threads.find(({ id }) => id === stop.thread)?.call, journal };
    },
  };
  await replayTo(moment, options, [look], environment);
  return seen;
}

/** Writes the files at the moment, and lets the replay go on to its end. */
async function lookAndGoOn(moment: StopPoint, options: RunOptions) {
  const folder = join(temporaryFolder(), 'files');
  const lines: string[] = [];
  let record: ReplayEnding | undefined;
  const goOn: DebugTool = {
    atMoment: (_, replay) => replay.goOn(),
    onEnd(whole) {
      record = whole;
    },
  };
  await replayTo(moment, options, [filesTool(folder, (line) => lines.push(line)), goOn], environment);
  const { record: plain } = await replayForOutcome(options, environment);
  expect(plain.streamHash).toBeDefined();
  expect(record?.streamHash).toBe(plain.streamHash);
  return { folder, lines: lines.join('\n'), read: (path: string) => readFileSync(join(folder, path), 'latin1') };
}

describe.skipIf(lacksLinux)('a replay of a Linux program', () => {
  it('stops as the named node enters a function for the nth time', async () => {
    expect(await stopAt(at('function:note', { node: 'n2', nth: 3 }), keeper('never', { nodes: 2 }))).toMatchObject({
      why: expect.stringMatching(/^as n2 enters `note`/),
      journal: 'entry 1\nentry 2\n',
    });
  });

  it('stops inside the write of a line of the log', async () => {
    expect(await stopAt(at('log:noted', { nth: 2 }), keeper('never'))).toMatchObject({
      why: 'as n1 logs “noted 2”',
      call: 'write',
      journal: 'entry 1\nentry 2\n',
    });
  });

  it.each([
    ['panic', 'logs why it fails', 'write'],
    ['survived-panic', 'logs why it fails', 'write'],
    ['segv', 'gets SIGSEGV', undefined],
    ['exit', 'exits', 'exit_group'],
  ])('stops at the crash "%s" as the thread %s', async (end, does, call) => {
    const moment = resolveMoment(await replayForOutcome(keeper(end), environment), { kind: 'failure' });
    expect(await stopAt(moment, keeper(end))).toMatchObject({
      why: expect.stringContaining(`as n1 ${does}, at the crash`),
      thread: expect.any(Number),
      journal: expect.stringMatching(/entry 5\n$/),
      ...(call && { call }),
    });
  });

  it.each([
    [at('function:notes'), /the function "notes", which the program does not have/],
    [at('function:take_snapshot'), /^no node enters `take_snapshot`, and the run ends at/],
    [at('log:noted 1', { nth: 1000 }), /^--nth 1000 is too high: a node logs a line with "noted 1" \d+ times/],
    [at('log:lost', { node: 'n1' }), /^n1 never logs a line with "lost"/],
    [at('1h'), /^the run ends at [\d.]+ s, before the requested moment/],
  ])('says why it never comes to %j', async (moment, message) => {
    await expect(stopAt(moment, keeper('never'))).rejects.toThrow(message);
  });

  it('has the hash of the run after its files were written from both sides of a power failure', async () => {
    const options = keeper('never', { nemeses: [POWER_AT_FOURTH] });
    const { folder, lines, read } = await lookAndGoOn(at('log:noted 3', { nth: 2 }), options);
    expect(read('n1/assay/data/journal')).toBe('entry 1\nentry 2\nentry 3\n');
    expect(lines).toContain('/assay/data/journal: 16 of 24 bytes unsynced, at 8-23');
    expect(read('n1-power-1/before/assay/data/journal')).toMatch(/^entry 1\nentry 2\nentry 3\n/);
    expect(read('n1-power-1/after/assay/data/journal')).toBe('entry 1\n');
    expect(lines).toMatch(
      /n1 lost power at [\d.]+ s\n {4}\/assay\/data\/journal: lost \d+ bytes, at 8-\d+; its size went/,
    );
    expect(read('n1/assay/data/mapped').slice(100, 106)).toBe('stored');
    expect(read('index.txt')).toContain('\n    /assay/data/mapped: 6 of 4,096 bytes unsynced, at 100-105');
    expect(readlinkSync(join(folder, 'n1/assay/data/latest'))).toBe('journal');
  });

  it('has the hash of the run after a stop at a function at which a fault holds threads', async () => {
    const stall = { name: 'stall', options: { at: 'note', interval: '100ms', duration: '50ms' } };
    const { read } = await lookAndGoOn(at('function:note', { nth: 6 }), keeper('never', { nemeses: [stall] }));
    expect(read('n1/assay/data/journal')).toMatch(/entry 5\n$/);
  });

  describe('with a command', () => {
    async function exec(
      words: readonly string[],
      typed: string[] = [],
      options = keeper('never'),
      moment = at('350ms'),
    ) {
      const result = { output: '', notes: [] as string[], code: -1 };
      const look = execTool('n1', words, {
        write(bytes) {
          result.output += Buffer.from(bytes).toString();
        },
        note: (text) => result.notes.push(text),
        read: () => typed.shift(),
        onExit(code) {
          result.code = code;
        },
      });
      await replayTo(moment, options, [look], environment);
      return result;
    }

    it('lets the server go on, but begins no further fault', async () => {
      const { output, code } = await exec(
        ['sleep 1; wc -l <journal; exit 7'],
        [],
        keeper('never', { nemeses: [POWER_AT_FOURTH] }),
        at('150ms'),
      );
      expect({ output, code }).toEqual({ output: '11\n', code: 7 });
    });

    it("copies the user's program to a node that lacks it", async () => {
      const tool = join(temporaryFolder(), 'tool');
      writeFileSync(tool, '#!/bin/sh\ntail -n "$1" journal\n');
      expect(await exec([tool, '1'])).toMatchObject({ output: 'entry 3\n', code: 0 });
    });

    it('keeps the folder and the variables from one line of a shell to the next', async () => {
      expect(await exec([], ['cd /tmp; export A=5', 'echo $A; pwd', 'false'])).toMatchObject({
        output: '5\n/tmp\n',
        code: 1,
      });
    });

    it('runs a line once that exits silently with 127, and ends the shell at `exit 3`', async () => {
      const typed = ['echo a >>/tmp/x; no-such-tool 2>/dev/null', 'cat /tmp/x', 'exit 3', 'echo late'];
      expect(await exec([], typed)).toEqual({ output: 'a\n', notes: [], code: 3 });
    });

    it('says that a program does not exist', async () => {
      expect(await exec(['no-such-tool'])).toMatchObject({
        code: 127,
        notes: [expect.stringContaining('cannot run no-such-tool')],
      });
    });

    it('gives up a command that never ends, or whose node does', async () => {
      await expect(exec(['sleep', '100'])).rejects.toThrow('did not end within 60 s');
      await expect(exec(['sleep', '1'], [], keeper('exit'))).rejects.toThrow('n1 ended before the command did');
      await expect(exec(['true'], [], keeper('exit'), at('900ms'))).rejects.toThrow('n1 is down at this moment');
    });
  });
});

describe('a replay of other nodes', () => {
  const short = { nodes: 3, timeLimitMs: 1500, rate: 20, nemeses: [POWER] };
  const raft = runOptions({ system: 'raft', ...short });

  it('has the hash of the run after the files of a reference protocol were written', async () => {
    const { read } = await lookAndGoOn({ kind: 'end', why: '', nodes: [] }, raft);
    expect(read('index.txt')).toMatch(/n3-power-1\/before\/ and after\/: n3 lost power/);
    expect(read(`n1/${WAL_FILE}`).length).toBeGreaterThan(read(`n1-power-1/after/${WAL_FILE}`).length);
  });

  it('has the hash of the run after the files of a program in JavaScript were written', async () => {
    const systemOptions = { bin: DURABLE_RAFT, args: '--bug no-fsync' };
    const options = runOptions({ system: 'maelstrom', backend: 'sim', systemOptions, ...short, timeLimitMs: 3000 });
    expect((await lookAndGoOn(at('3s'), options)).lines).toMatch(/\/assay\/data\/\S+: lost \d+ bytes/);
  });

  it('does not pass off a new error as the end of the run', async () => {
    const create = (): never => {
      throw new AssayError('plugin', 'it is broken');
    };
    const systems = new Map(catalogue.systems).set('raft', {
      ...raftSystem,
      node: { ...raftSystem.node, create },
    } as System);
    const broken = { ...environment, catalogue: { ...catalogue, systems } };
    await expect(replayTo({ kind: 'end', why: '', nodes: [] }, raft, [], broken)).rejects.toMatchObject({
      message: expect.stringMatching(/^the replay ended at [\d.]+ s, before the requested moment: it is broken/),
      wayOut: expect.stringMatching(/^To stop there: --at [\d.]+s\./),
    });
    const known = resolveMoment(await replayForOutcome(raft, broken), { kind: 'failure' });
    await expect(replayTo(known, raft, [], broken)).resolves.toBeUndefined();
  });

  it.each([
    ['function:step', 'needs a Linux program'],
    ['log:leader', 'needs a log'],
  ])('refuses the moment %s, and names those that work', async (text, message) => {
    await expect(replayTo(at(text), raft, [], environment)).rejects.toMatchObject({
      message: expect.stringContaining(message),
      wayOut: expect.stringContaining('--at 1.25s'),
    });
  });
});
