import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';

/** A node keeps an uncommitted change of the members, although a snapshot has replaced that entry. */
export default {
  system: 'openraft',
  bad: '0.9.24',
  fixed: '0.9.26',
  firstFixed: '0.9.25',
  source: 'https://github.com/databendlabs/openraft/commit/7b66adf2',
  wasKnown: true,
  isShownBy: (violation) =>
    violation.rule === 'members-differ' && wasLogged(violation, /installed the snapshot/, { by: violation.nodes }),
} satisfies BugDescription;
