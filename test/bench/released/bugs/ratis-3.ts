import type { BugDescription } from '../bug.js';
import { isStall, wasStillLogged } from './symptoms.js';

/**
 * RATIS-2084: a removed node returns with its data, and refuses the leader's snapshot as too old. The leader sends it
 * again and again, so the node cannot join until there is a newer snapshot.
 */
export default {
  system: 'ratis',
  bad: '3.0.0',
  fixed: '3.3.0',
  firstFixed: '3.1.0',
  source: 'https://github.com/apache/ratis/commit/10c362b76',
  trigger: { line: /last included/ },
  isShownBy: (violation) =>
    isStall(violation) && wasStillLogged(violation, /commit index is \d+, last included index in snapshot is/),
} satisfies BugDescription;
