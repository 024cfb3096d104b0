import {
  AssayError,
  BEHAVIOURS,
  type Behaviour,
  type Episode,
  type Fault,
  inTurn,
  type NemesisContext,
  type NodeId,
} from 'assay/plugin';
import { behavioursOf, type Context, type Options } from './options.js';
import { otherSide, traitorsOf } from './traitors.js';

export function requireScripted(behaviours: readonly string[], { start, cut, nodes }: Options): void {
  const [given, wayOut] =
    (behaviours.includes('amnesia') && ['behaviour=amnesia', 'Use behaviour=twin.']) ||
    (start !== 'any' && [`start=${start}`, 'Leave it out.']) ||
    (cut === 'true' && ['cut=true', 'Add the nemesis partition.']) ||
    (nodes === 'leader' && ['nodes=leader', 'Use nodes=n1, because n1 is the first leader.']) ||
    [];
  if (given)
    throw new AssayError(
      'unsupported',
      `${given} of nemesis byzantine works only for programs in the simulator`,
      wayOut,
    );
}

/** A round in which Assay's own nodes follow a script. */
export function roundOfScripts(context: Context): Episode | undefined {
  const available = new Set(context.available());
  const traitors = traitorsOf(context);
  const targets = traitors.filter((node) => available.has(node));
  if (targets.length === 0) return undefined;
  const honest = context.nodes.filter((node) => !traitors.includes(node));
  const against = otherSide(context, honest);
  const { last } = context.options;
  const plots = context.isLast && last ? [[targets, last] as const] : plotsOf(context, targets);
  return { faults: plots.map(([nodes, behaviour]): Fault => ({ kind: 'byzantine', nodes, behaviour, against })) };
}

/** The behaviour of each traitor in this round: the same for all, or a different one for each. */
function plotsOf(
  context: NemesisContext<{ readonly behaviour: string }>,
  traitors: readonly NodeId[],
): readonly (readonly [readonly NodeId[], Behaviour])[] {
  const { random, round, options } = context;
  const behaviours = behavioursOf(options.behaviour).filter(known);
  const together = random.chance(0.5);
  if (together || behaviours.length === 1) return [[traitors, inTurn(context, behaviours)]];
  return traitors.map((node, index) => [[node], inTurn({ random, round: round + index }, behaviours)]);
}

function known(name: string): name is Behaviour {
  return (BEHAVIOURS as readonly string[]).includes(name);
}
