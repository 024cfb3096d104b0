import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';

/**
 * A server that has crashed between storing a snapshot and opening it reads its closed, old database at the next start,
 * and panics.
 */
export default {
  system: 'etcd',
  bad: '3.5.1',
  fixed: '3.7.4',
  firstFixed: '3.5.2',
  source: 'https://github.com/etcd-io/etcd/pull/13501',
  isShownBy: (violation) =>
    violation.text.includes('tx closed') &&
    wasLogged(violation, /recovered v3 backend from snapshot/, { by: violation.nodes, withinS: 5 }),
} satisfies BugDescription;
