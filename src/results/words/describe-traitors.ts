import type { TraitorPeriod } from '../../core/history/traitors.js';
import { isTwinPeriod, type TwinLifetime, twinLifetimes } from '../../core/history/twins.js';
import { count } from '../../core/kernel/count.js';
import { formatDuration } from '../../core/kernel/units.js';
import { twinOf } from '../../core/ports/traitors.js';
import { compareNodeNames } from './describe-fault.js';

/** How many periods one paragraph names at most. */
const MAX_NAMED = 4;

/** "n3 was a traitor from 3.20 s to 8.10 s (equivocate, 41 misdeeds)." */
export function describeTraitors(periods: readonly TraitorPeriod[]): string {
  const nodes = [...new Set(periods.map(({ node }) => node))].sort(compareNodeNames);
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
  if (periods.some(({ byCopies }) => byCopies)) return describeCopies(node, periods);
  const misdeeds = periods.reduce((sum, period) => sum + period.misdeeds, 0);
  const behaviours = [...new Set(periods.map(({ behaviour }) => behaviour))].join(', ');
  return `${node} was a traitor${describeTimes(periods)} (${behaviours}, ${count(misdeeds, 'misdeed')})`;
}

function describeCopies(node: string, periods: readonly TraitorPeriod[]): string {
  const lives = twinLifetimes(periods, []);
  const restarts = periods.filter(({ behaviour, toUs }) => behaviour === 'amnesia' && toUs !== null);
  const later = lives.flatMap(({ sides }) => sides.slice(1));
  const changes = later.filter(({ isRestart }) => !isRestart).length;
  const ends = later.length - changes + lives.filter(({ endsEarly }) => endsEarly).length;
  const changed = changes === 0 ? '' : `${count(changes, 'change')} of sides, `;
  const ended = ends === 0 ? '' : `the twin ended by itself ${times(ends)}, `;
  const evidence = describeEvidence({
    hits: lives.flatMap(({ hits }) => hits),
    isProbed: lives.every(({ isProbed }) => isProbed),
  });
  const forgot = restarts.filter(({ misdeeds }) => misdeeds > 0).length;
  const parts = [
    ...(lives.length > 0
      ? [`had the twin ${twinOf(node)}${describeTimes(lives)} (${changed}${ended}${evidence})`]
      : []),
    ...(restarts.length > 0
      ? [
          `restarted ${times(restarts.length)} from an older copy of its disk (it lost ${forgot > 0 ? `writes ${times(forgot)}` : 'nothing'})`,
        ]
      : []),
  ];
  return `${node} ${parts.join(', and ') || 'had its disk copied, but never restarted from the copy'}`;
}

function times(number: number): string {
  return number === 1 ? 'once' : count(number, 'time');
}

/** " 2 times from 3.20 s to 8.10 s" */
function describeTimes(periods: readonly Pick<TraitorPeriod, 'fromUs' | 'toUs'>[]): string {
  const last = periods.some(({ toUs }) => toUs === null) ? null : Math.max(...periods.map(({ toUs }) => toUs ?? 0));
  const fromUs = Math.min(...periods.map((period) => period.fromUs));
  return `${periods.length === 1 ? '' : ` ${periods.length} times`} ${describePeriod({ fromUs, toUs: last })}`;
}

/** What the probes have found out about twins. */
export function describeEvidence({ hits, isProbed }: Pick<TwinLifetime, 'hits' | 'isProbed'>): string {
  if (hits.length > 0) return 'the two copies said different things to different nodes';
  return isProbed ? 'the two copies were not seen to say different things to different nodes' : NO_PROBE;
}

const NO_PROBE = 'the run ended before Assay could confirm the effect';

/** What a traitor did in one period: "41 misdeeds", "it lost writes". */
export function describeTraitorActions(period: TraitorPeriod): string {
  const { byCopies, hits, misdeeds } = period;
  if (!byCopies) return count(misdeeds, 'misdeed');
  if (isTwinPeriod(period)) return describeEvidence({ hits: hits ?? [], isProbed: hits !== undefined });
  if (hits === undefined) return 'the run ended before the restart';
  return hits.length > 0 ? 'it lost writes' : 'it lost nothing';
}

/** "from 3.20 s to 8.10 s", "from 3.20 s on" */
export function describePeriod({ fromUs, toUs }: Pick<TraitorPeriod, 'fromUs' | 'toUs'>): string {
  return `from ${formatDuration(fromUs)} ${toUs === null ? 'on' : `to ${formatDuration(toUs)}`}`;
}

/** "equivocate against n2 n3", "twin n1′ for n2 n3" */
export function describeBehaviour(period: TraitorPeriod): string {
  const { node, behaviour, against, byCopies } = period;
  if (isTwinPeriod(period)) return `twin ${twinOf(node)} for ${against.join(' ') || 'no node'}`;
  if (byCopies) return behaviour;
  return against.length === 0 ? behaviour : `${behaviour} against ${against.join(' ')}`;
}
