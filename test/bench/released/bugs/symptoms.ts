import { timelineOf, type Violation } from '../violations.js';

const OF_DATA =
  /^(stale-read|lost-(write|update|value|transfer|elements?.*)|double-cas|impossible-cas.*|not-linearizable|reordered-appends|incompatible-order|replicas-differ|different-states)$/;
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

/** The nodes that may hold the wrong data: those whose digest is the rarest, or those that answered. All, if it names none. */
export function suspectsOf(violation: Violation): string[] {
  const { nodes, operations, lines } = violation;
  const named = [...oddNodesOf(violation), ...operations.flatMap(({ node }) => node ?? [])];
  return [...new Set([named, nodes, lines.map(({ node }) => node)].find((each) => each.length > 0))];
}

function oddNodesOf({ text }: Pick<Violation, 'text'>): string[] {
  const readings = [...text.matchAll(/: (\w+) had the digest (\S+) at/g)];
  const shareOf = ([, , digest]: RegExpExecArray): number => readings.filter((each) => each[2] === digest).length;
  const least = Math.min(...readings.map(shareOf));
  return readings.flatMap((each) => (shareOf(each) === least && each[1]) || []);
}

/** A time shortly before the replicas were last seen to agree. What happened earlier has not made them differ. */
export function agreedUs({ text }: Violation): number {
  const [, seconds = 0] = /From ([\d.]+) s to [\d.]+ s, when th\w+ index/.exec(text) ?? [];
  return Number(seconds) * 1e6 - 5e6;
}

/** Whether a fault has damaged the files of a node that may hold the wrong data. */
export function hasDamagedDisk(violation: Violation): boolean {
  const timeline = timelineOf(violation);
  return suspectsOf(violation).some((node) => timeline.had({ node, kind: 'bit-flip', fromUs: agreedUs(violation) }));
}

/** Whether the state of one of its nodes differed from the others' by then, which explains any answer of that node. */
export function followsWrongState({ others, nodes, provenUs }: Violation): boolean {
  return others.some(
    (each) =>
      each.rule === 'replicas-differ' &&
      each.fromUs <= provenUs + 2e6 &&
      oddNodesOf(each).some((node) => nodes.includes(node)),
  );
}
