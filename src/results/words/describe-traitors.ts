import type { TraitorPeriod } from '../../core/history/traitors.js';
import { count } from '../../core/kernel/count.js';
import { formatDuration } from '../../core/kernel/units.js';
import { byNumber } from './describe-fault.js';

/** How many periods one paragraph names at most. */
const MAX_NAMED = 4;

/** "n3 was a traitor from 3.20 s to 8.10 s (equivocate, 41 misdeeds)." */
export function describeTraitors(periods: readonly TraitorPeriod[]): string {
  const nodes = [...new Set(periods.map(({ node }) => node))].sort(byNumber);
  const sentences = nodes.slice(0, MAX_NAMED).map((node) =>
    describeTraitor(
      node,
      periods.filter((period) => period.node === node),
    ),
  );
  const more = nodes.length - sentences.length;
  return `${[...sentences, ...(more > 0 ? [`so were ${count(more, 'other node')}`] : [])].join('; ')}.`;
}

function describeTraitor(node: string, periods: readonly TraitorPeriod[]): string {
  const misdeeds = periods.reduce((sum, period) => sum + period.misdeeds, 0);
  const behaviours = [...new Set(periods.map(({ behaviour }) => behaviour))].join(', ');
  const last = periods.some(({ toUs }) => toUs === null) ? null : Math.max(...periods.map(({ toUs }) => toUs ?? 0));
  const fromUs = Math.min(...periods.map((period) => period.fromUs));
  const times = periods.length === 1 ? '' : ` ${periods.length} times`;
  return `${node} was a traitor${times} ${describePeriod({ fromUs, toUs: last })} (${behaviours}, ${count(misdeeds, 'misdeed')})`;
}

/** "from 3.20 s to 8.10 s", "from 3.20 s on" */
export function describePeriod({ fromUs, toUs }: Pick<TraitorPeriod, 'fromUs' | 'toUs'>): string {
  return `from ${formatDuration(fromUs)} ${toUs === null ? 'on' : `to ${formatDuration(toUs)}`}`;
}

/** "equivocate against n2 n3" */
export function describeBehaviour({ behaviour, against }: Pick<TraitorPeriod, 'behaviour' | 'against'>): string {
  return against.length === 0 ? behaviour : `${behaviour} against ${against.join(' ')}`;
}
