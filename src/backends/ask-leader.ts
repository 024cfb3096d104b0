import { stretchedMs } from '../core/contracts/election-time.js';
import type { System } from '../core/contracts/system.js';
import { reportsLeading } from '../core/history/leaders.js';
import type { NodeId } from '../core/kernel/ids.js';
import { type Micros, usFromMs } from '../core/kernel/units.js';
import { sleep } from '../core/ports/clock.js';
import type { ProbeResult } from '../core/ports/probe.js';
import type { AddressOf, Requests } from '../core/ports/requests.js';
import { FaultAwareTimeout, type TimeoutContext } from './patience.js';

const PAUSE_MS = 50;

/**
 * After this long without other faults, the pauses vary. An idle cluster with rare heartbeats keeps replacing its
 * leader. With equal pauses, each request could come at the same point of a term, too late to be committed.
 */
export const VARY_PAUSES_AFTER_MS = 30_000;

export interface AskLeaderContext extends TimeoutContext {
  readonly system: System;
  readonly nodes: readonly NodeId[];
  readonly requests: Requests;
  readonly address: AddressOf;
  /** The declared time of an election. Default: it is short. */
  readonly electionMs?: number | undefined;
  /** See `ClusterOptions`. */
  readonly isChangeHopeless?: ((askedUs: Micros) => boolean) | undefined;
}

/**
 * Sends a request to the current leader, and retries until a leader accepts it: leaders may change or fail meanwhile.
 *
 * @param patienceMs how long to keep retrying after other faults have ended
 * @param isHopeless whether to give up before that
 */
export async function askLeader<Reply extends ProbeResult>(
  ports: AskLeaderContext,
  patienceMs: number,
  ask: (leader: NodeId) => Promise<Reply>,
  isHopeless = (): boolean => false,
): Promise<Reply | ProbeResult> {
  const patience = new FaultAwareTimeout(ports, stretchedMs(patienceMs, ports.electionMs));
  const equalPauses = new FaultAwareTimeout(ports, VARY_PAUSES_AFTER_MS);
  for (let tries = 1; ; tries++) {
    const leader = await leaderOf(ports);
    const probe: Reply | ProbeResult =
      leader === undefined ? { confirmed: false, detail: 'no node leads' } : await ask(leader);
    if (probe.confirmed || probe.accepted) return probe;
    if (patience.isOver() || isHopeless()) return { confirmed: false, detail: patience.gaveUp(probe.detail) };
    await sleep(ports.clock, usFromMs(equalPauses.isOver() ? variedPauseMs(tries) : PAUSE_MS));
  }
}

/** From 1 to 100 ms, in an order that covers this range within a few tries. */
function variedPauseMs(tries: number): number {
  return 1 + ((37 * tries) % 100);
}

/** The leader with the highest term. A partitioned leader may still claim to lead in an older term. */
async function leaderOf({ system, nodes, requests, address }: AskLeaderContext): Promise<NodeId | undefined> {
  const statuses = await Promise.all(
    nodes.map(async (node) => ({ node, ...(await system.status(requests, node, nodes, address)) })),
  );
  const leaders = statuses.filter((status) => status.up && reportsLeading(status.node, status));
  return leaders.sort((left, right) => (right.term ?? 0) - (left.term ?? 0))[0]?.node;
}
