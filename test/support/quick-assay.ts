import type { EventEmitter } from 'node:events';
import { join } from 'node:path';
import { vi } from 'vitest';
import { IS_NIGHTLY } from './nightly.js';
import { assay, PACKAGE_ROOT } from './program.js';

interface Ended {
  readonly exitCode?: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs a command of the built program in this process, which saves the second that a new process takes to load its
 * modules. At night it starts a process instead. Use it only for one command at a time, and without signals, standard
 * input or a user's plugins.
 */
export async function quickAssay(folder: string, args: readonly string[]): Promise<Ended> {
  if (IS_NIGHTLY) return await assay(folder, args);
  const program: typeof import('../../src/cli/program.js') = await import(
    join(PACKAGE_ROOT, 'dist/src/cli/program.js')
  );
  using _handlers = listenersRestored(process, 'uncaughtException');
  using stdout = captured(process.stdout);
  using stderr = captured(process.stderr);
  process.chdir(folder);
  try {
    return { exitCode: await program.runCommandLine(args), stdout: stdout.text(), stderr: stderr.text() };
  } finally {
    process.chdir(PACKAGE_ROOT);
  }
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
