import { hash32 } from '../../../core/kernel/hash.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import { type RunSummary, suspicionsOf } from '../../run-summary.js';

type Suspects = NonNullable<HuntState['suspects']>;

const MOST = { alike: 3, all: 16 } as const;

/**
 * Updates the list of runs to follow up. A warning proves nothing, but similar runs may expose a violation. Only the
 * latest few runs per kind of warning are kept, so that a warning which every run has does not displace a rare one.
 */
export function suspectsAfter(run: RunSummary, suspects: Suspects = []): Suspects {
  const warnings = suspicionsOf(run).map(({ checker, summary }) => `${checker} ${summary.replace(/[\d,.]+/g, '')}`);
  if (warnings.length === 0 || run.verdict === 'invalid') return suspects;
  const sign = hash32(warnings.join(), 0);
  const [oldest] = suspects.filter((each) => each.sign === sign).slice(-MOST.alike, 1 - MOST.alike);
  return [...suspects.filter((each) => each !== oldest), { sign, options: run.options }].slice(-MOST.all);
}
