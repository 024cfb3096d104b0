import type { RunOptions } from '../store/run-record.js';
import { faultSources, nameWithOptions } from '../words/describe-run.js';

/** Options that users rarely change. */
export type RareOptions = Pick<
  RunOptions,
  'recoveryMs' | 'concurrency' | 'rate' | 'operationTimeoutMs' | 'checkBudgetMs'
>;

/**
 * The name of a run in JUnit: "register under partition (shape=bridge), kill; 3 nodes, 10 s, seed 42". CI tools compare
 * results by test name. So the name includes all options, to tell runs apart, and nothing that would change from one
 * night to the next.
 *
 * @param usual values of rare options that the name leaves out
 */
export function testNameOf(options: RunOptions, usual: Partial<RareOptions>): string {
  const { workload, workloadOptions, nemeses, systemOptions, nodes, timeLimitMs, seed } = options;
  const named = nemeses.map((nemesis) => nameWithOptions(nemesis.name, nemesis.options));
  const faults = (named.length > 0 ? named : faultSources(options)).join(', ');
  const own = Object.entries(systemOptions).map(([name, value]) => `${name}=${value}`);
  const rare: Record<keyof RareOptions, string> = {
    recoveryMs: `recovery ${time(options.recoveryMs)}`,
    concurrency: `${options.concurrency} clients`,
    rate: `${options.rate} operations a second`,
    operationTimeoutMs: `timeout ${time(options.operationTimeoutMs)}`,
    checkBudgetMs: `budget ${time(options.checkBudgetMs)}`,
  };
  const unusual = (Object.keys(rare) as (keyof RareOptions)[]).filter((name) => options[name] !== usual[name]);
  const scenario = `${nameWithOptions(workload, workloadOptions)} ${faults === '' ? 'without faults' : `under ${faults}`}`;
  const details = [...own, `${nodes} nodes`, time(timeLimitMs), ...unusual.map((name) => rare[name]), `seed ${seed}`];
  return `${scenario}; ${details.join(', ')}`;
}

function time(milliseconds: number): string {
  return `${milliseconds / 1000} s`;
}
