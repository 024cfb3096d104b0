import type { Link, SteeredLink } from '../../core/ports/faults.js';
import { fits, type StepMessage } from '../../core/ports/message-patterns.js';
import type { RaftWire, SteeredCut } from '../../core/ports/steering.js';
import { type ActiveFault, addUntilUndone } from '../active-fault.js';
import type { Scheduler } from '../network/event-queue.js';

/** What a node has written at once. Bytes that complete no message pass whenever it is their turn. */
interface Write {
  readonly messages: readonly StepMessage[];
  /** Calls `onArrival` first, unless the receiver is no longer there. */
  deliver(onArrival: () => void): void;
}

/** One direction of a connection, which keeps its order. A message outside any connection has a lane of its own. */
export class Lane {
  readonly waiting: Write[] = [];
  opposite: Lane | undefined;

  /** @param reset ends the connection, as a real loss does */
  constructor(
    readonly link: Link,
    readonly reset: () => void = () => {},
  ) {}
}

/**
 * Stands just before the receivers, like a proxy, and carries out the cuts of steps in Raft's words. Of several such cuts
 * the latest counts, so that one step follows another without a gap. After the last, all that still waits arrives.
 */
export class MessageGate {
  private readonly cuts: SteeredCut[] = [];
  private readonly blocked = new Set<Lane>();
  private readonly onOpen: (() => void)[] = [];

  constructor(
    private readonly scheduler: Scheduler,
    readonly wire: RaftWire,
  ) {}

  arrive(lane: Lane, messages: readonly StepMessage[], deliver: Write['deliver']): void {
    lane.waiting.push({ messages, deliver });
    this.advance(lane);
  }

  /** For a message outside any connection, which its node is sending now. Call the result when it arrives. */
  guarding(link: Link, isUp: () => boolean, arrive: () => void): () => void {
    const messages = this.wire.written(link);
    const deliver = (onArrival: () => void): void => {
      if (isUp()) onArrival();
      arrive();
    };
    return () => this.arrive(new Lane(link), messages, deliver);
  }

  inject(cut: SteeredCut): ActiveFault {
    const remove = addUntilUndone(this.cuts, cut);
    this.advanceAll();
    return {
      confirm: async () => ({ confirmed: true, detail: 'only the messages of this step pass' }),
      undo: async () => {
        remove();
        if (this.cuts.length === 0) this.open();
        return { confirmed: true, detail: this.cuts.length > 0 ? 'the next step has begun' : 'all messages pass' };
      },
    };
  }

  /** Resolves when all messages pass. */
  async untilOpen(): Promise<void> {
    if (this.cuts.length > 0) await new Promise<void>((resolve) => this.onOpen.push(resolve));
  }

  private open(): void {
    this.advanceAll();
    for (const resolve of this.onOpen.splice(0)) resolve();
  }

  private advanceAll(): void {
    const happen = (): void => {
      for (const lane of [...this.blocked]) this.advance(lane);
    };
    this.scheduler.at(this.scheduler.nowUs, { happen });
  }

  private advance(lane: Lane): void {
    const { waiting, link } = lane;
    const rules = this.rulesOf(lane);
    const passes = (message: StepMessage) => !rules || (fits(message, rules.passes) && !fits(message, rules.holds));
    while (waiting[0]?.messages.every(passes)) {
      const { messages, deliver } = waiting.shift() as Write;
      deliver(() => {
        for (const message of messages) this.wire.delivered(link, message);
      });
    }
    if (waiting.length > 0 && rules?.loses && !this.holds(lane) && !this.holds(lane.opposite)) {
      waiting.length = 0;
      lane.reset();
    }
    if (waiting.length > 0) this.blocked.add(lane);
    else this.blocked.delete(lane);
  }

  private holds(lane: Lane | undefined): boolean {
    const holds = lane && this.rulesOf(lane)?.holds;
    return !!holds && lane.waiting.some(({ messages }) => messages.some((message) => fits(message, holds)));
  }

  private rulesOf({ link }: Lane): SteeredLink | undefined {
    return this.cuts.at(-1)?.links.find(({ from, to }) => from === link.from && to === link.to);
  }
}
