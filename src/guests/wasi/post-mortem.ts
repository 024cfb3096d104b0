import { unreachable } from '../../kernel/errors.js';
import type { Halt } from '../guest.js';
import { type Ending, STACK_FRAMES } from './engine.js';
import type { Limits } from './executor.js';

/** Enough for the stacks of some hundred goroutines, which follow the message of a fatal error. */
const KEPT_BYTES = 64 * 1024;
/** Go yields only while it waits for a signal or profiles. */
const MANY_YIELDS = 1000;

const GO_PANIC = /^(panic|fatal error): (.*)$/gm;
const GO_FRAME = /^(\S.*?)(?:\([^()]*\))?\n\t(\S+:\d+)/gm;
const RUST_PANIC = /^thread '.*'.* panicked at (?:'([\s\S]*?)', (\S+:\d+:\d+)$|(\S+:\d+:\d+):\n(.*))/gm;
const C_ASSERTION = /^Assertion failed: (.*)\n$/gm;

/** Says why a process ended. A panic looks like an exit or a trap, but its runtime has written the cause to stderr. */
export class PostMortem {
  private stderr: Buffer | undefined;
  private length = 0;

  constructor(private readonly program: { readonly isGo: boolean; readonly limits: Limits }) {}

  /** Keeps the end of stderr. */
  hear(bytes: Uint8Array): void {
    const kept = bytes.length > KEPT_BYTES ? bytes.subarray(-KEPT_BYTES) : bytes;
    this.stderr ??= Buffer.allocUnsafe(2 * KEPT_BYTES);
    if (this.length + kept.length > this.stderr.length)
      this.length = this.stderr.copy(this.stderr, 0, this.length - KEPT_BYTES, this.length);
    this.stderr.set(kept, this.length);
    this.length += kept.length;
  }

  ofExit(code: number): Halt {
    const panic = this.program.isGo && code === 2 ? this.last(GO_PANIC) : undefined;
    const goroutine = panic?.input.slice(panic.index).split(/\n\ngoroutine \d+ .*\n/)[1];
    if (panic === undefined || goroutine === undefined) return { kind: 'exited', code };
    const stack = [...goroutine.matchAll(GO_FRAME)].slice(0, STACK_FRAMES).map(([, name, at]) => `${name} (${at})`);
    return {
      kind: 'crashed',
      reason: `${panic[1] === 'panic' ? 'panicked' : 'had a fatal error'}: ${panic[2]}`,
      stack,
    };
  }

  /** @param yields how often it called `sched_yield` in its last turn */
  ofEnding(ending: Ending, yields: number): Halt {
    if (ending.kind === 'returned') return { kind: 'exited', code: 0 };
    const crashed = (reason: string): Halt => ({ kind: 'crashed', reason, stack: ending.stack });
    switch (ending.kind) {
      case 'spun':
        if (!this.program.isGo || yields < MANY_YIELDS)
          return crashed('spins: it runs on without waiting for input or a timer, and the simulator does not preempt');
        return {
          kind: 'unsupported',
          what: 'signal.Notify in a module without names, or a CPU profile: under WASI, Go waits for these in a busy loop',
          wayOut: 'Build it without -ldflags=-s, and do not start a profile.',
        };
      case 'outgrew':
        return crashed(`outgrew its memory of ${this.program.limits.memoryMiB} MiB`);
      case 'overflowed':
        return crashed('overflowed its stack');
      case 'trapped': {
        const reason = (ending.message === 'unreachable' && this.reasonToAbort()) || `trapped: ${ending.message}`;
        if (!/failed to spawn thread|condvar wait not supported/.test(reason)) return crashed(reason);
        return {
          kind: 'unsupported',
          what: 'threads, which WASI preview 1 lacks',
          wayOut: 'Use one thread, and wait for input and timers with poll.',
        };
      }
      default:
        return unreachable(ending);
    }
  }

  private reasonToAbort(): string | undefined {
    const panic = this.last(RUST_PANIC);
    if (panic !== undefined) return `panicked: ${(panic[1] ?? panic[4])?.split('\n')[0]} (${panic[2] ?? panic[3]})`;
    const assertion = this.last(C_ASSERTION);
    return assertion && `failed an assertion: ${assertion[1]}`;
  }

  private last(pattern: RegExp): RegExpExecArray | undefined {
    return [...(this.stderr?.toString('utf8', 0, this.length) ?? '').matchAll(pattern)].at(-1);
  }
}
