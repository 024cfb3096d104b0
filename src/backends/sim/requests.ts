import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { formatDuration, type Micros, usFromMs } from '../../core/kernel/units.js';
import {
  type Reply,
  type Request,
  type RequestOptions,
  type Requests,
  withDefaults,
} from '../../core/ports/requests.js';
import type { TimedEvent } from '../network/event-queue.js';
import { RequestDelays } from '../network/request-delays.js';
import type { ClientConnection, SimNode } from './node.js';
import type { World } from './world.js';

/** Range of the one-way delay between clients and nodes, as between machines near each other. */
const CLIENT_DELAY_US: readonly [Micros, Micros] = [300, 1000];

/** Requests to nodes. Faults between nodes do not affect them. */
export class SimRequests implements Requests {
  readonly late: RequestDelays;
  /**
   * Sends the clients' requests, which a `late-requests` fault may delay. The harness's own requests, such as those for
   * a status, are never delayed.
   */
  readonly ofClients: Requests = { request: (id, request) => this.send(id, request, this.late.drawUs(id)) };
  private readonly deadlines = new Map<Micros, Deadlines>();

  constructor(
    private readonly world: World,
    private readonly nodes: ReadonlyMap<NodeId, SimNode>,
    private readonly random: Random,
  ) {
    this.late = new RequestDelays(random.fork('late'));
  }

  request(id: NodeId, request: RequestOptions): Promise<Reply> {
    return this.send(id, request, 0);
  }

  private send(id: NodeId, given: RequestOptions, lateUs: Micros): Promise<Reply> {
    const request = withDefaults(given);
    const node = this.nodes.get(id);
    if (!node) return Promise.resolve({ kind: 'refused', error: `there is no node ${id}` });
    return new Promise((resolve) => {
      this.world.await();
      const exchange = new Exchange(this.world, this.random, node, request, resolve);
      this.world.at(this.world.nowUs + lateUs + this.random.int(...CLIENT_DELAY_US), exchange);
      this.deadlinesAfter(usFromMs(request.timeoutMs)).add(exchange);
    });
  }

  private deadlinesAfter(timeoutUs: Micros): Deadlines {
    let deadlines = this.deadlines.get(timeoutUs);
    if (!deadlines) {
      deadlines = new Deadlines(this.world, timeoutUs, () => this.deadlines.delete(timeoutUs));
      this.deadlines.set(timeoutUs, deadlines);
    }
    return deadlines;
  }
}

/**
 * One request and its reply. As an event it happens twice: when the request arrives at the node, and when the reply
 * arrives at the client.
 */
class Exchange implements TimedEvent, ClientConnection {
  readonly isRequest = true;
  private reply: Reply | undefined;
  private settled = false;
  deadlineUs: Micros = 0;

  constructor(
    private readonly world: World,
    private readonly random: Random,
    private readonly node: SimNode,
    private readonly request: Request,
    private readonly resolve: (reply: Reply) => void,
  ) {}

  get isSettled(): boolean {
    return this.settled;
  }

  happen(): void {
    if (this.reply) this.settle(this.reply);
    else if (this.node.alive) {
      this.node.connections.add(this);
      this.node.deliver(this);
    } else this.sendReply({ kind: 'refused', error: 'connection refused' });
  }

  /** The process handles the request. */
  handle(): void {
    this.node.handleRequest(this.request, (status, answer) => {
      if (!this.node.connections.delete(this)) return;
      this.sendReply({ kind: 'answered', status, body: answer });
    });
  }

  reset(): void {
    this.sendReply({ kind: 'lost', error: 'connection reset' });
  }

  expire(): void {
    this.settle({ kind: 'lost', error: `no answer within ${formatDuration(usFromMs(this.request.timeoutMs))}` });
  }

  private sendReply(reply: Reply): void {
    this.reply = reply;
    this.world.at(this.world.nowUs + this.random.int(...CLIENT_DELAY_US), this);
  }

  private settle(reply: Reply): void {
    if (this.settled) return;
    this.settled = true;
    this.world.wake();
    this.resolve(reply);
  }
}

/**
 * The deadlines of all requests with the same timeout. They expire in request order, so one scheduled event serves them
 * all, and an answered request costs nothing more.
 */
class Deadlines implements TimedEvent {
  private queue: Exchange[] = [];
  private head = 0;

  constructor(
    private readonly world: World,
    private readonly timeoutUs: Micros,
    private readonly onEmpty: () => void,
  ) {}

  add(exchange: Exchange): void {
    exchange.deadlineUs = this.world.nowUs + this.timeoutUs;
    this.queue.push(exchange);
    if (this.queue.length === 1) this.world.at(exchange.deadlineUs, this);
  }

  happen(): void {
    for (; this.head < this.queue.length; this.head++) {
      const exchange = this.queue[this.head] as Exchange;
      if (exchange.isSettled) continue;
      if (exchange.deadlineUs > this.world.nowUs) break;
      exchange.expire();
    }
    this.queue = this.queue.slice(this.head);
    this.head = 0;
    const next = this.queue[0];
    if (next) this.world.at(next.deadlineUs, this);
    else this.onEmpty();
  }
}
