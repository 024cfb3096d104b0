import type { Violation } from '../violations.js';

const OF_DATA =
  /^(stale-read|lost-.*|double-cas|impossible-cas.*|not-linearizable|reordered-appends|incompatible-order|replicas-differ|different-states)$/;
const OF_PROGRESS = /^(left-behind|not-added|livelock|stuck.*|change-stuck|failed-change|not-recovered|outage)$/;

/** Whether a node that lacks an update can cause this violation. */
export function isWrongData({ rule }: Violation): boolean {
  return OF_DATA.test(rule);
}

/** Whether a follower that makes no progress can cause this violation. */
export function isStall({ rule }: Violation): boolean {
  return OF_PROGRESS.test(rule);
}

/** Whether such a line was logged in the last five seconds before the violation was proven. */
export function wasStillLogged({ lines, events }: Violation, pattern: RegExp): boolean {
  const endUs = events.at(-1)?.timeUs ?? 0;
  return lines.some(({ timeUs, text }) => timeUs >= endUs - 5e6 && pattern.test(text));
}
