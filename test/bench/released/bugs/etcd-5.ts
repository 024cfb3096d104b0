import type { BugDescription } from '../bug.js';
import { harmfulSituationOf } from './etcd-evidence.js';

/**
 * The database can be committed with an entry's index, but without its changes. After a crash, the server skips that
 * entry.
 */
export default {
  system: 'etcd',
  bad: '3.5.1',
  fixed: '3.7.4',
  firstFixed: '3.5.3',
  source: 'https://github.com/etcd-io/etcd/pull/13908',
  isShownBy: (violation) => harmfulSituationOf(violation) === 'paused apply',
} satisfies BugDescription;
