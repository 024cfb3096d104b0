import { unreachable } from '../../core/kernel/errors.js';
import type { TurnEndReason } from '../guest.js';
import { describeOutOfMemory, type Limits } from '../limits.js';
import type { WasmExit } from './engine.js';

/** How many recent writes are kept: the Rust and C++ libraries may split one message over this many. */
const KEPT_WRITES = 32;
const KEPT_BYTES = 512;
/**
 * A Go guest that spins after this many `sched_yield` calls in one turn is in a known busy loop: Go yields only while
 * it waits for a signal or profiles.
 */
const MANY_YIELDS = 1000;

/** Messages that libraries print before they abort because WASI lacks a feature. That is not the guest's bug. */
const LACKS = [
  {
    says: /failed to spawn thread|condvar wait not supported|thread constructor failed/,
    what: 'needs threads, which WASI preview 1 lacks',
    wayOut: 'Use one thread, and wait for input and timers with poll.',
  },
  {
    says: /operation not supported on this platform/,
    what: "needs a part of Rust's library that WASI preview 1 lacks, such as TcpStream::connect or Command",
    wayOut: 'For a socket, open /.assay/listen/PORT or /.assay/connect/HOST/PORT. Or try --backend process.',
  },
] as const;

/**
 * Works out why a process ended. It does not extract the message of a panic, because the simulator finds that in the
 * log.
 */
export class PostMortem {
  private lastWords: string[] = [];
  private yields = 0;

  constructor(private readonly program: { readonly isGo: boolean; readonly limits: Limits }) {}

  beginTurn(): void {
    if (this.lastWords.length > 0) this.lastWords = [];
    this.yields = 0;
  }

  sawYield(): void {
    this.yields++;
  }

  sawStderr(bytes: Uint8Array): void {
    if (this.program.isGo) return;
    if (this.lastWords.push(Buffer.from(bytes.subarray(-KEPT_BYTES)).toString()) > KEPT_WRITES) this.lastWords.shift();
  }

  haltOf(ending: WasmExit): TurnEndReason {
    if (ending.kind === 'returned') return { kind: 'exited', code: 0 };
    const stack = ending.stack.map(this.program.isGo ? demangleGo : demangleRust);
    const crashed = (reason: string): TurnEndReason => ({ kind: 'crashed', reason, stack });
    switch (ending.kind) {
      case 'spun':
        if (!this.program.isGo || this.yields < MANY_YIELDS) return { kind: 'spun', stack };
        return {
          kind: 'unsupported',
          what: 'calls signal.Notify or profiles the CPU, which makes Go run in a busy loop under WASI',
          wayOut:
            'If the program calls signal.Notify, build it without -ldflags=-s. If it profiles the CPU, turn profiling off.',
        };
      case 'outgrew':
        return { kind: 'unsupported', ...describeOutOfMemory(this.program.limits), stack };
      case 'overflowed':
        return crashed('overflowed its stack');
      case 'trapped': {
        const said = this.lastWords.join('');
        const panic = said.slice(Math.max(0, said.lastIndexOf('panicked at')));
        const lack = ending.message === 'unreachable' ? LACKS.find(({ says }) => says.test(panic)) : undefined;
        return lack
          ? { kind: 'unsupported', what: lack.what, wayOut: lack.wayOut }
          : crashed(`trapped: ${ending.message}`);
      }
      default:
        return unreachable(ending);
    }
  }
}

/** Go's linker writes `main.(*Node).run` as `main.__Node_.run`. */
function demangleGo(name: string): string {
  return name.replace(/\.__(\w+)_\./, '.(*$1).');
}

const ESCAPES: Readonly<Record<string, string>> = { LT: '<', GT: '>', LP: '(', RP: ')', RF: '&', BP: '*', C: ',' };

/** Rust's `_ZN3ids4main17h0b0698b7b54fb2f2E` is `ids::main`. Other names stay. */
function demangleRust(name: string): string {
  let rest = /^_ZN(.+)17h[\da-f]{16}E/.exec(name)?.[1] ?? '';
  const parts: string[] = [];
  for (let digits = /^\d+/.exec(rest)?.[0]; digits !== undefined; digits = /^\d+/.exec(rest)?.[0]) {
    const end = digits.length + Number(digits);
    parts.push(rest.slice(digits.length, end).replace(/^_\$/, '$'));
    rest = rest.slice(end);
  }
  const unescaped = (whole: string, code: string) =>
    code.startsWith('u') ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (ESCAPES[code] ?? whole);
  return (
    parts
      .join('::')
      .replaceAll('..', '::')
      .replace(/\$(\w+)\$/g, unescaped) || name
  );
}
