import type { FaultEvent, RunEvent } from '../../core/history/events.js';
import type { LagEvent } from '../../core/history/liveness-events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';

/** Linux waits at most this long before it sends a TCP segment again (`TCP_RTO_MAX`). */
const LONGEST_AFTERMATH_US = usFromMs(120_000);

/**
 * Knows which faults are in force, which nodes are unfit, and how much time the machine has lost. Every rule about progress reads
 * this tracker, which gets each event before the rules do.
 */
export class Health {
  /** By the id of each fault: its injection, or the heal that failed to add removed nodes again. */
  private readonly lasting = new Map<number, FaultEvent>();
  /** For each fault: since when the cluster has been disturbed without time to settle. */
  private readonly disturbedUs = new Map<number, Micros>();
  private unsettled = { fromUs: 0, untilUs: 0 };
  private readonly lags: LagEvent[] = [];
  /** The kinds of all faults so far, in their order. */
  readonly kinds = new Set<FaultEvent['fault']['kind']>();
  /** Nodes that have been traitors. What they report proves nothing. */
  readonly traitors = new Set<NodeId>();
  /** Why the cluster may be unwell although no fault is in force: "n2 crashed". */
  doubt: string | undefined;
  hasCrash = false;
  /** Whether a probe did not confirm the end of a fault of the network. The harness is to blame for that, never the system. */
  hasUnhealedLinks = false;
  /** When a fault last began or ended. */
  changedUs: Micros = 0;
  /** The state before the latest event of a fault. */
  before: { readonly changedUs: Micros; readonly wasCalm: boolean; readonly doubt: string | undefined } = {
    changedUs: 0,
    wasCalm: true,
    doubt: undefined,
  };

  observe(event: RunEvent | LagEvent): void {
    if (event.kind === 'fault') this.observeFault(event);
    else if (event.kind === 'lag') this.lags.push(event);
    else if (event.kind === 'crash') {
      this.hasCrash = true;
      this.doubt ??= `${event.node} crashed`;
    }
  }

  /** The faults that were injected and not healed. */
  inForce(): FaultEvent[] {
    return [...this.lasting.values()].filter(({ phase }) => phase === 'inject');
  }

  /** Those in force, and the removals after which the harness gave up adding the nodes again. */
  unhealed(): FaultEvent[] {
    return [...this.lasting.values()];
  }

  /** Whether every fault so far is healed. */
  get isCalm(): boolean {
    return this.lasting.size === 0;
  }

  /**
   * When healed faults can have no more effect on a real machine. A fault may be felt for as long again as it lasted, because TCP has
   * doubled its pauses meanwhile and nodes must catch up.
   */
  get settledUs(): Micros {
    return this.unsettled.untilUs;
  }

  /** How much of this time the harness or a node spent waiting for the machine. Always 0 in virtual time. */
  lostUs(fromUs: Micros, toUs: Micros): Micros {
    let sumUs = 0;
    for (const { sinceUs, timeUs, lostUs } of this.lags) {
      const sharedUs = Math.min(toUs, timeUs) - Math.max(fromUs, sinceUs);
      if (sharedUs > 0) sumUs += (lostUs * sharedUs) / (timeUs - sinceUs);
    }
    return Math.round(sumUs);
  }

  /** The part of this time that was not lost. */
  usableUs(fromUs: Micros, toUs: Micros): Micros {
    return toUs - fromUs - this.lostUs(fromUs, toUs);
  }

  private observeFault(event: FaultEvent): void {
    const { id, phase, fault, probe, timeUs, beganUs = 0 } = event;
    this.before = { changedUs: this.changedUs, wasCalm: this.inForce().length === 0, doubt: this.doubt };
    this.changedUs = timeUs;
    this.kinds.add(fault.kind);
    if (phase === 'inject' || leavesOutsiders(event)) this.lasting.set(id, event);
    else this.lasting.delete(id);
    if (fault.kind === 'byzantine') for (const node of fault.nodes) this.traitors.add(node);
    else if (phase === 'heal' && !probe.confirmed) {
      this.doubt ??= `a probe did not confirm the end of ${fault.kind}`;
      this.hasUnhealedLinks ||= 'links' in fault;
    }

    const { fromUs, untilUs } = this.unsettled;
    const sinceUs = Math.min(this.disturbedUs.get(id) ?? beganUs, beganUs < untilUs ? fromUs : beganUs);
    this.disturbedUs.set(id, sinceUs);
    if (phase === 'heal')
      this.unsettled = { fromUs: sinceUs, untilUs: timeUs + Math.min(timeUs - sinceUs, LONGEST_AFTERMATH_US) };
  }
}

/** Whether the harness has given up adding removed nodes again. They do not count towards a quorum from then on. */
export function leavesOutsiders({ phase, probe, fault }: FaultEvent): boolean {
  return phase === 'heal' && !probe.confirmed && fault.kind === 'remove-member';
}
