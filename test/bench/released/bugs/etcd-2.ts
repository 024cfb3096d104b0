import type { BugDescription } from '../bug.js';
import { crashesIn } from './etcd-evidence.js';
import { isWrongData } from './symptoms.js';

/** A sole voter acknowledges a write before the write is in its log. A crash then loses it. */
export default {
  system: 'etcd',
  bad: '3.5.1',
  fixed: '3.7.4',
  firstFixed: '3.5.5',
  source: 'https://github.com/etcd-io/etcd/pull/14424',
  isShownBy(violation) {
    const { operations, fromUs } = violation;
    // Only a fault that holds the log back can keep a write out of it for long.
    const followsAnswer = (atUs: number): boolean =>
      operations.length === 0 || operations.some(({ timeUs }) => timeUs <= atUs && atUs <= timeUs + 20e6);
    return (
      isWrongData(violation) &&
      crashesIn(violation).some(
        ({ situation, atUs }) => situation === 'sole voter' && atUs >= fromUs && followsAnswer(atUs),
      )
    );
  },
} satisfies BugDescription;
