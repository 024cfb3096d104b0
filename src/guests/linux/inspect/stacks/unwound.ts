// The stacks of threads, as gdb unwinds them in a core.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { findInPath } from '../../../../backends/process/command.js';
import { dumpCore } from '../core.js';
import type { Thread } from '../inspector.js';
import type { LiveProcess } from '../programs.js';
import { guessedFrames } from './guessed.js';
import { type Frame, MAX_FRAMES, nativeFrame, type ProcessStacks, stackOfThread } from './stack.js';

/** gdb runs no script of the program or the user, and asks no server. */
const SETTINGS = ['auto-load off', 'debuginfod enabled off', 'libthread-db-search-path /dev/null'];
const LONGEST_MS = 120_000;

const GUESSED = 'so these stacks are guessed, and may include calls that have already returned';

/** @param threads some of the program's */
export function nativeStacks(program: LiveProcess, threads: readonly Thread[]): ProcessStacks {
  if (threads.length === 0) return { stacks: [], notes: [] };
  const gdb = findInPath('gdb');
  const { frames, failure } = gdb === undefined ? { frames: undefined } : unwind(gdb, program, threads);
  const stacks = (frames ?? guessedFrames(program, threads)).map((each, at) =>
    stackOfThread(program, threads[at] as Thread, each),
  );
  const own = stacks.flatMap((stack) => stack.frames).filter(({ owner }) => owner === 'program');
  const lacksLines = !program.language && own.length > 0 && own.every(({ line }) => line === undefined);
  const notes = [
    ...(gdb === undefined ? [`There is no gdb, ${GUESSED}. Install gdb (Debian: apt install gdb).`] : []),
    ...(failure === undefined ? [] : [`gdb has failed (${failure}), ${GUESSED}.`]),
    ...(lacksLines
      ? [`${program.executable?.path} has no line information. Build it with -g, and do not strip it.`]
      : []),
  ];
  return { stacks, notes };
}

function unwind(
  gdb: string,
  program: LiveProcess,
  threads: readonly Thread[],
): { frames?: Frame[][]; failure?: string } {
  let folder: string | undefined;
  try {
    folder = mkdtempSync(join(tmpdir(), 'assay-core-'));
    // gdb numbers the threads in the order of the core. An answer begins with the number that its command began with.
    const commands = threads.map((thread) => {
      const command = `-stack-list-frames --thread ${program.threads.indexOf(thread) + 1} 0 ${MAX_FRAMES - 1}`;
      return `interpreter-exec mi "${thread.id}${command}"`;
    });
    const args = [
      ...['-batch', '-nx', ...SETTINGS.flatMap((setting) => ['-iex', `set ${setting}`])],
      ...dumpCore(program, join(folder, 'core')).gdb,
      ...commands.flatMap((command) => ['-ex', command]),
    ];
    const { stdout = '', stderr, shortMessage } = execaSync(gdb, args, { reject: false, timeout: LONGEST_MS });
    const answers = new Map([...stdout.matchAll(/^(\d+)\^done,(.*)/gm)].map(([, id, text]) => [Number(id), text]));
    if (answers.size === 0) return { failure: stderr?.trim().split('\n').at(-1) || shortMessage || 'no answer' };
    return { frames: threads.map(({ id }) => framesIn(program, answers.get(id) ?? '')) };
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    return { failure: `Assay could not write a core dump to ${tmpdir()}: ${code}` };
  } finally {
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
  }
}

function framesIn(program: LiveProcess, answer: string): Frame[] {
  return answer
    .split('frame={level=')
    .slice(1)
    .map((text) => {
      const pairs = text.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g);
      const { addr, func, fullname, line }: Partial<Record<string, string>> = Object.fromEntries(
        [...pairs].map(([, name, value = '']) => [name, unescaped(value)]),
      );
      const known = { ...(func && func !== '??' && { name: func }), file: fullname, line: Number(line) || undefined };
      return nativeFrame(program, Number(addr), known);
    });
}

/** gdb escapes quotes, and writes the bytes of other characters than ASCII in octal. */
function unescaped(text: string): string {
  const bytesOf = (escapes: string): number[] => escapes.match(/\d+/g)?.map((byte) => Number.parseInt(byte, 8)) ?? [];
  return text.replace(/(?:\\\d{3})+|\\(.)/g, (all, one?: string) => one ?? Buffer.from(bytesOf(all)).toString());
}
