import type { Bounds } from '../../../core/kernel/bounds.js';
import { majority, type NodeId } from '../../../core/kernel/ids.js';
import { Random } from '../../../core/kernel/random.js';
import { type Micros, msFromUs, usFromMs } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { type Link, LOSE_ALL_UNSYNCED, linksBetween, nodesOf } from '../../../core/ports/faults.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { ScheduledFault } from '../../../results/store/schedule.js';
import type { ScheduledRun } from '../../../results/store/schedule-file.js';
import { auditNemeses } from '../../drawing/audits.js';
import { electionMsOf } from '../../drawing/draw-ranges.js';
import { drawLogUniform } from '../../drawing/option-space.js';
import type { RunFeasibility } from '../../drawing/possible-runs.js';
import type { RunSummary, RunWithWarning } from '../../runs/run-summary.js';
import type { FollowUpRun, HuntContext, WarningChooser } from '../source.js';

type Continuation = (warned: RunWithWarning, electionMs: number, random: Random) => ScheduledRun;

/** The follow-up runs of a warning that has none of its own, in their order. No run gets more. */
export const CONTINUATIONS: readonly Continuation[] = [chasingLeaders, hidingStep, chasingLeaders, hidingStep];

const mostTelling: WarningChooser = ([warned], made) => warned && { warned, turn: made };

/** Follow-up runs continue the run with this number from a warning, until one shows a violation. */
export async function nextContinuation(
  { state, drawer, options }: HuntContext,
  number: number,
  [run, ...later]: readonly RunSummary[],
  choose = mostTelling,
): Promise<FollowUpRun | undefined> {
  if (!run?.warned || !state.timing || later.length >= CONTINUATIONS.length || later.at(-1)?.verdict === 'invalid')
    return undefined;
  const chosen = choose(await followable(run.warned, run.options, await drawer.possible()), later.length);
  if (!chosen) return undefined;
  const { warned, turn } = chosen;
  const title = `continuation ${later.length + 1}`;
  const random = new Random(options.seed).fork(`${title} of run ${number}`);
  return { title, options: continuationOf(warned, turn)(warned, electionMsOf(state.timing), random) };
}

/** The follow-up run for this turn, from 0. */
export function continuationOf({ kind, lacksEntries }: RunWithWarning, turn: number): Continuation {
  if (kind.startsWith('PersistentBeforeAnswer')) return forgetting;
  if (kind.startsWith('BecomeLeader') && turn % 2 === 0) return hidingTerm;
  return lacksEntries ? outvoting : (CONTINUATIONS[turn % CONTINUATIONS.length] as Continuation);
}

/** The warnings whose continuations have only faults that a correct system tolerates, and that the user allows. */
async function followable(
  warnings: readonly RunWithWarning[],
  earlier: RunOptions,
  possible: RunFeasibility,
): Promise<readonly RunWithWarning[]> {
  // The planner refuses `audits` once the run's episodes are replaced by the nemesis in question.
  const { audits: _, ...run } = earlier;
  if (!(await possible.mayCutLeader(run))) return [];
  const mayAllLosePower = !possible.target.limitsCrashes && (await auditNemeses('unsynced', run, possible)).length > 0;
  return warnings.filter((warned) => mayAllLosePower || continuationOf(warned, 0) !== forgetting);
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

/** How long after an unsynced answer the power fails, and for how long, in milliseconds. The other answers follow soon. */
const BLACKOUT = { afterMs: { from: 0.01, to: 3 }, lastsMs: 100 } as const;

/**
 * Repeats a run up to the step at which a checker warned, and then cuts off one leader after another, so that no leader
 * repairs the step's damage. Earlier faults end at that step, except that faults of the nemesis `packet` may stay.
 */
function chasingLeaders(warned: RunWithWarning, electionMs: number, random: Random): ScheduledRun {
  const { run, nodes, atUs, node } = warned;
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
  return continued(warned, [...earlier, ...cuts], msFromUs(fromUs) + electionMs);
}

/**
 * Repeats a run, but drops what the warned node sends from shortly before its step. The node still hears the others, so
 * it can take the same step, and they proceed without knowing of it. For example, they elect a second leader in its term.
 */
function hidingStep(warned: RunWithWarning, electionMs: number, random: Random, beforeUs?: Micros): ScheduledRun {
  const { run, nodes, atUs, node } = warned;
  if (node === undefined) return chasingLeaders(warned, electionMs, random);
  const links = nodes.filter((to) => to !== node).map((to) => ({ from: node, to }));
  const untilUs = atUs + drawUs(SILENCE.after, electionMs, random);
  const silence = cut(atUs - (beforeUs ?? drawUs(SILENCE.before, electionMs, random)), untilUs, links);
  return continued(warned, [...faultsUpTo(run, atUs, atUs + 1), silence], msFromUs(untilUs) + electionMs);
}

/** The warning of a wrong election begins with its term's first request. The node still gets the answers to earlier ones. */
function hidingTerm(warned: RunWithWarning, electionMs: number, random: Random): ScheduledRun {
  return hidingStep(warned, electionMs, random, 1);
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
  const faults = [...earlier.map(({ leader: _, ...fault }) => fault), ...cuts];
  return continued(warned, faults, msFromUs(untilUs) + electionMs);
}

/**
 * Repeats a run up to a vote or an acknowledgement that was not synced. All nodes but the one that relies on it then lose
 * power. They return without that node, and elect a leader from what their disks have kept.
 */
function forgetting(warned: RunWithWarning, electionMs: number, random: Random): ScheduledRun {
  const { run, nodes, atUs, peer = '' } = warned;
  const others = nodes.filter((each) => each !== peer);
  const fromUs = atUs + Math.ceil(1000 * drawLogUniform(random, BLACKOUT.afterMs));
  const backUs = fromUs + usFromMs(BLACKOUT.lastsMs);
  const untilUs = backUs + drawUs(OUTVOTING.after, electionMs, random);
  const fault = { kind: 'power', nodes: others, damage: [LOSE_ALL_UNSYNCED] } as const;
  const blackout = { fromUs, untilUs: backUs, nemesis: 'power', fault };
  const faults = [...faultsUpTo(run, atUs, atUs + 1), blackout, cut(backUs - 1, untilUs, linksBetween([peer], others))];
  return continued(warned, faults, msFromUs(untilUs) + electionMs);
}

/**
 * The run with these faults, until `endMs`. The seed gives the operations of a run without episodes. Episodes add
 * operations around their faults, so those up to the step are listed, and an even load follows them.
 */
function continued(warned: RunWithWarning, unsorted: readonly ScheduledFault[], endMs: number): ScheduledRun {
  const { run, atUs } = warned;
  const faults = unsorted.toSorted((left, right) => left.fromUs - right.fromUs);
  const timeLimitMs = Math.ceil(endMs);
  if (!run.lean) return { ...run, timeLimitMs, schedule: { faults } };
  const earlier = run.schedule.operations?.filter((each) => each.atUs <= atUs) ?? [];
  const gapUs = Math.ceil(usFromMs(1000) / run.rate);
  const drawn = (earlier.findLast(({ number }) => number !== undefined)?.number ?? -1) + 1;
  const renewals = run.schedule.renewals?.filter((number) => number < drawn);
  const length = Math.floor((usFromMs(timeLimitMs) - 1 - atUs) / gapUs);
  const later = Array.from({ length }, (_, index) => ({ atUs: atUs + (index + 1) * gapUs, number: drawn + index }));
  return {
    ...run,
    timeLimitMs,
    schedule: { faults, operations: [...earlier, ...later], ...(renewals && { renewals }) },
  };
}

function drawUs(elections: Bounds, electionMs: number, random: Random): Micros {
  return usFromMs(Math.round(electionMs * drawLogUniform(random, elections)));
}

function cut(fromUs: Micros, untilUs: Micros, links: Link[]): ScheduledFault {
  return { fromUs: Math.max(0, fromUs), untilUs, nemesis: 'partition', fault: { kind: 'cut', links } };
}

/**
 * The faults that began by `atUs`. Those still in force end then, and those of `packet` at `packetsUntilUs`. A fault that
 * waits for a function or a file operation begins and ends later, by as much as it has waited.
 */
function faultsUpTo({ schedule }: ScheduledRun, atUs: Micros, packetsUntilUs: Micros): ScheduledFault[] {
  return schedule.faults
    .filter((each) => each.fromUs <= atUs)
    .map((each) => {
      if (each.untilUs === null || each.untilUs <= atUs) return each;
      return { ...each, untilUs: each.nemesis === 'packet' ? packetsUntilUs : atUs + 1 };
    });
}
