import type { BugDescription } from '../bug.js';
import { LOST_TOMBSTONE } from './etcd-evidence.js';
import { followsWrongState } from './symptoms.js';

/** A requested progress notification overtakes the events that it covers. */
export default {
  system: 'etcd',
  bad: '3.5.1',
  fixed: '3.7.4',
  firstFixed: '3.5.8',
  source: 'https://github.com/etcd-io/etcd/pull/15695',
  isShownBy: (violation) =>
    violation.text.includes('was told that it had received all events') &&
    !LOST_TOMBSTONE.test(violation.text) &&
    !followsWrongState(violation),
} satisfies BugDescription;
