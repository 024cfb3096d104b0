import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';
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
    const read = violation.events.findLast((event) => event.kind === 'ok');
    if (!isWrongData(violation) || violation.rule === 'replicas-differ' || read?.kind !== 'ok' || read.f !== 'read')
      return false;
    // The library logs this at each restart.
    return wasLogged({ ...violation, fromUs: read.timeUs }, /Can not initialize/, {
      by: [read.node ?? ''],
      withinS: 5,
    });
  },
} satisfies BugDescription;
