import type { BugDescription } from '../bug.js';

/** A server panics if a client gives up while its read-only transaction is running. */
export default {
  system: 'etcd',
  bad: '3.5.1',
  fixed: '3.7.4',
  firstFixed: '3.5.5',
  source: 'https://github.com/etcd-io/etcd/pull/14110',
  isShownBy: ({ rule, text }) => rule === 'unexpected-exit' && text.includes('unexpected error during txn: context'),
} satisfies BugDescription;
