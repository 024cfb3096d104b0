import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { onTestFailed, onTestFinished, TestRunner } from 'vitest';
import { PROGRAM_FLAGS } from './compiler-flags.js';
import { IS_NIGHTLY } from './nightly.js';

export const PACKAGE_ROOT = fileURLToPath(new URL('../..', import.meta.url));
export const MAIN = join(PACKAGE_ROOT, 'dist', 'src', 'cli', 'main.js');

/** An environment in which the program's clocks run 30 times slower, so that a busy machine trips no time limit. */
export const SLOW_CLOCK = { NODE_OPTIONS: `--require "${join(PACKAGE_ROOT, 'test/support/slow-clock.cjs')}"` };

/** Node's flags for a test that `assay new` has written. The default reporter depends on the version of Node. */
export const NODE_TEST = ['--import', 'assay/typescript', '--test', '--test-reporter=tap'];

export interface Ended {
  readonly exitCode?: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** Among the arguments of `run`: Assay may repeat an inconclusive run, as it does for users. The program does not get it. */
export const MAY_REPEAT = '--may-repeat';

/**
 * Adds `--once` to `assay run`, unless it has {@link MAY_REPEAT}: a repeat runs for 20 s or more, and few tests look at it.
 * At night, commands stay as users type them.
 */
export function onceByDefault(args: readonly string[]): readonly string[] {
  if (args.includes(MAY_REPEAT)) return args.filter((each) => each !== MAY_REPEAT);
  if (IS_NIGHTLY || args[0] !== 'run' || args.includes('--once')) return args;
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  return [...args.slice(0, end), '--once', ...args.slice(end)];
}

/** Runs the built program without colours, {@link onceByDefault}. The promise resolves whatever the exit code is. */
export function assay(folder: string, args: readonly string[], environment: Readonly<Record<string, string>> = {}) {
  const running = execa(process.execPath, [...PROGRAM_FLAGS, MAIN, ...onceByDefault(args)], {
    cwd: folder,
    reject: false,
    all: true,
    env: { NO_COLOR: '1', CI: 'true', ASSAY_DEBUG: '0', ...environment },
  });
  // If the test fails early, the program must not continue.
  if (TestRunner.getCurrentTest()) onTestFinished(() => void running.kill('SIGKILL'));
  void running.then(tellIfTestFails(args));
  return running;
}

const lastCommands = new WeakMap<object, string>();

/**
 * Returns a function that takes the end of a command. If the test fails, its error tells how its last command ended.
 * That is in the first line, because a log of CI ends with only those.
 */
export function tellIfTestFails(args: readonly string[]): (ended: Ended) => void {
  const test = TestRunner.getCurrentTest();
  if (!test) return () => {};
  onTestFailed(() => {
    const [error] = test.result?.errors ?? [];
    const last = lastCommands.get(test);
    if (!error || !lastCommands.delete(test)) return;
    for (const field of ['message', 'stack'] as const)
      error[field] = error[field]?.replace(/$/m, () => ` (${last})`) ?? '';
  });
  return ({ exitCode, stderr }) => {
    const end = stderr.replace(/\s+/g, ' ').slice(-1000);
    lastCommands.set(test, `\`assay ${args.join(' ')}\` exited with ${exitCode}, and its stderr ends with: ${end}`);
  };
}

/** Sends a signal. execa's own `kill` would not wait for the program's clean-up. */
export function sendSignal({ pid }: ReturnType<typeof assay>, signal: NodeJS.Signals): void {
  if (pid === undefined) throw new Error('the program has not started');
  process.kill(pid, signal);
}

/** Waits until a started program has printed something that matches, and returns what it printed so far. */
export async function untilOutput(running: { readonly all: Readable }, pattern: RegExp): Promise<string> {
  let text = '';
  return await new Promise<string>((resolve, reject) => {
    running.all.on('data', (chunk: Buffer) => {
      text += chunk.toString();
      if (pattern.test(text)) resolve(text);
    });
    running.all.on('end', () => reject(new Error(`it ended without printing ${pattern}:\n${text}`)));
  });
}

/** An empty folder that is removed after the test. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'assay-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Links this checkout into the folder's `node_modules`, in place of `npm install assay`. */
export function installAssay(folder: string): void {
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(PACKAGE_ROOT, join(folder, 'node_modules/assay'));
}
