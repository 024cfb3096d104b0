import { enumerated } from '../../../../core/kernel/count.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime } from '../../../../core/kernel/units.js';
import type { TimerContext } from './timing.js';

/**
 * The significance level: timeouts are reported as not random if random ones would be this close together with a lower
 * probability.
 */
const LEAST_CHANCE = 1e-12;

/** Number of timeouts kept: enough to detect timeouts that use only 60 % of their range. */
const KEPT = 64;

interface Wait {
  readonly node: NodeId;
  readonly fromUs: Micros;
  readonly tookUs: Micros;
}

/**
 * Checks RandomTimeouts: the latest timeouts of candidates must be spread over their range (§5.2). Followers' timeouts
 * are not sampled, because only the shortest of them ever expires, which would bias the sample.
 */
export class RandomTimeoutChecker {
  private waits: Wait[] = [];

  constructor(private readonly timing: TimerContext) {}

  /**
   * Called when a candidate's wait ends without its timeout expiring. If it had already waited the shortest timeout, a
   * long timeout is missing from the sample. The sample is then biased, so it is discarded.
   */
  interrupted(afterUs: Micros): void {
    if (afterUs >= this.timing.electionUs) this.waits = [];
  }

  expired(wait: Wait): void {
    const { waits, timing } = this;
    if (waits.push(wait) > KEPT) waits.shift();
    let leastUs = wait.tookUs;
    let mostUs = wait.tookUs;
    for (let number = 2; number <= waits.length; number++) {
      const { tookUs } = waits[waits.length - number] as Wait;
      leastUs = Math.min(leastUs, tookUs);
      mostUs = Math.max(mostUs, tookUs);
      const share = (mostUs - leastUs + 1) / timing.electionUs;
      if (number * share ** (number - 1) >= LEAST_CHANCE) continue;
      this.report(waits.splice(0).slice(-number), leastUs, mostUs);
      return;
    }
  }

  private report(waits: readonly Wait[], leastUs: Micros, mostUs: Micros): void {
    const { timing } = this;
    const nodes = [...new Set(waits.map(({ node }) => node))].sort();
    const fromUs = Math.min(...waits.map((wait) => wait.fromUs));
    const toUs = Math.max(...waits.map((wait) => wait.fromUs + wait.tookUs));
    const [least, most] = [formatDuration(leastUs), formatDuration(mostUs)];
    const took = least === most ? least : `${least} to ${most}`;
    timing.suspect({ nodes, fromUs, toUs }, () => ({
      rule: 'RandomTimeouts',
      atUs: toUs,
      title: `${waits.length} consecutive election timeouts on ${enumerated(nodes)} were all ${took}`,
      story: [
        `${showTime(fromUs)} to ${showTime(toUs)}: ${enumerated(nodes)} campaigned again ${waits.length} times, each time after ${took}.`,
        `Each campaign must choose a new random timeout from ${formatDuration(timing.electionUs)} to ${formatDuration(2 * timing.electionUs)}, so that votes do not split again and again (§5.2).`,
      ],
    }));
  }
}
