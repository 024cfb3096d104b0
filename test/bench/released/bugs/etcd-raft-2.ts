import type { BugDescription } from '../bug.js';

/**
 * A late answer to the heartbeat of a retried ReadIndex request also confirms newer reads. A deposed leader then serves
 * them.
 */
export default {
  system: 'etcd-raft',
  bad: '3.6.0',
  fixed: '3.7.0',
  source: 'https://github.com/etcd-io/raft/commit/63903dd',
  isShownBy(violation) {
    const { reads = 'read-index', retryReads } = violation.options.systemOptions;
    const isRepeated =
      String(retryReads) !== 'false' || violation.faults.some(({ fault }) => fault.kind === 'duplicate');
    return violation.rule === 'stale-read' && reads === 'read-index' && isRepeated;
  },
} satisfies BugDescription;
