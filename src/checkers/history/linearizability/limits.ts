import type { CheckResult } from '../../../core/contracts/checker.js';
import { hostMemory } from '../../linearizability-checker/budget/host-memory.js';

/** Says which limit kept a check from deciding. @param scope what is undecided: "2 of 5 keys" */
export function describeLimitReached(reason: 'time' | 'memory', scope: string): string {
  return `Undecided within the ${reason} limit: ${scope}.${reason === 'memory' ? adviceOnMemory() : ''}`;
}

/** The result of a checker that was stopped because the heap was full. `judged` says how far it got: "9 events". */
export function outOfMemoryResult(checker: string, judged: string): CheckResult {
  const summary = describeLimitReached('memory', `the check stopped after ${judged}`);
  return { checker, verdict: 'unknown', summary, anomalies: [], facts: {} };
}

/** The size of the heap and how to raise it, as sentences to append; empty if the size is not known. */
export function adviceOnMemory(): string {
  const megabytes = Math.round(hostMemory().limitBytes / 2 ** 20);
  return Number.isFinite(megabytes)
    ? ` Node may use ${megabytes} MB. Allow more with NODE_OPTIONS=--max-old-space-size=${2 * megabytes}.`
    : '';
}
