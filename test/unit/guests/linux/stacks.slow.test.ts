import { cpSync, existsSync, mkdtempSync, statSync, symlinkSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { findInPath } from '../../../../src/backends/process/command.js';
import type { Program } from '../../../../src/core/contracts/program.js';
import { cacheFolder } from '../../../../src/core/modules/cache-folder.js';
import { type CoreDump, dumpCore } from '../../../../src/guests/linux/inspect/core.js';
import type { Inspector } from '../../../../src/guests/linux/inspect/inspector.js';
import { liveProcessesOf, type LiveProcess as Process } from '../../../../src/guests/linux/inspect/programs.js';
import { StackReader } from '../../../../src/guests/linux/inspect/stacks/reader.js';
import { describeStacks } from '../../../../src/guests/linux/inspect/stacks/text.js';
import type { DebuggerStop } from '../../../../src/guests/linux/process.js';
import { compileTo } from '../../../support/compile.js';
import { buildInspected, inspect, lineOf } from '../../../support/inspected.js';
import { buildFolder, lacksSupervisor, lacksTool } from '../../../support/native.js';
import { nightly, sized } from '../../../support/nightly.js';
import { lacksCargo, lacksPackages } from '../../../support/requirements.js';

const SOURCES = 'native/inspected';
const LACKS_TOKIO = lacksPackages() || (await lacksCargo());

type When = number | ((stop: DebuggerStop) => boolean);
const atDeath: When = (stop) => stop.kind === 'dies' && stop.isOfFirst;
const atLog =
  (text: string): When =>
  (stop) =>
    stop.kind === 'output' && Buffer.from(stop.bytes).includes(text);

/** Looks once: after so many milliseconds, or at the first stop that fits. */
async function lookAt<Seen>(program: Program, when: When, look: (inspector: Inspector) => Seen): Promise<Seen> {
  const seen: Seen[] = [];
  const once = (inspector: Inspector): void => void (seen.length === 0 && seen.push(look(inspector)));
  const looks =
    typeof when === 'number'
      ? { ms: when, between: once }
      : { ms: 2000, atStop: (inspector: Inspector, stop: DebuggerStop) => void (when(stop) && once(inspector)) };
  // After a dump, the node has lost its supervisor.
  await inspect(program, looks).catch((error: Error) => expect(error.message).toMatch('lost its supervisor'));
  expect(seen).toHaveLength(1);
  return seen[0] as Seen;
}

/** With one space between columns, and without the folders of files. */
function stacksOf(program: Program, when: When, all = false): Promise<string> {
  return lookAt(program, when, (inspector) => {
    const { stacks, notes } = new StackReader({ all, mayDump: true }).read(inspector);
    const ofNode = stacks.map((stack) => ({ ...stack, node: 'n1' }));
    const text = [...describeStacks(ofNode, all), ...notes].join('\n');
    return text.replace(/^ +| \S+\/(?=[\w.]+:\d+$)/gm, (found) => (found.endsWith('/') ? ' ' : '')).replace(/ +/g, ' ');
  });
}

/** A frame at the line of a source that ends with `line of LABEL`. */
const framesIn = (source: string) => (name: string, label: string) =>
  `${name} ${basename(source)}:${lineOf(source, label)}`;

describe.skipIf(await lacksSupervisor())('a stopped program', () => {
  const folder = buildFolder();
  const coreOf = (program: Program, when: When, name: string): Promise<CoreDump> =>
    lookAt(program, when, (inspector) => dumpCore(liveProcessesOf(inspector)[0] as Process, join(folder, name)));

  describe('in optimised C', () => {
    const at = framesIn('inspected.c');
    let file: string;
    beforeAll(async () => {
      file = await buildInspected(folder);
    });

    describe.skipIf(lacksTool('gdb'))('with gdb', () => {
      it.each([
        ['segv', 'is killed by SIGSEGV', `${at('store', 'store')}\n${at('act', 'segv')}`],
        ['assert', 'is killed by SIGABRT', `assert_fail\n${at('act', 'assert')}`],
        ['exit', 'exits with 3', `exit\n${at('act', 'exit')}`],
      ])('shows the faulty line first, and equal stacks once: %s', async (how, end, frames) => {
        const text = await stacksOf({ file, args: [how] }, atDeath);
        expect(text).toMatch(new RegExp(`^n1: thread \\d+ "inspected" ${end}\n${frames}\nmain `));
        expect(text).toMatch(
          new RegExp(
            `\nn1×3: each thread "worker" waits in futex\npthread_mutex_lock\n${at('await_lock', 'await_lock')}\n`,
          ),
        );
      });

      it('has a small core, in which gdb finds the signal, variables, the heap and a mapped file', async () => {
        const { gdb } = await coreOf({ file, args: ['segv'] }, atDeath, 'c.core');
        const commands = ['p term', 'p heap', 'p heap[1 << 24]', 'p mapped', 'p $_siginfo.si_code', 'info threads'];
        const { stdout } = await execa('gdb', ['-batch', '-nx', ...gdb, ...commands.flatMap((each) => ['-ex', each])]);
        expect(stdout).toMatch(/terminated with signal SIGSEGV/);
        expect(stdout).toMatch(/= 7\n.*"in the heap"\n.*= 0 '\\000'\n.*"in a file"\n.*= 1\n/);
        expect(stdout.match(/^[* ] \d+ .*LWP/gm)).toHaveLength(5);
        // The program has mapped more than 1 GiB.
        expect(statSync(join(folder, 'c.core')).size).toBeLessThan(5e6);
      });

      it('shows guessed stacks if no core can be written for it, and says so', async () => {
        const { stacks, notes } = await lookAt({ file, args: ['segv'] }, atDeath, (inspector) => {
          vi.stubEnv('TMPDIR', join(folder, 'missing'));
          return new StackReader({ all: false, mayDump: true }).read(inspector);
        }).finally(() => vi.unstubAllEnvs());
        expect(stacks[0]?.frames[0]).toMatchObject({ name: 'store', line: lineOf('inspected.c', 'store') });
        expect(notes).toEqual([expect.stringMatching(/could not write a core dump to .*missing: ENOENT.* guessed/)]);
      });
    });

    it('leaves no part of a core on a full disk', async () => {
      const path = join(folder, 'full.core');
      symlinkSync('/dev/full', path);
      await lookAt({ file, args: ['read'] }, 50, (inspector) =>
        expect(() => dumpCore(liveProcessesOf(inspector)[0] as Process, path)).toThrow('ENOSPC'),
      );
      expect(existsSync(path)).toBe(false);
    });

    it('shows guessed stacks without gdb, and says what to install', async () => {
      const tools = mkdtempSync(join(folder, 'tools-'));
      symlinkSync(findInPath('addr2line') as string, join(tools, 'addr2line'));
      const text = await lookAt({ file, args: ['segv'] }, atDeath, (inspector) => {
        vi.stubEnv('PATH', tools);
        return new StackReader({ all: false, mayDump: true }).read(inspector);
      }).finally(() => vi.unstubAllEnvs());
      const named = text.stacks.map(({ frames }) =>
        frames.flatMap(({ owner, name, line }) => (owner === 'program' && line ? `${name}:${line}` : [])),
      );
      expect(named[0]?.slice(0, 2)).toEqual([
        `store:${lineOf('inspected.c', 'store')}`,
        `act:${lineOf('inspected.c', 'segv')}`,
      ]);
      expect(named[1]).toContain(`await_lock:${lineOf('inspected.c', 'await_lock')}`);
      expect(text.notes).toEqual([expect.stringMatching(/^There is no gdb, .* guessed.*apt install gdb/)]);
    });
  });

  describe.skipIf(lacksTool('gdb'))('in another compiled language', () => {
    it.skipIf(lacksTool('c++'))('shows the line that has thrown an uncaught exception of C++', async () => {
      const at = framesIn('thrower.cpp');
      const args = ['-O2', '-g', 'thrower.cpp'];
      const file = await compileTo(join(folder, 'thrower'), { compiler: 'c++', args, folder: SOURCES });
      const text = await stacksOf({ file, args: [] }, atDeath);
      expect(text).toContain(`SIGABRT\nstd::vector<…>::at\n${at('raft::entry_at<…>', 'at')}\n${at('main', 'main')}`);
    });

    it.skipIf(lacksTool('rustc'))('shows the line of a panic of Rust while it is logged', async () => {
      const at = framesIn('panicker.rs');
      const args = ['-O', '-g', 'panicker.rs'];
      const file = await compileTo(join(folder, 'panicker'), { compiler: 'rustc', args, folder: SOURCES });
      const text = await stacksOf({ file, args: [] }, atLog('panicked'));
      expect(text).toContain(`panic_bounds_check\n${at('panicker::entry_at', 'at')}\n${at('panicker::main', 'main')}`);
    });
  });

  describe.skipIf(LACKS_TOKIO)('in Rust with tokio', () => {
    const at = (name: string): string => framesIn('tasks/src/main.rs')(`tasks::${name}`, name.replace(/.*::/, ''));
    const build = async (flags: string): Promise<string> => {
      const [target, file] = [join(cacheFolder(), 'test-guests/cargo'), join(folder, `tasks${flags}`)];
      const args = ['rustc', '--locked', '--target-dir', target, '--', ...flags.split(' ')];
      await execa('cargo', args, { cwd: resolve('test/guests', SOURCES, 'tasks'), env: { CARGO_INCREMENTAL: '0' } });
      cpSync(join(target, 'debug/tasks'), file);
      return file;
    };

    it.each(sized(['-Copt-level=3'], ['-Copt-level=0', '-Copt-level=3']))(
      'shows where each task waits, and none that has ended: %s',
      async (flags) => {
        const file = await build(flags);
        for (const args of [[], ['one-thread']]) {
          const text = await stacksOf({ file, args }, 50);
          const tasks = text
            .trim()
            .split('\n\n')
            .filter((stack) => /^\S+ (each )?task /.test(stack));
          const chosen = `select!\n${at('choose')}`;
          const received = `tokio::sync::oneshot::Receiver\n${at('receive')}`;
          expect(tasks.map((stack) => stack.replace(/task \d+/, 'task N'))).toEqual([
            `n1×3: each task waits\ntokio::sync::mutex::Mutex<…>::lock\n${at('Store::save')}\n${at('work')}`,
            ...(process.arch === 'x64'
              ? [`n1: task "block_on" waits\ncore::future::pending::Pending\n${at('serve')}`]
              : []),
            `n1: task N waits\n${received}\ntokio::time::timeout::Timeout\n${at('call')}`,
            `n1: task N waits, in branch 1 of 2\ntokio::time::sleep::Sleep\n${at('tick')}\n${chosen}`,
            `n1: task N waits, in branch 2 of 2\n${received}\n${chosen}`,
          ]);
        }
      },
    );

    it('says which line of Cargo.toml it needs, and until then names what was spawned', async () => {
      const file = await build('-Cdebuginfo=1');
      const advice = /cannot tell where .*tasks wait.*`debug = true`.*Cargo\.toml/;
      const text = await stacksOf({ file, args: [] }, 50);
      expect(text).toContain('n1×3: each task waits\ntasks::work\n');
      expect(text).not.toContain('tasks::gone');
      expect(text).toMatch(advice);
      await execa('objcopy', ['--strip-all', file, `${file}-bare`]);
      expect(await stacksOf({ file: `${file}-bare`, args: [] }, 50)).toMatch(advice);
    });
  });

  describe.skipIf(lacksTool('go'))('in Go', () => {
    const at = framesIn('go/main.go');
    const build = (name: string, ...args: string[]) =>
      compileTo(join(folder, name), { compiler: 'go', args, folder: `${SOURCES}/go` });
    const workers = `n1×3: each goroutine waits\nsync.(*Mutex).Lock\n${at('main.awaitLock', 'await_lock')}\n${at('main.work', 'work')}\n`;

    // On x64 the linker alone can make a PIE, and Go need not compile its runtime again.
    it.each(['-ldflags=-s -w', sized(process.arch === 'x64', false) ? '-ldflags=-buildmode=pie' : '-buildmode=pie'])(
      'shows its goroutines, with the line of a panic first: %s',
      async (flag) => {
        const text = await stacksOf({ file: await build('go', flag), args: ['panic'] }, atDeath);
        expect(text).toContain(
          `n1: goroutine 1 exits with 2\nruntime.sigpanic\n${at('main.store', 'store')}\n${at('main.act', 'panic')}\n`,
        );
        expect(text).toContain(workers);
        expect(text).not.toContain('runtime.gopark');
      },
    );

    it("shows a goroutine in a call, and the runtime's own if all are wanted", async () => {
      const text = await stacksOf({ file: await build('go', '-ldflags=-s -w'), args: ['read'] }, 50, true);
      expect(text).toMatch(new RegExp(`goroutine 1 waits in read on descriptor 0\n(.+\n)+${at('main.act', 'read')}`));
      expect(text).toMatch(/\nruntime\.bgsweep (.|\n)*\nruntime\.sysmon /);
    });

    // The experiment makes Go compile its library anew.
    nightly(it)('shows a goroutine whose stack is being moved, and a leaked one', async () => {
      const env = { GOEXPERIMENT: 'goroutineleakprofile' };
      // Only Go 1.26 and newer find leaks.
      const findsLeaks = !(await execa('go', ['list', 'runtime'], { env, reject: false })).failed;
      const file = await compileTo(join(folder, 'states'), {
        compiler: 'go',
        args: [],
        folder: `${SOURCES}/go/states`,
        ...(findsLeaks && { env }),
      });
      const text = await stacksOf({ file, args: [] }, atLog('out of memory'));
      expect(text).toMatch(/goroutine 1 .*\n(.+\n)?main\.grow/);
      expect(text).toMatch(findsLeaks ? /waits for ever\n(.+\n)?main\.leak/ : /main\.leak/);
    });

    it.skipIf(lacksTool('dlv'))('has a core in which Delve lists the goroutines', async () => {
      const { delve } = await coreOf({ file: await build('go-for-delve'), args: ['read'] }, 50, 'go.core');
      expect(delve?.hasInformation).toBe(true);
      const input = 'goroutines -t\nprint main.term\nquit\n';
      const { stdout } = await execa('dlv', [...(delve?.args ?? []), '--allow-non-terminal-interactive'], {
        input,
        env: { XDG_CONFIG_HOME: folder },
      });
      expect(stdout.match(/ in main\.work\n/g)).toHaveLength(3);
      expect(stdout).toMatch(/ in main\.act\n(.|\n)*\b7\n/);
    });
  });

  describe.skipIf(lacksTool('python3'))('in Python', () => {
    const at = framesIn('inspected.py');
    const file = resolve('test/guests', SOURCES, 'inspected.py');

    it('prints its own stacks, between turns', async () => {
      const text = await stacksOf({ file, args: ['read'] }, 2000);
      expect(text).toContain(`waits in read on descriptor 0\n${at('act', 'read')}\n`);
      expect(text).toMatch(
        new RegExp(`n1×3: each thread "python[\\d.]*" waits in futex\n${at('await_lock', 'await_lock')}\n`),
      );
    });

    it('prints them at a fatal signal too', async () => {
      const text = await stacksOf({ file, args: ['segv'] }, atDeath);
      expect(text).toContain(`is killed by SIGSEGV\nstring_at\n${at('act', 'segv')}\n`);
    });
  });

  it.skipIf(lacksTool('javac'))('in Java prints its own stacks, as they are in the middle of a turn', async () => {
    const at = framesIn('Inspected.java');
    await execa('javac', ['-d', folder, resolve('test/guests', SOURCES, 'Inspected.java')]);
    const text = await stacksOf({ file: 'java', args: ['-cp', folder, 'Inspected'] }, atLog('awake'));
    expect(text).toMatch(
      new RegExp(`^n1: thread \\d+ "main" runs in write\nPrintStream.println\n${at('Inspected.main', 'log')}\n`),
    );
    expect(text).toMatch(
      new RegExp(`\nn1×3: each .* waits for the lock of a .*Inspected\n${at('Inspected.run', 'await_lock')}\n`),
    );
  });
});
