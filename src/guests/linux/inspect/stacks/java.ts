// The stacks that a JVM prints at SIGQUIT.
import { constants } from 'node:os';
import { basename } from 'node:path';
import type { LiveProcess } from '../programs.js';
import { ThreadDumper } from './dump.js';
import { activityOf, type Frame, type Stack, type ThreadActivity } from './stack.js';

const { SIGQUIT } = constants.signals;
/** HotSpot's threads that take the signal and print. The kernel keeps 15 bytes of a name. */
const [TAKER, PRINTERS] = ['VM Thread', ['VM Thread', 'Signal Dispatch']];
const END = /^JNI global ref/m;

const OF_RUNTIME = /^(java|javax|jdk|sun|com\.sun|kotlin|scala)\./;
/** No class says whose it is. These are what most servers run on. */
const OF_LIBRARY = /^(io\.(netty|grpc)|org\.(eclipse\.jetty|slf4j|apache\.logging)|ch\.qos|com\.google)\./;

/** False while it starts, once it ends, and with `-Xrs`. */
export function canDumpJava({ inspector, id, threads }: LiveProcess): boolean {
  const [, caught = '0'] = /^SigCgt:\s*(\w+)/m.exec(inspector.about(id, 'status').toString()) ?? [];
  const isEnding = inspector.native.report?.kind === 'dies' && threads[0]?.state === 'runs';
  const hasPrinters = PRINTERS.every((name) => threads.some((thread) => thread.name === name));
  return !isEnding && hasPrinters && (BigInt(`0x${caught}`) & (1n << BigInt(SIGQUIT - 1))) !== 0n;
}

/** It ends the exact replay. */
export function javaStacks(program: LiveProcess): Stack[] {
  const { inspector, threads } = program;
  const others = inspector.threads().filter(({ state }) => state !== 'runs');
  const dump = new ThreadDumper(program);
  for (const { id, name } of threads) {
    if (PRINTERS.includes(name)) dump.wire.send('release', { thread: id });
    if (name === TAKER) dump.wire.send('raise', { thread: id, signal: SIGQUIT });
  }
  dump.run(END);
  if (!END.test(dump.text)) {
    // A thread has to reach a safepoint first, or another process passes the output on.
    for (const { id } of others) dump.wire.send('release', { thread: id });
    dump.run(END);
  }
  return [...dump.text.matchAll(/^"(.*)" .*\bnid=(\w+).*\n((?:[ \t].*\n)*)/gm)].map(([, name, id, text = '']) => {
    const thread = threads.find((each) => each.id === Number(id));
    const activity: ThreadActivity = thread ? activityOf(program, thread) : { does: 'waits', urgency: 'idle' };
    const [, monitor] = /- waiting to (?:re-)?lock .*\(a (.*)\)/.exec(text) ?? [];
    const blocked = monitor !== undefined && ({ does: `waits for the lock of a ${monitor}`, urgency: 'busy' } as const);
    return { kind: 'thread', id: Number(id), name, ...activity, ...blocked, frames: framesIn(text) };
  });
}

function framesIn(text: string): Frame[] {
  return [...text.matchAll(/^\tat (?!assay\.Probe\.)(.+)\((.*?)(?::(\d+))?\)$/gm)].map(
    ([, name = '', file = '', line]) => ({
      name,
      ...(line && { file: basename(file), line: Number(line) }),
      owner:
        OF_RUNTIME.test(name) || name.includes('$$Lambda') ? 'runtime' : OF_LIBRARY.test(name) ? 'library' : 'program',
    }),
  );
}
