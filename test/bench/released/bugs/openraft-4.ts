import type { BugDescription } from '../bug.js';
import { timelineOf } from '../violations.js';
import { isStall, wasStillLogged } from './symptoms.js';

/**
 * A follower gets a snapshot that it does not need, for example because its answer was lost. It waits for the
 * installation that it has skipped, and answers no peer until it restarts.
 */
export default {
  system: 'openraft',
  bad: '0.9.7',
  fixed: '0.9.26',
  firstFixed: '0.9.9',
  source: 'https://github.com/databendlabs/openraft/commit/8b62c797',
  isShownBy(violation) {
    const { rule, nodes, lines, others, provenUs } = violation;
    const timeline = timelineOf(violation);
    const inForce = timeline.inForce.filter(({ fault }) => fault.kind !== 'remove-member');
    // A node that is left behind was healthy, whatever faults the others had.
    const isLaggard = rule === 'left-behind' && nodes.length > 0;
    // A restart cures the node, so the snapshot must have gone unanswered since.
    const restarts = isLaggard ? nodes.flatMap((node) => timeline.faults({ node, trait: 'kills' })) : [];
    const startedUs = Math.max(0, ...restarts.map(({ fromUs }) => fromUs));
    const unanswered = lines.some(
      ({ text, timeUs }) => timeUs >= startedUs && text.includes('timeout while sending InstallSnapshot'),
    );
    // A later leader sends entries in place of the snapshot. A node's id is its number, followed by six digits.
    const target = isLaggard ? `(${nodes.map((node) => node.slice(1)).join('|')})\\d{6}\\b` : '';
    const isSilent = wasStillLogged(
      violation,
      new RegExp(`timeout while sending InstallSnapshot|timeout after \\w+ when AppendEntries \\d+->${target}`),
    );
    const hasOtherCause =
      wasStillLogged(violation, /snapshot segment id mismatch/) ||
      (!isLaggard &&
        (inForce.length > 0 || others.some((each) => /panic|exit/.test(each.rule) && each.fromUs <= provenUs)));
    return isStall(violation) && isSilent && unanswered && !hasOtherCause;
  },
} satisfies BugDescription;
