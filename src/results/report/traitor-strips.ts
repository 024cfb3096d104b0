import type { TraitorPeriod } from '../../core/history/traitors.js';
import { isTwinPeriod, spanIncludes, type TwinLifetime, type TwinReachPeriod } from '../../core/history/twins.js';
import { grouped } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { twinOf } from '../../core/ports/traitors.js';
import { describeBehaviour, describeEvidence, describeTraitorActions } from '../words/describe-traitors.js';
import { formatTime } from './axis.js';
import type { RunView } from './run-view/run-view.js';

/** A bar below a node's role: it was a traitor, or heard one of two twins. */
export interface TraitorBar extends Pick<TraitorPeriod, 'fromUs' | 'toUs'> {
  readonly title: string;
  /** Longest first. */
  readonly labels: readonly string[];
  readonly details: readonly (readonly [label: string, value: string])[];
  readonly colour: 'traitor' | 'twin';
  /** Whether it is only tinted: the node listens, or the probe has failed. */
  readonly isFaint: boolean;
}

/** The opacity of a faint strip. */
export const FAINT_OPACITY = 0.25;

export interface TraitorBarRow {
  /** Present if the row belongs to the node's twin. */
  readonly name?: string;
  readonly strips: readonly TraitorBar[];
}

/** The rows below a node's role, for both timelines. None in a run without traitors. */
export function traitorBarRows(
  { traitors, twins }: Pick<RunView, 'traitors' | 'twins'>,
  node: NodeId,
): TraitorBarRow[] {
  const own = twins.filter((life) => life.node === node);
  const periods = traitors.filter((period) => period.node === node && !isTwinPeriod(period));
  return [
    { strips: periods.map(periodStrip) },
    { strips: [...listeningStrips(twins, node), ...own.flatMap((life) => sideStrips(life, 'traitor'))] },
    { name: twinOf(node), strips: own.flatMap((life) => sideStrips(life, 'twin')) },
  ].filter(({ strips }) => strips.length > 0);
}

function periodStrip(period: TraitorPeriod): TraitorBar {
  const { node, behaviour, fromUs, toUs, misdeeds, confirmed, byCopies } = period;
  const details: TraitorBar['details'] = byCopies
    ? [
        ['disk copied', formatTime(fromUs, 1000)],
        ['restarted from the copy', toUs === null ? 'never' : formatTime(toUs, 1000)],
        ['effect', describeTraitorActions(period)],
      ]
    : [
        ...timesOf(period),
        ['misdeeds', `${grouped(misdeeds)}, counted by the traitor itself`],
        ...(confirmed ? [] : ([['effect', 'NOT confirmed: the node never reported this behaviour']] as const)),
      ];
  return {
    fromUs,
    toUs,
    title: `${node}: traitor, ${describeBehaviour(period)}`,
    labels: [
      `traitor: ${describeBehaviour(period)}, ${describeTraitorActions(period)}`,
      `traitor: ${behaviour}`,
      behaviour,
    ],
    details,
    colour: 'traitor',
    isFaint: !confirmed,
  };
}

/** Who heard the original, or the twin. */
function sideStrips(life: TwinLifetime, colour: TraitorBar['colour']): TraitorBar[] {
  const name = colour === 'twin' ? twinOf(life.node) : life.node;
  return life.sides.map((sides) => {
    const heard = (colour === 'twin' ? sides.withTwin : sides.withOriginal).join(' ') || 'no node';
    return {
      fromUs: sides.fromUs,
      toUs: sides.toUs,
      title: `${name}: heard by ${heard}`,
      labels: [`${name} heard by ${heard}`, `heard by ${heard}`, heard],
      details: [...timesOf(sides), ['observed', describeFindings(life, sides)]],
      colour,
      isFaint: !life.confirmed,
    };
  });
}

/** What the probes found for the time of these sides. */
export function describeFindings(
  { node, sides: all, hits, isProbed, endsEarly }: TwinLifetime,
  sides: TwinReachPeriod,
): string {
  const own = hits.filter(({ timeUs }) => spanIncludes(sides, timeUs));
  const told = own.map(({ timeUs, text }) => `${formatTime(timeUs, 1000)}: ${text}`);
  const found = told.join('; ') || describeEvidence({ hits: [], isProbed: isProbed || sides.toUs !== null });
  const next = all[all.indexOf(sides) + 1];
  return (next ? next.isRestart : endsEarly) ? `${found}; ${twinOf(node)} has ended by itself` : found;
}

/** Which twins a node without a twin heard. */
function listeningStrips(lives: readonly TwinLifetime[], node: NodeId): TraitorBar[] {
  const spans = lives.flatMap((life) =>
    life.sides.flatMap(({ fromUs, toUs, withTwin, withOriginal }) => {
      const isTwin = withTwin.includes(node);
      const name = isTwin ? twinOf(life.node) : life.node;
      return isTwin || withOriginal.includes(node) ? [{ fromUs, toUs, isTwin, name }] : [];
    }),
  );
  const times = [...new Set(spans.flatMap(({ fromUs, toUs }) => [fromUs, toUs ?? fromUs]))].sort((a, b) => a - b);
  const changes = times
    .map((fromUs) => {
      const heard = spans.filter((span) => spanIncludes(span, fromUs));
      return { fromUs, names: heard.map(({ name }) => name).join(' '), isTwin: heard.some(({ isTwin }) => isTwin) };
    })
    .filter(({ names }, index, all) => names !== all[index - 1]?.names);
  return changes.flatMap(({ fromUs, names, isTwin }, index): TraitorBar[] => {
    if (names === '') return [];
    const span = { fromUs, toUs: changes[index + 1]?.fromUs ?? null };
    const labels = [`hears ${names}`, names];
    const colour = isTwin ? 'twin' : 'traitor';
    return [{ ...span, title: `${node}: hears ${names}`, labels, details: timesOf(span), colour, isFaint: true }];
  });
}

function timesOf({ fromUs, toUs }: Pick<TraitorBar, 'fromUs' | 'toUs'>): TraitorBar['details'] {
  return [
    ['from', formatTime(fromUs, 1000)],
    ['to', toUs === null ? 'the end of the run' : formatTime(toUs, 1000)],
  ];
}
