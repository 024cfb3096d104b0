import type { Random } from '../../../core/kernel/random.js';
import { msFromUs, usFromMs } from '../../../core/kernel/units.js';
import { linksBetween } from '../../../core/ports/faults.js';
import type { ScheduledFault } from '../../../results/store/schedule.js';
import type { ScheduledRun } from '../../../results/store/schedule-file.js';
import type { Warned } from '../../run-summary.js';
import { between } from './option-space.js';

/** How many follow-up runs a hunt makes from one warning. */
export const CONTINUATIONS = 3;

/**
 * The number of leaders to cut off in a row. Losing an entry takes two more leaders (Raft, figure 8), and a third one
 * exposes the loss.
 */
const CUTS = 3;

/**
 * How long a cut lasts, in election times. At the low end, the next leader has barely started when it is cut off too.
 */
const LASTS = { from: 0.9, to: 2 } as const;

/**
 * Repeats a run up to the step at which a checker warned, and then cuts off one leader after another, so that no leader
 * repairs the step's damage. Earlier faults end at that step, except that faults of the nemesis `packet` may stay.
 */
export function continuation({ run, nodes, atUs, node }: Warned, electionMs: number, random: Random): ScheduledRun {
  const cuts: ScheduledFault[] = [];
  let fromUs = atUs + 1;
  for (let number = 0; number < CUTS; number++) {
    // Sometimes cut off the warned node first. Its step may have made it leader before its status says so.
    const isOwn = number === 0 && node !== undefined && random.chance(0.4);
    const victim = isOwn ? node : random.pick(nodes);
    const others = random.shuffle(nodes.filter((each) => each !== victim));
    const side = [victim, ...others.splice(0, random.int(0, Math.max(0, Math.ceil(nodes.length / 2) - 2)))];
    const untilUs = fromUs + usFromMs(Math.round(electionMs * between(random, LASTS)));
    const fault = { kind: 'cut', links: linksBetween(side, others) } as const;
    cuts.push({ fromUs, untilUs, nemesis: 'partition', fault, ...(!isOwn && { leader: victim }) });
    fromUs = untilUs;
  }
  const keepsNetwork = random.chance(0.5);
  const earlier = run.schedule.faults
    .filter((each) => each.fromUs <= atUs)
    .map((each) => {
      if (each.untilUs === null || each.untilUs <= atUs) return each;
      return { ...each, untilUs: keepsNetwork && each.nemesis === 'packet' ? fromUs : atUs + 1 };
    });
  const timeLimitMs = Math.ceil(msFromUs(fromUs) + electionMs);
  return { ...run, timeLimitMs, schedule: { faults: [...earlier, ...cuts] } };
}
