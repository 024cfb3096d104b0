import { type Micros, type NodeId, originalOf, type Random, usFromMs, type Wires } from 'assay/plugin';
import { ClientRpcs } from './calls.js';
import { ForwardedRequests } from './forwarded-requests.js';
import { Inbox } from './inbox.js';
import { BIG_INTEGER_MARK, bodyWithBigIntegers, isDeeperThan, lineOf, withId } from './lines.js';
import type { Body, Message, TrackedMessage } from './message.js';
import type { Observer } from './observer.js';
import type { Options } from './options.js';
import { createServices, type Service } from './services/index.js';
import { TwinRoutes } from './twin-routes.js';

/** The deepest nesting in a message that a client or a service reads. */
const MAX_DEPTH = 500;

/**
 * Routes each message to its node, client or service. Only messages between two nodes are subject to the backend's
 * faults.
 */
export class Router {
  readonly calls: ClientRpcs;
  /** Must see each message before any observer that queries it. */
  readonly forwarded: ForwardedRequests;
  /** Duplicates of forwarded requests that were withheld. */
  withheld = 0;
  private readonly nodes: ReadonlySet<NodeId>;
  private readonly services: ReadonlyMap<string, Service>;
  /**
   * The inbox of each node or twin that is up. A restart creates a new inbox, so messages in flight to the old process
   * never reach the new one.
   */
  private readonly inboxes = new Map<NodeId, Inbox>();
  private readonly latencies: Random;
  private readonly twins: TwinRoutes;
  private nextId = 0;

  constructor(
    private readonly wires: Wires,
    private readonly options: Options,
    private readonly observer: Required<Pick<Observer, 'sent' | 'delivered'>>,
  ) {
    this.nodes = new Set(wires.nodes);
    this.services = createServices(wires.random.fork('services'));
    this.latencies = wires.random.fork('latency');
    this.calls = new ClientRpcs(wires.clock, (request, machine) => {
      const message = this.post(request.src, request);
      this.write(machine, message, lineOf(message));
    });
    this.twins = new TwinRoutes(wires.sides);
    this.forwarded = new ForwardedRequests(wires.nodes, (name) => this.calls.isClient(name));
    // Create all inboxes now, because the first node to start may write to the others at once.
    for (const node of wires.nodes) this.started(node);
  }

  started(node: NodeId): void {
    this.twins.started(node);
    if (!this.inboxes.has(node)) this.inboxes.set(node, new Inbox((message, line) => this.write(node, message, line)));
  }

  ready(node: NodeId): void {
    this.inboxes.get(node)?.open();
  }

  ended(node: NodeId): void {
    this.inboxes.delete(node);
  }

  /** Why this message cannot be delivered, as the end of the sentence "wrote a line that …". Undefined if it can be. */
  problemOf({ src, dest, body }: Message): string | undefined {
    if (!this.knows(src)) return 'has a `src` that is not a node, client or service';
    if (!this.knows(dest)) return 'has a `dest` that is not a node, client or service';
    return !this.nodes.has(dest) && isDeeperThan(MAX_DEPTH, body)
      ? `is nested over ${MAX_DEPTH} levels deep`
      : undefined;
  }

  /** Sends a message that a node wrote as `text`. */
  route(node: NodeId, written: Message & { readonly id?: number }, text: string): void {
    const message = this.post(node, written);
    const service = this.services.get(message.dest);
    if (service)
      this.toService(service, { ...message, body: bodyWithBigIntegers(text, message.body, BIG_INTEGER_MARK) });
    else if (this.nodes.has(message.dest))
      this.toNode(message, written.id === undefined ? withId(text, message.id) : text);
    else this.toClient({ ...message, body: bodyWithBigIntegers(text, message.body, '') });
  }

  private knows(name: string): boolean {
    return this.nodes.has(name) || this.services.has(name) || this.calls.isClient(name);
  }

  private post(writer: string, { src, dest, body }: Message): TrackedMessage {
    const message = { id: this.nextId++, writer, src, dest, body };
    this.observer.sent(this.wires.clock.nowUs(), message);
    return message;
  }

  private toClient(message: TrackedMessage): void {
    this.observer.delivered(this.wires.clock.nowUs(), message);
    this.calls.receive(message);
  }

  private toService(service: Service, request: TrackedMessage): void {
    const { writer, src, dest, body } = request;
    const asker = src === originalOf(writer) ? writer : src;
    const inbox = this.inboxes.get(asker);
    this.afterLatency(src, () => {
      this.observer.delivered(this.wires.clock.nowUs(), request);
      const fields = { ...service.answer(src, body), in_reply_to: body.msg_id };
      const answer = this.post(dest, { src: dest, dest: src, body: fields });
      // A node may pass a client's request on to a service, which then answers the client.
      if (this.calls.isClient(src)) this.toClient(answer);
      else this.afterLatency(src, () => this.isCurrent(asker, inbox) && this.write(asker, answer, lineOf(answer)));
    });
  }

  private toNode(message: TrackedMessage, line: string): void {
    const { writer, src, body } = message;
    // Mark the sender as ready: a node that sends a request while it handles `init` needs the response.
    this.ready(writer);
    const reader = this.twins.readerOf(message);
    if (reader === undefined) return;
    const inbox = this.inboxes.get(reader);
    const writers = this.inboxes.get(writer);
    let arrivals = 0;
    let isMissed = true;
    const put = (into: Inbox | undefined): void => {
      isMissed = false;
      into?.put(message, line);
    };
    const arrive = (): void => {
      if (arrivals++ > 0 && !this.options.duplicateRequests && this.forwarded.isUnsafeTwice(message)) this.withheld++;
      else if (this.isCurrent(reader, inbox)) put(inbox);
    };
    // Responses are never delivered late: a new process would mistake one for the response to its own request with the
    // same id.
    const arriveLate = isAnswer(body)
      ? undefined
      : () => isMissed && this.isCurrent(writer, writers) && put(this.inboxes.get(reader));
    if (reader === writer) this.afterLatency(src, arrive);
    else {
      const parcel = { content: body, size: line.length, latencyUs: this.latencyUs(src), arrive, arriveLate };
      this.wires.carry({ from: writer, to: reader }, parcel);
    }
  }

  private isCurrent(node: NodeId, inbox: Inbox | undefined): inbox is Inbox {
    return inbox !== undefined && inbox === this.inboxes.get(node);
  }

  private write(reader: string, message: TrackedMessage, line: string): void {
    if (this.wires.write(reader, line)) this.observer.delivered(this.wires.clock.nowUs(), message, reader);
  }

  private afterLatency(src: string, arrive: () => void): void {
    const latencyUs = this.latencyUs(src);
    if (latencyUs === 0) arrive();
    else this.wires.clock.setTimer(latencyUs, arrive);
  }

  /** Messages with a client's name as `src` have no latency, as in Maelstrom. */
  private latencyUs(src: string): Micros {
    const meanUs = usFromMs(this.options.latency);
    if (meanUs === 0 || this.calls.isClient(src)) return 0;
    switch (this.options.latencyDist) {
      case 'constant':
        return meanUs;
      case 'uniform':
        return this.latencies.int(0, 2 * meanUs);
      case 'exponential':
        return Math.round(this.latencies.exponential(meanUs));
    }
  }
}

function isAnswer({ in_reply_to, type }: Body): boolean {
  return in_reply_to != null || /(ok|ack|res|resp|response|reply|result)$/i.test(String(type));
}
