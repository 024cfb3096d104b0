import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';

/**
 * LogCache keeps entries that its store has failed to write. A follower then appends after them, and its log has a
 * hole.
 */
export default {
  system: 'hashicorp-raft',
  bad: '1.1.2',
  fixed: '1.7.3',
  firstFixed: '1.3.0',
  source: 'https://github.com/hashicorp/raft/pull/460',
  isShownBy: (violation) =>
    violation.options.systemOptions.logStore === 'cached' &&
    violation.text.includes('the log has a hole') &&
    wasLogged(violation, /failed to append to logs/, { by: violation.nodes, withinS: 30 }),
} satisfies BugDescription;
