import type { BugDescription } from '../bug.js';
import { LOST_TOMBSTONE } from './etcd-evidence.js';

/** A compaction drops the deletions of its own revision, so a watch that starts there misses them. */
export default {
  system: 'etcd',
  bad: '3.5.13',
  fixed: '3.7.4',
  firstFixed: '3.5.16',
  source: 'https://github.com/etcd-io/etcd/pull/18474',
  isShownBy: ({ text }) => LOST_TOMBSTONE.test(text),
} satisfies BugDescription;
