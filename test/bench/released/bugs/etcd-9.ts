import type { BugDescription } from '../bug.js';
import { timelineOf } from '../violations.js';
import { followsWrongState } from './symptoms.js';

/**
 * A leader that hangs still lets its leases expire. Its successor then revokes them, although clients have renewed them
 * there.
 */
export default {
  system: 'etcd',
  bad: '3.5.1',
  fixed: '3.7.4',
  firstFixed: '3.5.13',
  source: 'https://github.com/etcd-io/etcd/pull/17425',
  isShownBy(violation) {
    const { rule, lines, operations, fromUs } = violation;
    if (!/^(lost-instance|two-holders)$/.test(rule) || followsWrongState(violation)) return false;
    const elections = lines.filter(({ text }) => text.includes('became leader'));
    // The lease was revoked after its last renewal. The hung leader may ask for that just after it has resumed.
    const renewedUs = operations.at(-2)?.invokeUs ?? fromUs;
    return timelineOf(violation)
      .faults({ fromUs: renewedUs - 3e6 })
      .some(({ fault, fromUs: beganUs }) => {
        const leader = elections.findLast(({ timeUs }) => timeUs <= beganUs)?.node;
        return (
          (fault.kind === 'pause' || fault.kind === 'disk-slow') &&
          fault.nodes.some((node) => node === leader) &&
          elections.some(({ node, timeUs }) => timeUs > beganUs && node !== leader)
        );
      });
  },
} satisfies BugDescription;
