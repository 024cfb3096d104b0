import type { BugDescription } from '../bug.js';
import { isStall, wasStillLogged } from './symptoms.js';

/** An outgoing voter of a joint configuration ignores snapshots. If the old majority needs it, nothing is committed. */
export default {
  system: 'etcd-raft',
  bad: '3.4.23',
  fixed: '3.7.0',
  firstFixed: '3.5.0',
  source: 'https://github.com/etcd-io/raft/commit/a424e5b',
  trigger: { line: /attempted to restore snapshot but it is not in the ConfState/ },
  isShownBy: (violation) =>
    isStall(violation) && wasStillLogged(violation, /not in the ConfState \{(\[[\d ]*\] ){2}\[\d/),
} satisfies BugDescription;
