import type { BugDescription } from '../bug.js';

/**
 * A watcher's events are decoded from the database's memory after its lock was released. The server crashes if the file
 * has been mapped again.
 */
export default {
  system: 'etcd',
  bad: '3.5.1',
  fixed: '3.7.4',
  firstFixed: '3.5.2',
  source: 'https://github.com/etcd-io/etcd/pull/13541',
  aimed: `--seed 1 --workload watch:compactions=0,restarts=0.8,watches=0.4 --defragment often --rate 20 --time-limit 10s
    --nemesis stall:at=kvsToEvents,duration=1s,interval=300ms`,
  isShownBy({ rule, text }) {
    // A fatal error lists the stacks of the other goroutines too.
    const ownStack = text.split(/\ngoroutine \d+ /, 2).join('\n');
    return /^(unexpected-exit|panic)$/.test(rule) && /mvcc\.kvsToEvents[:(+]/.test(ownStack);
  },
} satisfies BugDescription;
