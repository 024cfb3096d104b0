import { AssayError, COPIES, type Episode, type Fault, inTurn, linksBetween, type NodeId } from 'assay/plugin';
import { behavioursOf, type Context } from './options.js';
import { otherSide, traitorsOf } from './traitors.js';

/** The share of the later rounds of `random` that have amnesia. */
const AMNESIA_SHARE = 0.15;

/** The time until twins change their sides, as a share of the round's duration. A new leader may shorten it to `least`. */
const SIDES_LAST = { least: 0.25, from: 0.4, to: 1.6 } as const;

/** Stands for `duration=any`. */
const USUAL_DURATION_MS = 3000;

export function hasTwins(behaviour: string): boolean {
  return behavioursOf(behaviour).includes('twin');
}

export function requireCopies(behaviours: readonly string[], last: string | undefined): void {
  const lie = behaviours.find((name) => !COPIES.some((each) => each === name));
  const given = lie === undefined ? last !== undefined && last !== 'twin' && `last=${last}` : `behaviour=${lie}`;
  if (!given) return;
  throw new AssayError(
    'unsupported',
    `nemesis byzantine cannot use ${given} with this program: only Assay's own nodes support scripted behaviours`,
    lie === undefined ? 'Leave out "last".' : `Use ${COPIES.map((name) => `behaviour=${name}`).join(' or ')}.`,
  );
}

/** A round of twins or of amnesia, which honest copies of the traitors carry out. */
export function roundOfCopies(context: Context): Episode | undefined {
  const { random, round, options, isLast } = context;
  const all = traitorsOf(context);
  const traitors = all.filter((node) => context.available().includes(node));
  if (traitors.length === 0) return undefined;
  const honest = context.nodes.filter((node) => !all.includes(node));
  const cuts = honest.length > 1 && !isLast && (options.cut === 'any' ? random.chance(0.5) : options.cut === 'true');
  const behaviour =
    isLast || round === 0 ? (hasTwins(options.behaviour) ? 'twin' : 'amnesia') : laterBehaviour(context);
  if (behaviour === 'amnesia') return isLast ? undefined : forgetting(context, traitors, honest, cuts);

  const twins = (against: readonly NodeId[]): Fault => ({ kind: 'byzantine', nodes: traitors, behaviour, against });
  let side: readonly NodeId[] = [];
  const split = (): Fault[] => {
    const drawn = otherSide(context, honest);
    const rest = honest.filter((node) => !drawn.includes(node));
    const isSame = drawn.length === side.length && drawn.every((node) => side.includes(node));
    side = rest.length > 0 && (isSame || (side.length === 0 && random.chance(0.5))) ? rest : drawn;
    const others = honest.filter((node) => !side.includes(node));
    // The cut comes first, because a twin may take long to start.
    return [...(cuts ? [{ kind: 'cut', links: linksBetween(side, others) } as const] : []), twins(side)];
  };
  const meets = options.start === 'any' ? round === 0 || random.chance(0.5) : options.start !== 'copy';
  return {
    faults: split(),
    ...(meets && honest.length > 1 && { meeting: [twins(honest)] }),
    ...(honest.length > 1 && { moves: changingSides(context, split) }),
  };
}

function laterBehaviour(context: Context): (typeof COPIES)[number] {
  const { behaviour } = context.options;
  if (behaviour === 'random') return context.random.chance(AMNESIA_SHARE) ? 'amnesia' : 'twin';
  return inTurn(context, behavioursOf(behaviour)) === 'twin' ? 'twin' : 'amnesia';
}

function durationMsOf({ options: { duration } }: Context): number {
  return typeof duration === 'number' ? duration : USUAL_DURATION_MS;
}

/** Draws new sides after a while, and at every second change of leader. */
function changingSides(context: Context, split: () => Fault[]): NonNullable<Episode['moves']> {
  const { random } = context;
  const lastsMs = () => durationMsOf(context) * (SIDES_LAST.from + (SIDES_LAST.to - SIDES_LAST.from) * random.float());
  let [changedMs, dueMs] = [0, lastsMs()];
  let leader = context.leader();
  return (heldMs) => {
    const now = context.leader() ?? leader;
    if (now !== leader && random.chance(0.5)) dueMs = changedMs + SIDES_LAST.least * durationMsOf(context);
    leader = now;
    if (heldMs < dueMs) return undefined;
    [changedMs, dueMs] = [heldMs, heldMs + lastsMs()];
    return split();
  };
}

/**
 * With a cut, the traitors first decide with one side. Halfway they forget that, and reach only the other side, which has
 * not heard of it.
 */
function forgetting(context: Context, nodes: readonly NodeId[], honest: readonly NodeId[], cuts: boolean): Episode {
  const amnesia: Fault = { kind: 'byzantine', nodes, behaviour: 'amnesia', against: [] };
  if (!cuts) return { faults: [amnesia] };
  const without = (side: readonly NodeId[]): Fault => {
    const others = context.nodes.filter((node) => !side.includes(node));
    return { kind: 'cut', links: linksBetween(side, others) };
  };
  const first = otherSide(context, honest);
  let hasForgotten = false;
  return {
    faults: [without(first), amnesia],
    moves(heldMs) {
      if (hasForgotten || heldMs < durationMsOf(context) / 2) return undefined;
      hasForgotten = true;
      return [without(honest.filter((node) => !first.includes(node)))];
    },
  };
}
