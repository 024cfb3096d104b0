import { type Micros, usFromMs } from '../../../core/kernel/units.js';

/** How much faster a node's clock may run than the harness's: 0.1 %, which is far more than quartz clocks drift. */
const CLOCK_DRIFT = 0.001;

/**
 * The longest time, beyond twice the time to live, that a server in an undisturbed cluster may take to delete the keys
 * of a lease.
 *
 * It is derived from etcd, whose leader looks for ended leases twice a second. A time to live in etcd is at least 1.5
 * election timeouts. Two things delay the end of a lease after a disturbance:
 *
 * - A new leader starts the full time to live of each lease again, and adds one election timeout.
 * - A leader that failed to delete the keys tries again after 5 s and two election timeouts.
 *
 * Either way, the keys are gone after twice the time to live and 5.5 s. The remaining 2.5 s allow for a busy machine.
 */
const LEASE_END_GRACE_MS = 8000;

/**
 * The time until which a lease is certain to live, given a successful renewal that was sent at `sentUs`. The server
 * counts from the arrival of the request, which is later than `sentUs`. So the bound holds even if a paused node delays
 * the answer.
 */
export function livesUntil(sentUs: Micros, ttlMs: number): Micros {
  return sentUs + Math.floor(usFromMs(ttlMs) * (1 - CLOCK_DRIFT));
}

/**
 * Time after which the keys of a lease must be gone, in milliseconds. It counts from the last moment at which a renewal may
 * have taken effect, or from the cluster's last disturbance if that was later.
 */
export function goneAfterMs(ttlMs: number): number {
  return 2 * ttlMs + LEASE_END_GRACE_MS;
}
