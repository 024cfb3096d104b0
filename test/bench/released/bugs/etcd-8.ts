import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';
import { followsWrongState } from './symptoms.js';

/** A watch that is open while its server installs a snapshot receives old events again. */
export default {
  system: 'etcd',
  bad: '3.5.1',
  fixed: '3.7.4',
  firstFixed: '3.5.8',
  source: 'https://github.com/etcd-io/etcd/pull/15515',
  isShownBy: (violation) =>
    /^(repeated-event|event-order)$/.test(violation.rule) &&
    !followsWrongState(violation) &&
    wasLogged(violation, /restored mvcc store/, { by: violation.nodes, withinS: 0 }),
} satisfies BugDescription;
