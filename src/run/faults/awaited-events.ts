import type { Operation } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { AwaitedEvent } from '../plan/round-options.js';

interface EventContext {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly leader: () => NodeId | undefined;
  readonly outstanding: () => readonly Operation[];
  /** A time in which the cluster should manage a few elections. A client gives up sooner. */
  readonly electionsMs: number;
  /** Keeps the faults in force for this time. */
  readonly hold: (durationUs: Micros) => Promise<void>;
}

interface AwaitingFault {
  readonly node: NodeId | undefined;
  readonly durationUs: Micros;
  /** The fault ends by then in any case. */
  readonly endUs: Micros;
}

const POLL_US = usFromMs(20);

/** The longest wait, as a multiple of the time for a few elections. Nothing may ever depose a leader. */
const PATIENCE = 3;

/** Keeps a fault in force until an event, and then for its duration. */
export class EventWaiter {
  constructor(private readonly context: EventContext) {}

  /**
   * Call as the fault begins. A fault that has hit no leader, or keeps no client waiting, lasts only for its duration. So a
   * sweep moves on soon from the places that do not matter.
   */
  async hold(event: AwaitedEvent, { node, durationUs, endUs }: AwaitingFault): Promise<void> {
    const { clock, signal, leader, outstanding, electionsMs, hold } = this.context;
    const holdFor = (us: Micros): Promise<void> => hold(Math.max(0, Math.min(us, endUs - clock.nowUs())));
    const inFlight = outstanding();
    const limitUs = Math.min(endUs, clock.nowUs() + durationUs + usFromMs(PATIENCE * electionsMs));
    let hasLed = false;
    const isPending = (): boolean => {
      if (event === 'timeout') return outstanding().some((each) => inFlight.includes(each));
      // A node that is just taking over shows as the leader only in a later status.
      hasLed ||= node !== undefined && leader() === node;
      return hasLed && (leader() ?? node) === node;
    };
    isPending();
    await holdFor(durationUs);
    if (!isPending()) return;
    while (isPending() && clock.nowUs() < limitUs && !signal.aborted) await sleep(clock, POLL_US);
    await holdFor(durationUs);
  }
}
