import type { Bounds } from '../../../../core/kernel/bounds.js';
import { majority, type NodeId } from '../../../../core/kernel/ids.js';
import { Random } from '../../../../core/kernel/random.js';
import { type Micros, msFromUs, usFromMs } from '../../../../core/kernel/units.js';
import { hasTrait } from '../../../../core/ports/fault-kinds.js';
import { type Link, linksBetween, nodesOf } from '../../../../core/ports/faults.js';
import type { ScheduledFault } from '../../../../results/store/schedule.js';
import type { ScheduledRun } from '../../../../results/store/schedule-file.js';
import { electionMsOf } from '../../../drawing/draw-ranges.js';
import { drawLogUniform } from '../../../drawing/option-space.js';
import type { RunSummary, RunWithWarning } from '../../../run-summary.js';
import type { FollowUpRun, HuntContext } from '../clusters/hunted-cluster.js';

type Continuation = (warned: RunWithWarning, electionMs: number, random: Random) => ScheduledRun;

/** The follow-up runs that a hunt makes from one warning, in their order. */
export const CONTINUATIONS: readonly Continuation[] = [chasingLeaders, hidingStep, chasingLeaders, hidingStep];

/** If the run with this number has a warning, follow-up runs continue from the warning until one shows a violation. */
export async function nextContinuation(
  { state, drawer, options }: HuntContext,
  number: number,
  run: RunSummary,
  later: readonly RunSummary[],
): Promise<FollowUpRun | undefined> {
  const { warned } = run;
  const continuation = warned && continuationOf(warned, later.length);
  if (!continuation || !state.timing || (later.at(-1) ?? run).verdict === 'invalid') return undefined;
  if (!(await (await drawer.possible()).mayCutLeader(run.options))) return undefined;
  const title = `continuation ${later.length + 1}`;
  const random = new Random(options.seed).fork(`${title} of run ${number}`);
  return { title, options: continuation(warned, electionMsOf(state.timing), random) };
}

/** The follow-up run with this number, from 0. Undefined after the last. */
export function continuationOf({ lacksEntries }: RunWithWarning, number: number): Continuation | undefined {
  return CONTINUATIONS[number] && (lacksEntries ? outvoting : CONTINUATIONS[number]);
}

/**
 * The number of leaders to cut off in a row. Losing an entry takes two more leaders (Raft, figure 8), and a third one
 * exposes the loss.
 */
const CUTS = 3;

/**
 * How long a cut lasts, in election times. At the low end, the next leader has barely started when it is cut off too.
 */
const LASTS = { from: 0.9, to: 2 } as const;

/** How long before its step a node is silenced, and for how long after it, in election times. */
const SILENCE = { before: { from: 0.3, to: 1 }, after: { from: 2, to: 3 } } as const;

/** How long before a node's end its companions fall behind, and how long they then have to serve, in election times. */
const OUTVOTING = { before: { from: 1, to: 4 }, after: { from: 3, to: 5 } } as const;

/**
 * Repeats a run up to the step at which a checker warned, and then cuts off one leader after another, so that no leader
 * repairs the step's damage. Earlier faults end at that step, except that faults of the nemesis `packet` may stay.
 */
function chasingLeaders({ run, nodes, atUs, node }: RunWithWarning, electionMs: number, random: Random): ScheduledRun {
  const cuts: ScheduledFault[] = [];
  let fromUs = atUs + 1;
  for (let number = 0; number < CUTS; number++) {
    // Sometimes cut off the warned node first. Its step may have made it leader before its status says so.
    const isOwn = number === 0 && node !== undefined && random.chance(0.4);
    const victim = isOwn ? node : random.pick(nodes);
    const others = random.shuffle(nodes.filter((each) => each !== victim));
    const side = [victim, ...others.splice(0, random.int(0, Math.max(0, Math.ceil(nodes.length / 2) - 2)))];
    const untilUs = fromUs + drawUs(LASTS, electionMs, random);
    cuts.push({ ...cut(fromUs, untilUs, linksBetween(side, others)), ...(!isOwn && { leader: victim }) });
    fromUs = untilUs;
  }
  const earlier = faultsUpTo(run, atUs, random.chance(0.5) ? fromUs : atUs + 1);
  const timeLimitMs = Math.ceil(msFromUs(fromUs) + electionMs);
  return { ...run, timeLimitMs, schedule: { faults: [...earlier, ...cuts] } };
}

/**
 * Repeats a run, but drops what the warned node sends from shortly before its step. The node still hears the others, so
 * it can take the same step, and they proceed without knowing of it. For example, they elect a second leader in its term.
 */
function hidingStep(warned: RunWithWarning, electionMs: number, random: Random): ScheduledRun {
  const { run, nodes, atUs, node } = warned;
  if (node === undefined) return chasingLeaders(warned, electionMs, random);
  const links = nodes.filter((to) => to !== node).map((to) => ({ from: node, to }));
  const untilUs = atUs + drawUs(SILENCE.after, electionMs, random);
  const silence = cut(atUs - drawUs(SILENCE.before, electionMs, random), untilUs, links);
  const faults = [...faultsUpTo(run, atUs, atUs + 1), silence].sort((left, right) => left.fromUs - right.fromUs);
  return { ...run, timeLimitMs: Math.ceil(msFromUs(untilUs) + electionMs), schedule: { faults } };
}

/**
 * Repeats a run in which a node returned with a shorter log, and makes that node matter. Before its end, as many others
 * are cut off as the cluster can spare, so that each commit needs it. Afterwards it can reach only those.
 */
function outvoting(warned: RunWithWarning, electionMs: number, random: Random): ScheduledRun {
  const { run, nodes, atUs, node = '' } = warned;
  const earlier = faultsUpTo(run, atUs, atUs + 1);
  const end = earlier.findLast(({ fault }) => hasTrait(fault.kind, 'may-end') && nodesOf(fault).includes(node));
  const rest = random.shuffle(nodes.filter((each) => each !== node));
  const behind = rest.splice(0, nodes.length - majority(nodes.length));
  if (!end || behind.length === 0) return chasingLeaders(warned, electionMs, random);
  const untilUs = atUs + drawUs(OUTVOTING.after, electionMs, random);
  const outside = (side: readonly NodeId[]) => nodes.filter((each) => !side.includes(each));
  const around = (side: readonly NodeId[]) => linksBetween(side, outside(side));
  const cuts = [
    cut(end.fromUs - drawUs(OUTVOTING.before, electionMs, random), end.fromUs + 1, around(behind)),
    cut(end.fromUs + 1, untilUs, around([node, ...behind])),
  ];
  // The cuts name nodes, so the other faults must not follow the leader.
  const faults = [...earlier.map(({ leader: _, ...fault }) => fault), ...cuts].sort(
    (left, right) => left.fromUs - right.fromUs,
  );
  return { ...run, timeLimitMs: Math.ceil(msFromUs(untilUs) + electionMs), schedule: { faults } };
}

function drawUs(elections: Bounds, electionMs: number, random: Random): Micros {
  return usFromMs(Math.round(electionMs * drawLogUniform(random, elections)));
}

function cut(fromUs: Micros, untilUs: Micros, links: Link[]): ScheduledFault {
  return { fromUs: Math.max(0, fromUs), untilUs, nemesis: 'partition', fault: { kind: 'cut', links } };
}

/** The faults that began by `atUs`. Those still in force end then, and those of `packet` at `packetsUntilUs`. */
function faultsUpTo({ schedule }: ScheduledRun, atUs: Micros, packetsUntilUs: Micros): ScheduledFault[] {
  return schedule.faults
    .filter((each) => each.fromUs <= atUs)
    .map((each) => {
      if (each.untilUs === null || each.untilUs <= atUs) return each;
      return { ...each, untilUs: each.nemesis === 'packet' ? packetsUntilUs : atUs + 1 };
    });
}
