import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';
import { isStall } from './symptoms.js';

/**
 * RATIS-2487 and RATIS-2499: a follower's log ends just where the leader's purged log begins. The leader's thread for
 * that follower fails for lack of the previous entry, and is not started again.
 */
export default {
  system: 'ratis',
  bad: '3.2.2',
  fixed: '3.3.0',
  source: 'https://github.com/apache/ratis/commit/98a4c483b',
  trigger: { line: /Previous TermIndex not found/i },
  isShownBy: (violation) =>
    isStall(violation) &&
    wasLogged(violation, /Previous TermIndex not found((?!changes role).)*skipping restart((?!changes role).)*$/s),
} satisfies BugDescription;
