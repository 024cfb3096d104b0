import type { Addressed } from '../../../spec/specification.js';
import type { TraceEvent } from '../../core/history/trace.js';
import type { Micros } from '../../core/kernel/units.js';

/** An event, with the fields that the engine has parsed from it. */
export interface ParsedEvent<Message> {
  readonly event: TraceEvent;
  readonly name: string;
  readonly node: number;
  readonly timeUs: Micros;
  /** Set for a `Send` or `Receive` whose message can be parsed. */
  readonly message: Message | undefined;
  readonly digest: number;
}

/** Maximum number of buffered events. Beyond it, a receipt is delivered without waiting for its send. */
const HELD = 1 << 17;
/** Each link remembers at least this many of its latest sends, and at most twice as many. */
const RECENT = 1 << 12;

/**
 * Orders the events of nodes whose traces arrive independently, so that each receipt follows its send. After each event,
 * the nodes' states are then a consistent cut.
 */
export class CausalOrder<Message extends Addressed> {
  /**
   * One queue of buffered events per node. A queue is blocked at its first receipt whose send has not been read yet.
   * Events before the index `next` are already delivered.
   */
  private readonly queues: { events: ParsedEvent<Message>[]; next: number }[];
  private readonly links: { newer: Set<number>; older: Set<number> }[] = [];
  private held = 0;
  /** Nodes whose queues may have become unblocked. */
  private readonly woken: number[] = [];

  /** @param isLimited whether to bound the buffer, at the cost of delivering some receipts before their sends */
  constructor(
    private readonly size: number,
    private readonly deliver: (event: ParsedEvent<Message>) => void,
    private readonly isLimited = true,
  ) {
    this.queues = Array.from({ length: size }, () => ({ events: [], next: 0 }));
  }

  add(event: ParsedEvent<Message>): void {
    this.queues[event.node]?.events.push(event);
    this.held++;
    this.drain(event.node, false);
    if (this.held > HELD && this.isLimited) this.releaseEarliest();
  }

  /** Delivers all buffered events. */
  flush(): void {
    while (this.held > 0) this.releaseEarliest();
  }

  get isEmpty(): boolean {
    return this.held === 0;
  }

  private releaseEarliest(): void {
    const heads = this.queues.flatMap(({ events, next }) => events[next] ?? []);
    this.drain(heads.reduce((one, other) => (other.timeUs < one.timeUs ? other : one)).node, true);
  }

  /** Delivers this node's unblocked events, and then the events of other nodes that its sends unblock. */
  private drain(first: number, force: boolean): void {
    const { woken } = this;
    woken.push(first);
    let forced = force;
    for (let node = woken.pop(); node !== undefined; node = woken.pop()) {
      const queue = this.queues[node] as (typeof this.queues)[number];
      for (let event = queue.events[queue.next]; event !== undefined; event = queue.events[queue.next]) {
        const { name, message, digest } = event;
        if (message !== undefined && name === 'Receive' && !forced && !this.wasSent(message, digest)) break;
        forced = false;
        queue.next++;
        this.held--;
        this.deliver(event);
        if (message !== undefined && name === 'Send') this.noteSent(message, digest);
      }
      if (2 * queue.next < queue.events.length) continue;
      queue.events = queue.events.slice(queue.next);
      queue.next = 0;
    }
  }

  private wasSent({ from, to }: Message, digest: number): boolean {
    const link = this.links[from * this.size + to];
    return link !== undefined && (link.newer.has(digest | 0) || link.older.has(digest | 0));
  }

  /** Records a send, which unblocks the receipts of that message. */
  noteSent({ from, to }: Message, digest: number): void {
    if (!this.woken.includes(to)) this.woken.push(to);
    const index = from * this.size + to;
    let link = this.links[index] ?? { newer: new Set(), older: new Set() };
    if (link.newer.size === RECENT && this.isLimited) link = { newer: new Set(), older: link.newer };
    this.links[index] = link;
    link.newer.add(digest | 0);
  }
}
