import { LEADER_WORDS } from '../../core/contracts/node-words.js';
import { grouped, pluralOf } from '../../core/kernel/count.js';
import { formatDuration, usFromMs } from '../../core/kernel/units.js';
import type { RunRecord } from '../store/run-record.js';
import { ineffectiveByzantineTimes } from './fault-effect.js';

export interface Statistic {
  readonly label: string;
  readonly value: string;
}

/** The figures under the verdict, in the page's head and in the terminal. */
export function headlineStatistics(run: RunRecord): Statistic[] {
  const { ok, fail, info, okDuringFaults, leaderChanges } = run.counts;
  const kinds = Object.values(run.counts.faults);
  const injected = kinds.reduce((sum, kind) => sum + kind.injected, 0);
  const idle = ineffectiveByzantineTimes(run.counts.treasons ?? []).size;
  const confirmed = kinds.reduce((sum, kind) => sum + kind.confirmed, 0) - idle;
  const recovery = recoveryTime(run);
  return [
    { label: 'operations', value: grouped(ok + fail + info) },
    { label: 'acknowledged', value: grouped(ok) },
    { label: 'acknowledged under faults', value: grouped(okDuringFaults) },
    { label: 'faults confirmed', value: `${grouped(confirmed)} of ${grouped(injected)}` },
    { label: pluralOf((run.words ?? LEADER_WORDS).change), value: grouped(leaderChanges) },
    ...(recovery === undefined ? [] : [{ label: 'recovery', value: recovery }]),
  ];
}

/** How long the healed cluster took to serve again. Undefined if no checker measured that. */
function recoveryTime(run: RunRecord): string | undefined {
  for (const check of run.checks) {
    const fact = check.facts.recoveryMs;
    if (typeof fact === 'number') return formatDuration(usFromMs(fact));
  }
  return undefined;
}
