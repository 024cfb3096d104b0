import { type NodeId, sortNodeIds } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';
import type { FaultHit } from '../ports/probe.js';
import { twinOf } from '../ports/traitors.js';
import type { TraitorPeriod } from './traitors.js';

/** A twin from its start to its end. It may outlive the fault that has started it, if the next one follows in time. */
export interface TwinLifetime extends Pick<TraitorPeriod, 'node' | 'fromUs' | 'toUs' | 'confirmed'> {
  /** In the order of time, without gaps. */
  readonly sides: readonly TwinReachPeriod[];
  /** When the twins said different things to different nodes. */
  readonly hits: readonly FaultHit[];
  /** Whether each of its faults was healed, and so probed for hits. */
  readonly isProbed: boolean;
  /** Whether its process had ended by itself when its last fault was healed. */
  readonly endsEarly: boolean;
}

/** A time in which the same nodes reach a twin. */
export interface TwinReachPeriod extends Pick<TraitorPeriod, 'fromUs' | 'toUs'> {
  readonly withTwin: readonly NodeId[];
  /** Neither list has the nodes with twins of their own: originals reach each other, and so do twins. */
  readonly withOriginal: readonly NodeId[];
  /** Whether the twin had ended by itself, and starts again with these sides. */
  readonly isRestart: boolean;
}

export function isTwinPeriod({ byCopies, behaviour }: TraitorPeriod): boolean {
  return byCopies === true && behaviour === 'twin';
}

/**
 * The twins that ran as copies of their nodes, in the order in which they started.
 *
 * @param periods in the order in which they began
 */
export function twinLifetimes(periods: readonly TraitorPeriod[], nodes: readonly NodeId[]): TwinLifetime[] {
  const chains = chainsOf(periods.filter(isTwinPeriod));
  const spans = chains.map(spanOf);
  const cluster = sortNodeIds(new Set([...nodes, ...periods.flatMap(({ against }) => against)]));
  return chains.map((chain) => ({
    ...spanOf(chain),
    confirmed: chain[0].confirmed,
    sides: sidesOf(chain, spans, cluster),
    hits: chain.flatMap(({ hits = [] }) => hits),
    isProbed: chain.every(({ hits }) => hits),
    endsEarly: chain.some(({ toUs, losesTwin }) => losesTwin && toUs === spanOf(chain).toUs),
  }));
}

/** Whether a span includes this time. */
export function spanIncludes({ fromUs, toUs }: Pick<TraitorPeriod, 'fromUs' | 'toUs'>, timeUs: Micros): boolean {
  return fromUs <= timeUs && (toUs === null || timeUs < toUs);
}

/** The machine that `peer` reaches under the name `node` at this time. Between two traitors that is unknown, so it is `node`. */
export function machineReachedBy(lives: readonly TwinLifetime[], node: NodeId, peer: NodeId, timeUs: Micros): string {
  const isTwin = (sides: TwinReachPeriod) => spanIncludes(sides, timeUs) && sides.withTwin.includes(peer);
  return lives.some((life) => life.node === node && life.sides.some(isTwin)) ? twinOf(node) : node;
}

/** The periods of one twin. */
type Chain = [TraitorPeriod, ...TraitorPeriod[]];
type Span = Pick<TraitorPeriod, 'node' | 'fromUs' | 'toUs'>;

function chainsOf(periods: readonly TraitorPeriod[]): Chain[] {
  const chains: Chain[] = [];
  for (const period of periods) {
    const chain = chains.findLast(([{ node }]) => node === period.node);
    if (chain && spanIncludes(spanOf(chain), period.fromUs)) chain.push(period);
    else chains.push([period]);
  }
  return chains;
}

function spanOf(chain: Chain): Span {
  const [{ node, fromUs }] = chain;
  const endUs = Math.max(...chain.map(({ toUs }) => toUs ?? Number.POSITIVE_INFINITY));
  return { node, fromUs, toUs: Number.isFinite(endUs) ? endUs : null };
}

function sidesOf(chain: Chain, twins: readonly Span[], nodes: readonly NodeId[]): TwinReachPeriod[] {
  const life = spanOf(chain);
  const times = [...chain, ...twins].flatMap(({ fromUs, toUs }) => [fromUs, toUs ?? fromUs]);
  const changes: Omit<TwinReachPeriod, 'toUs'>[] = [];
  let { against } = chain[0];
  for (const fromUs of [...new Set(times)].filter((timeUs) => spanIncludes(life, timeUs)).sort((a, b) => a - b)) {
    against = chain.findLast((period) => spanIncludes(period, fromUs))?.against ?? against;
    const single = nodes.filter((id) => !twins.some((twin) => twin.node === id && spanIncludes(twin, fromUs)));
    const withTwin = single.filter((id) => against.includes(id));
    const withOriginal = single.filter((id) => !against.includes(id));
    const last = changes.at(-1);
    const isSame = last && `${last.withTwin} ${last.withOriginal}` === `${withTwin} ${withOriginal}`;
    const isRestart = chain.some((period) => period.restartsTwin && period.fromUs === fromUs);
    if (isRestart || !isSame) changes.push({ fromUs, withTwin, withOriginal, isRestart });
  }
  return changes.map((change, index) => ({ ...change, toUs: changes[index + 1]?.fromUs ?? life.toUs }));
}
