import type { BugDescription } from '../bug.js';
import { whenLogged } from '../violations.js';
import { agreedUs, isWrongData, suspectsOf } from './symptoms.js';

/**
 * A defragmentation of the old database overwrites the snapshot that is being installed. A restart then loses writes.
 */
export default {
  system: 'etcd',
  bad: '3.6.4',
  fixed: '3.7.4',
  firstFixed: '3.6.5',
  source: 'https://github.com/etcd-io/etcd/pull/20650',
  wasKnown: true,
  isShownBy: (violation) =>
    isWrongData(violation) &&
    whenLogged(
      violation,
      /"applying snapshot"((?!closed old backend|starting an etcd server).)*?finished defragmenting/s,
    ).some(({ node, timeUs }) => suspectsOf(violation).includes(node) && timeUs >= agreedUs(violation)),
} satisfies BugDescription;
