import { majority, type NodeId } from '../../../core/kernel/ids.js';
import type { Random } from '../../../core/kernel/random.js';
import { type Micros, msFromUs, usFromMs } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { LOSE_ALL_UNSYNCED, linksBetween, nodesOf } from '../../../core/ports/faults.js';
import type { ScheduledFault } from '../../../results/store/schedule.js';
import type { ScheduledRun } from '../../../results/store/schedule-file.js';
import { drawLogUniform } from '../../drawing/option-space.js';
import type { RunWithWarning } from '../../runs/run-summary.js';

import { type CutSizes, continued, cut, drawUs, faultsUpTo } from './continued-run.js';

// Continuations that keep a cluster from repairing a step against its protocol.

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
export function chasingLeaders(
  warned: RunWithWarning,
  electionMs: number,
  random: Random,
  quorums?: CutSizes,
): ScheduledRun {
  const { run, nodes, atUs, node } = warned;
  const spare = nodes.length - (quorums?.serving ?? majority(nodes.length));
  const cuts: ScheduledFault[] = [];
  let fromUs = atUs + 1;
  for (let number = 0; number < CUTS; number++) {
    // Sometimes cut off the warned node first. Its step may have made it leader before its status says so.
    const isOwn = number === 0 && node !== undefined && random.chance(0.4);
    const victim = isOwn ? node : random.pick(nodes);
    const others = random.shuffle(nodes.filter((each) => each !== victim));
    const side = [victim, ...others.splice(0, random.int(0, Math.max(0, spare - 1)))];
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
export function hidingStep(
  warned: RunWithWarning,
  electionMs: number,
  random: Random,
  quorums?: CutSizes,
  beforeUs?: Micros,
): ScheduledRun {
  const { run, nodes, atUs, node } = warned;
  if (node === undefined) return chasingLeaders(warned, electionMs, random, quorums);
  const links = nodes.filter((to) => to !== node).map((to) => ({ from: node, to }));
  const untilUs = atUs + drawUs(SILENCE.after, electionMs, random);
  const silence = cut(atUs - (beforeUs ?? drawUs(SILENCE.before, electionMs, random)), untilUs, links);
  return continued(warned, [...faultsUpTo(run, atUs, atUs + 1), silence], msFromUs(untilUs) + electionMs);
}

/** The warning of a wrong election begins with its term's first request. The node still gets the answers to earlier ones. */
export function hidingTerm(
  warned: RunWithWarning,
  electionMs: number,
  random: Random,
  quorums?: CutSizes,
): ScheduledRun {
  return hidingStep(warned, electionMs, random, quorums, 1);
}

/**
 * Repeats a run in which a node returned with a shorter log, and makes that node matter. Before its end, as many others
 * are cut off as the cluster can spare, so that each commit needs it. Afterwards it can reach only those.
 */
export function outvoting(
  warned: RunWithWarning,
  electionMs: number,
  random: Random,
  quorums?: CutSizes,
): ScheduledRun {
  const { run, nodes, atUs, node = '' } = warned;
  const earlier = faultsUpTo(run, atUs, atUs + 1);
  const end = earlier.findLast(({ fault }) => hasTrait(fault.kind, 'may-end') && nodesOf(fault).includes(node));
  const rest = random.shuffle(nodes.filter((each) => each !== node));
  const behind = rest.splice(0, nodes.length - (quorums?.commit ?? majority(nodes.length)));
  if (!end || behind.length === 0) return chasingLeaders(warned, electionMs, random, quorums);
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
export function forgetting(warned: RunWithWarning, electionMs: number, random: Random): ScheduledRun {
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
