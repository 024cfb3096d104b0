import type { BugDescription } from '../bug.js';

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
    const { rule, faults, lines, fromUs } = violation;
    const leaderAt = (atUs: number) =>
      lines.findLast(({ timeUs, text }) => timeUs <= atUs && text.includes('became leader'))?.node;
    const hasDeposedLeader = faults.some(
      ({ phase, fault, timeUs, beganUs = timeUs }) =>
        phase === 'inject' &&
        timeUs > fromUs - 30e6 &&
        (fault.kind === 'pause' || fault.kind === 'disk-slow') &&
        fault.nodes.some((node) => node === leaderAt(beganUs) && node !== leaderAt(Number.POSITIVE_INFINITY)),
    );
    return /^(lost-instance|two-holders)$/.test(rule) && hasDeposedLeader;
  },
} satisfies BugDescription;
