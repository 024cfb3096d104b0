import { onlyReads } from '../../../../src/core/history/only-reads.js';
import type { BugDescription } from '../bug.js';
import { type Violation, whenLogged } from '../violations.js';
import { isWrongData } from './symptoms.js';

/**
 * A new leader restarts before it has committed its first entry, and still leads. It forgets that reads must wait for
 * that entry, so they miss what its predecessor committed last. The fix came with a refactoring.
 */
export default {
  system: 'openraft',
  bad: '0.9.7',
  fixed: '0.9.26',
  firstFixed: '0.9.14',
  source: 'https://github.com/databendlabs/openraft/commit/f0a9e34b',
  isShownBy(violation) {
    const { operations, others, provenUs } = violation;
    // This bug loses nothing, so the nodes' logs and states stay in order.
    const hasLostData = others.some(
      ({ rule, fromUs }) => /^([A-Z]|replicas-differ|members-differ)/.test(rule) && fromUs <= provenUs + 5e6,
    );
    // The library logs this at each restart.
    const restarts = whenLogged(violation, /Can not initialize/);
    const followsRestart = (read: Violation['operations'][number]): boolean =>
      restarts.some(({ node, timeUs }) => node === read.node && timeUs <= read.timeUs && timeUs >= read.timeUs - 5e6);
    return isWrongData(violation) && !hasLostData && operations.filter(onlyReads).some(followsRestart);
  },
} satisfies BugDescription;
