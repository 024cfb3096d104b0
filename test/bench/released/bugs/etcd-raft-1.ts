import type { BugDescription } from '../bug.js';

/**
 * A leader proposes more than once to leave a joint configuration. Every node panics when it applies the second
 * proposal.
 */
export default {
  system: 'etcd-raft',
  bad: '3.4.23',
  fixed: '3.7.0',
  firstFixed: '3.5.0',
  source: 'https://github.com/etcd-io/raft/commit/bd3c759',
  isShownBy: ({ text }) => text.includes("can't leave a non-joint config"),
} satisfies BugDescription;
