import type { NodeId } from '../kernel/ids.js';
import { SIGTERM } from '../kernel/stop-signals.js';
import type { Micros } from '../kernel/units.js';

/** Result of a probe: whether the fault, or its undo, took effect. */
export interface ProbeResult {
  readonly confirmed: boolean;
  /**
   * Only for a request to a node, such as a leadership transfer: the node was asked, and `confirmed` says whether it
   * complied. A request may fail in a correct cluster, so that does not make the run unknown.
   */
  readonly accepted?: boolean | undefined;
  /** What was measured, for the report: "n1→n2: connect timed out after 300 ms". */
  readonly detail: string;
  /**
   * Only at the heal of a fault that lies in wait for a call, such as one failed write: what it has hit. If that is
   * nothing, the fault does not count as evidence.
   */
  readonly hits?: readonly FaultHit[] | undefined;
  /** Only for a graceful stop: the nodes that did not exit in time, and got SIGKILL. */
  readonly forced?: readonly NodeId[] | undefined;
  /** Only for a graceful stop: the signal of each node that has another one than SIGTERM. */
  readonly signals?: Readonly<Record<NodeId, string>> | undefined;
  /** Only for a change of members: the long series of replies with `needsOnlyQuorum`. */
  readonly refusals?: readonly RefusalPeriod[] | undefined;
  /** Only for a change of members that the harness gave up: the long series of replies with `needsHealthyMembers`. */
  readonly finalRefusals?: readonly FinalRefusal[] | undefined;
  /** Only for twins: the traitors whose twin had ended by itself. An injection has started it again. */
  readonly endedTwins?: readonly NodeId[] | undefined;
}

/** A period in which one leader refused every request to remove or add a node. */
export interface RefusalPeriod {
  readonly leader: NodeId;
  readonly fromUs: Micros;
  readonly toUs: Micros;
  /** That of the last reply. */
  readonly detail: string;
}

export interface FinalRefusal extends RefusalPeriod {
  readonly change: 'remove' | 'add';
  readonly node: NodeId;
}

/** The refusals of the probes of several nodes, as fields of their common probe. */
export function refusalsIn(probes: readonly ProbeResult[]): Pick<ProbeResult, 'refusals' | 'finalRefusals'> {
  const refusals = probes.flatMap((each) => each.refusals ?? []);
  const finalRefusals = probes.flatMap((each) => each.finalRefusals ?? []);
  return { ...(refusals.length > 0 && { refusals }), ...(finalRefusals.length > 0 && { finalRefusals }) };
}

export interface FaultHit {
  readonly timeUs: Micros;
  /** A step of a story: "a write of n1 to /assay/data/log fails with EIO". */
  readonly text: string;
  /** Only for a Byzantine fault: the traitor. */
  readonly node?: NodeId | undefined;
}

/** The names of the signals that a graceful stop has sent to these nodes. */
export function stopSignalsIn({ signals }: ProbeResult, nodes: readonly NodeId[]): string[] {
  return [...new Set(nodes.map((node) => signals?.[node] ?? SIGTERM.name))];
}
