import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';

/** A defragmentation of the old database overwrites the snapshot that is being installed. A restart then loses writes. */
export default {
  system: 'etcd',
  bad: '3.6.4',
  fixed: '3.7.4',
  firstFixed: '3.6.5',
  source: 'https://github.com/etcd-io/etcd/pull/20650',
  wasKnown: true,
  aimed: `--seed 1 --defragment often --snapshot-count 5 --catch-up-entries 2 --rate 20 --time-limit 20s
    --nemesis partition:shape=isolate-one,interval=3s,duration=2s,kill:target=one,interval=2s,duration=1s,stall:at=lessor.Recover,duration=1500ms,interval=1ms`,
  isShownBy: (violation) =>
    wasLogged(
      violation,
      /"restoring lease store"((?!closing old backend|starting an etcd server).)*finished defragmenting/s,
    ),
} satisfies BugDescription;
