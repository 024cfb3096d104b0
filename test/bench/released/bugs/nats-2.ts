import type { BugDescription } from '../bug.js';
import { whenLogged } from '../violations.js';
import { isStall, isWrongData } from './symptoms.js';

/**
 * After a crash, a server takes an unfinished temporary file for its latest snapshot, and deletes the real one. It
 * forgets its streams.
 */
export default {
  system: 'nats',
  bad: '2.12.4',
  fixed: '2.15.3',
  firstFixed: '2.12.9',
  source: 'https://github.com/nats-io/nats-server/commit/1566537c1',
  trigger: { line: /Snapshot corrupt too short/ },
  isShownBy(violation) {
    const { rule, nodes, events, fromUs } = violation;
    const losses = whenLogged(violation, /Removing old snapshot.*\n.*Snapshot corrupt, too short/);
    if (rule === 'left-behind' || rule === 'replicas-differ') return losses.some(({ node }) => nodes.includes(node));
    // The others cover for one such server, unless a fault takes them away.
    const servedUs = Math.min(fromUs, events.findLast(({ kind }) => kind === 'ok')?.timeUs ?? 0);
    const isCause =
      new Set(losses.map(({ node }) => node)).size > 1 || losses.some(({ timeUs }) => timeUs >= servedUs - 60e6);
    return (isStall(violation) || isWrongData(violation)) && isCause;
  },
} satisfies BugDescription;
