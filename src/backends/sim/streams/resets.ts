import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Fault, Link } from '../../../core/ports/faults.js';
import type { FaultHit } from '../../../core/ports/probe.js';
import { type ActiveFault, addUntilUndone } from '../../active-fault.js';
import type { World } from '../world.js';

type ResetFault = Extract<Fault, { readonly kind: 'reset' }>;

/** A large transfer has this many bytes, which one side writes without an answer or a longer pause. */
const TRANSFER = { bytes: 1024, pauseUs: 2000 } as const;

/** What a `reset` fault needs to know of a connection between two nodes. */
export class ConnectionTraffic {
  writes = 0;
  /** The latest run of writes by one side. */
  burst: { readonly from?: NodeId; readonly bytes: number; readonly lastUs: Micros } = { bytes: 0, lastUs: 0 };

  constructor(readonly openedUs: Micros) {}

  add(from: NodeId, bytes: number, nowUs: Micros): void {
    const { burst } = this;
    const goesOn = burst.from === from && nowUs - burst.lastUs <= TRANSFER.pauseUs;
    this.burst = { from, bytes: bytes + (goesOn ? burst.bytes : 0), lastUs: nowUs };
    this.writes++;
  }
}

/** The end of a connection, at one of its writes. */
export interface ConnectionBreak {
  /** How many bytes of the write still arrive. With none, the write fails. */
  readonly passedBytes: number;
  /** Call when the connection has been reset. */
  report(): void;
}

/** The `reset` faults that wait for their connections. */
export class PendingResets {
  private readonly waiting: WaitingReset[] = [];

  constructor(private readonly world: World) {}

  /** Whether a write may fail although its connection is intact now. */
  get isArmed(): boolean {
    return this.waiting.some(({ isSpent }) => !isSpent);
  }

  inject(fault: ResetFault): ActiveFault {
    const reset = new WaitingReset(fault, this.world);
    const remove = addUntilUndone(this.waiting, reset);
    return {
      confirm: async () => ({ confirmed: true, detail: `a connection will be reset at ${fault.moment} ${fault.nth}` }),
      undo: async () => {
        remove();
        const hits = [...reset.hits];
        return {
          confirmed: true,
          detail: hits.at(-1)?.text ?? 'no connection was reset: none came to that moment',
          hits,
        };
      },
    };
  }

  /** Call before each write to a connection. Returns how the connection breaks, if it does. */
  beforeWrite(traffic: ConnectionTraffic, link: Link, bytes: number): ConnectionBreak | undefined {
    if (this.waiting.length === 0) return undefined;
    traffic.add(link.from, bytes, this.world.nowUs);
    for (const reset of this.waiting) {
      const broken = reset.tryWrite(traffic, link, bytes);
      if (broken) return broken;
    }
    return undefined;
  }
}

class WaitingReset {
  readonly hits: FaultHit[] = [];
  isSpent = false;
  private readonly sinceUs: Micros;
  private suitableWrites = 0;

  constructor(
    private readonly fault: ResetFault,
    private readonly world: World,
  ) {
    this.sinceUs = world.nowUs;
  }

  tryWrite(traffic: ConnectionTraffic, { from, to }: Link, bytes: number): ConnectionBreak | undefined {
    const { links, moment, nth } = this.fault;
    if (this.isSpent || !links.some((link) => link.from === from && link.to === to)) return undefined;
    const breaks = (text: string, passedBytes = 0): ConnectionBreak => ({
      passedBytes,
      report: () => this.hits.push({ timeUs: this.world.nowUs, text }),
    });
    const atSend = `a connection is reset as ${from} writes to ${to}`;
    switch (moment) {
      case 'send':
        this.isSpent = ++this.suitableWrites === nth;
        return this.isSpent ? breaks(atSend) : undefined;
      case 'connect':
        // Most nodes connect only when they have lost a connection, so the first old one is broken too.
        if (traffic.openedUs < this.sinceUs) return ++this.suitableWrites === 1 ? breaks(atSend) : undefined;
        this.isSpent = traffic.writes >= nth;
        return this.isSpent ? breaks(`a new connection is reset as ${from} writes to ${to}`) : undefined;
      case 'transfer': {
        if (traffic.burst.bytes < TRANSFER.bytes) return undefined;
        this.isSpent = ++this.suitableWrites === nth;
        const text = `a connection is reset in the middle of a large transfer from ${from} to ${to}`;
        return this.isSpent ? breaks(text, Math.floor(bytes / 2)) : undefined;
      }
    }
  }
}
