import type { BugDescription } from '../bug.js';
import { isStall } from './symptoms.js';

/** Shutdown never returns if a snapshot is waiting for the main loop, which has ended. */
export default {
  system: 'hashicorp-raft',
  bad: '1.1.2',
  fixed: '1.7.3',
  firstFixed: '1.2.0',
  source: 'https://github.com/hashicorp/raft/pull/390',
  isShownBy(violation) {
    const { lines, fromUs, provenUs } = violation;
    const hangs = (node: string): boolean => {
      const last = lines.findLast((line) => line.node === node && /Shutdown|initial configuration/.test(line.text));
      // Any shutdown takes a moment.
      return (
        last !== undefined && Math.min(fromUs, provenUs - 3e6) > last.timeUs && last.text.includes('calling Shutdown')
      );
    };
    return (
      isStall(violation) &&
      (violation.nodes.length > 0 ? violation.nodes : [...new Set(lines.map(({ node }) => node))]).some(hangs)
    );
  },
} satisfies BugDescription;
