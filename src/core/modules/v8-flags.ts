// The only place that changes V8's flags while it runs.
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/**
 * Flags are shared by all threads, and one of those may be compiling when a flag changes. So a flag belongs here only if V8
 * reads it once for each decision. `--max-inlined-bytecode-size` does not: the optimizer reads it when it chooses a function
 * and again when it inlines it, and aborts the process if the answers differ.
 */
export const V8_FLAGS = {
  /** A function is optimized only after it has run five times as long as usual. */
  later: ['--interrupt-budget=660000'],
  /** Less is inlined into each function. Compiling is faster, but a long simulation of a reference protocol is slower. */
  smaller: ['--max-inlined-bytecode-size-cumulative=200', '--no-turbo-loop-peeling'],
  /** Each new context gets the function `gc`. */
  collector: ['--expose-gc'],
} as const;

const applied = new Set<keyof typeof V8_FLAGS>();

function apply(name: keyof typeof V8_FLAGS): void {
  if (applied.has(name)) return;
  applied.add(name);
  for (const flag of V8_FLAGS[name]) setFlagsFromString(flag);
}

/**
 * Gives V8's optimizing compiler less to do, in all threads. A run calls over a thousand small functions, and each thread
 * optimizes them anew, which takes up to a third of a short campaign. Only the V8 of Node 20 gets the flags, because other
 * versions may not know them, or read them at other moments.
 */
export function limitV8Optimizer(limit: 'later' | 'smaller'): void {
  if (process.versions.v8.startsWith('11.3.')) apply(limit);
}

let collect: (() => void) | undefined;

/** Collects the garbage of this thread's heap at once. */
export function collectGarbage(): void {
  apply('collector');
  collect ??= runInNewContext('gc') as () => void;
  collect();
}
