import type { BugDescription } from '../bug.js';
import { harmfulSituationOf } from './etcd-evidence.js';

/** A defragmentation commits changes without their index. After a crash, the server applies those entries twice. */
export default {
  system: 'etcd',
  bad: '3.5.1',
  fixed: '3.7.4',
  firstFixed: '3.5.6',
  source: 'https://github.com/etcd-io/etcd/pull/14733',
  trigger: { line: /found orphaned defragmentation file/ },
  isShownBy: (violation) => harmfulSituationOf(violation) === 'defragmentation',
} satisfies BugDescription;
