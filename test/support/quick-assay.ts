import type { EventEmitter } from 'node:events';
import { cpSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { inject, vi } from 'vitest';
import { IS_NIGHTLY } from './nightly.js';
import { assay, type Ended, onceByDefault, PACKAGE_ROOT, tellIfTestFails, temporaryFolder } from './program.js';
import { warmThreads } from './warm-threads.js';

/**
 * Runs a command of the built program in this process, which saves the second that a new process takes to load its
 * modules. At night it starts a process instead. Use it only for one command at a time, and without signals or standard
 * input. A user's file is imported once, so it must not change afterwards. A user's protocol needs a process of its own,
 * because Assay follows its callbacks with a hook that slows all later tests. So does an archive, which stays open.
 */
export async function quickAssay(
  folder: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<Ended> {
  if (IS_NIGHTLY) return await assay(folder, args, environment);
  const program: typeof import('../../src/cli/program.js') = await import(
    join(PACKAGE_ROOT, 'dist/src/cli/program.js')
  );
  using _handlers = listenersRestored(process, 'uncaughtException');
  using _threads = warmThreads();
  using stdout = captured(process.stdout);
  using stderr = captured(process.stderr);
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  process.chdir(folder);
  try {
    const exitCode = await program.runCommandLine(onceByDefault(args));
    const ended = { exitCode, stdout: stdout.text(), stderr: stderr.text() };
    tellIfTestFails(args)(ended);
    return ended;
  } finally {
    process.chdir(PACKAGE_ROOT);
    vi.unstubAllEnvs();
  }
}

/** A command that several tests ask about. It runs when the first one asks, and each gets its own copy of the folder. */
export function sharedAssay(args: readonly string[]): () => Promise<Ended & { readonly folder: string }> {
  let original: string | undefined;
  let running: Promise<Ended> | undefined;
  return async () => {
    original ??= mkdtempSync(join(inject('sharedFolder'), 'command-'));
    running ??= quickAssay(original, args);
    const { exitCode, stdout, stderr } = await running;
    const folder = temporaryFolder();
    cpSync(original, folder, { recursive: true, verbatimSymlinks: true });
    return { exitCode, stdout, stderr, folder };
  };
}

/** Collects what is written to the stream. Like execa, it drops the last line break. */
function captured(stream: NodeJS.WriteStream): Disposable & { text(): string } {
  const listeners = listenersRestored(stream, 'error');
  const write = vi.spyOn(stream, 'write').mockReturnValue(true);
  return {
    text: () =>
      write.mock.calls
        .map(([chunk]) => chunk)
        .join('')
        .replace(/\n$/, ''),
    [Symbol.dispose]() {
      write.mockRestore();
      listeners[Symbol.dispose]();
    },
  };
}

/**
 * On disposal, removes the listeners that were added since the call. The program never removes its own, because it
 * expects its process to exit.
 */
function listenersRestored(emitter: EventEmitter, event: string): Disposable {
  const before = emitter.listeners(event);
  return {
    [Symbol.dispose]() {
      for (const each of emitter.listeners(event)) if (!before.includes(each)) emitter.off(event, each as () => void);
    },
  };
}
