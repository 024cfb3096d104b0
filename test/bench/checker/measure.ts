import type { CheckResult } from '../../../src/checkers/linearizability-checker/index.js';
import type { Prepared } from './row.js';
import { rows } from './rows.js';

/** The child process's task. */
export interface Task {
  readonly row: string;
  readonly seed: number;
  readonly timeoutMs: number;
  readonly warmUpMs: number;
}

/** The child's messages, in this order: the history is ready, it was checked, it was checked and explained. */
export type Message =
  | { readonly kind: 'ready'; readonly operations: number }
  | { readonly kind: 'checked' | 'explained'; readonly measured: Measured };

export interface Measured {
  readonly verdict: CheckResult['verdict'];
  readonly ms: number;
  /** Peak memory of the process so far, including the history and the warm-up. */
  readonly peakMegabytes: number;
  readonly states: number;
  readonly algorithms: CheckResult['effort']['algorithms'];
}

/** The entry point of a child process. Each row runs in its own process, so that its memory is measured separately. */
function main({ row: name, seed, timeoutMs, warmUpMs }: Task): void {
  const row = rows().find((candidate) => candidate.name === name);
  if (row === undefined) throw new Error(`no row "${name}"`);
  warmUp(row.prepare(seed + 1, 'small'), warmUpMs);
  const prepared = row.prepare(seed, 'full');
  tell({ kind: 'ready', operations: prepared.operations });
  const checked = measure(prepared, { timeoutMs, explain: 0 });
  tell({ kind: 'checked', measured: checked });
  // Only an illegal history is explained: a legal one has nothing to explain, and an undecided one has used up its
  // time.
  if (checked.verdict === 'illegal') {
    tell({ kind: 'explained', measured: measure(prepared, { timeoutMs, explain: 1 }) });
  }
}

/** Checks and explains a small history repeatedly, so that the measured code is already compiled. */
function warmUp(prepared: Prepared, forMs: number): void {
  const end = performance.now() + forMs;
  for (let left = forMs; left > 0; left = end - performance.now()) {
    prepared.check({ timeoutMs: left, explain: 1 });
  }
}

function measure(prepared: Prepared, options: { readonly timeoutMs: number; readonly explain: number }): Measured {
  const start = performance.now();
  const { verdict, effort } = prepared.check(options);
  const ms = performance.now() - start;
  const { states, algorithms } = effort;
  return { verdict, ms, states, algorithms, peakMegabytes: process.resourceUsage().maxRSS / 1024 };
}

function tell(message: Message): void {
  process.send?.(message);
}

main(JSON.parse(process.argv[2] ?? '') as Task);
