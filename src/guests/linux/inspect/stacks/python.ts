// The stacks that CPython prints at a fatal error, as faulthandler does. Unlike that module, it needs no preparation.
import { basename } from 'node:path';
import { tryOrUndefined } from '../../../../core/kernel/thrown.js';
import { Elf } from '../../places/elf.js';
import { symbolBodies } from '../../places/symbols.js';
import type { LiveProcess } from '../programs.js';
import { ThreadDumper } from './dump.js';
import { activityOf, codeOwnerOf, type Frame, type Stack, type ThreadActivity } from './stack.js';

/** The address of `Py_FatalError`, which each version exports. */
export function pyFatalErrorAddress({ mappings }: LiveProcess): number | undefined {
  for (const { path, onMachine = '', rights, from, to, offset } of mappings) {
    const elf = rights.includes('x') && /^(lib)?python/.test(basename(path)) ? Elf.open(onMachine) : undefined;
    const symbol = elf && tryOrUndefined(() => symbolBodies(elf).find(({ name }) => name === 'Py_FatalError'));
    const address = from + ((symbol && elf.offsetOf(symbol.address)) ?? Number.NaN) - offset;
    if (from <= address && address < to) return address;
  }
  return undefined;
}

/** It ends the exact replay. */
export function pythonStacks(program: LiveProcess, fatalError: number): Stack[] {
  const { inspector, threads } = program;
  const pointers = threads
    .map((thread) => ({ thread, pointer: inspector.threadPointer(thread.id) }))
    .sort((left, right) => left.pointer - right.pointer);
  const dump = new ThreadDumper(program);
  // The thread that runs comes first, and may have overflowed its stack.
  dump.wire.send('divert', { thread: threads.at(-1)?.id ?? 0, address: fatalError, text: 'assay debug' });
  dump.run();
  return [...dump.text.matchAll(/^(?:Current t|T)hread (0x\w+).*\n((?: {2}.*\n)*)/gm)].map(([, self, text = '']) => {
    const thread = pointers.find(({ pointer }) => pointer >= Number(self))?.thread;
    const activity: ThreadActivity = thread ? activityOf(program, thread) : { does: 'waits', urgency: 'idle' };
    return { kind: 'thread', id: thread?.id, name: thread?.name, ...activity, frames: framesIn(text) };
  });
}

function framesIn(text: string): Frame[] {
  return [...text.matchAll(/^ {2}File "(.*)", line (\d+) in (.*)$/gm)].map(([, file = '', line, name = '']) => {
    const [, part] = /\/(?:site|dist)-packages\/(.*)/.exec(file) ?? [];
    const isStandard = /\/lib\/python[\d.]+\/|^<frozen/.test(file);
    const owner = codeOwnerOf(part ? { library: '', part } : isStandard ? 'standard' : 'own');
    return { name, file, line: Number(line), owner };
  });
}
