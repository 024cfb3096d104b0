import {
  type ClientResponse,
  defineSystem,
  type Effect,
  httpClient,
  type Input,
  type NodeContext,
  type Operation,
  type Outcome,
  type Protocol,
  type ProtocolStatus,
  type System,
  type Value,
  z,
} from 'assay/plugin';

export interface Queueing {
  /** Time that one operation takes. */
  readonly workMs: number;
  /** Selects operations that the primary never executes again once its queue has held more than two operations. */
  readonly wedges?: (operation: Operation) => boolean;
  /** Whether the primary refuses wedged operations at once. Otherwise it does not answer them. */
  readonly refuses?: boolean;
  /** Until this time, n3 ignores the primary's progress. */
  readonly deafUntilMs?: number;
  /** The primary throws after it has executed this many operations. */
  readonly crashesAfter?: number;
}

/**
 * n1 executes the operations one after the other, even those whose client has given up, and reports its progress to the
 * others.
 */
class Node implements Protocol<number> {
  private readonly values = new Map<string, Value>();
  private readonly queue: { readonly id: number; readonly operation: Operation }[] = [];
  private executed = 0;
  private isWedged = false;

  constructor(
    private readonly context: NodeContext,
    private readonly queueing: Queueing,
  ) {}

  start(): Effect<number>[] {
    return this.context.id === 'n1' ? [{ kind: 'set-timer', timer: 'tell', afterUs: 0 }] : [];
  }

  step(input: Input<number>, nowUs: number): Effect<number>[] {
    const { id, nodes } = this.context;
    const { deafUntilMs = 0, wedges, refuses } = this.queueing;
    if (input.kind === 'receive' && (id !== 'n3' || nowUs >= 1000 * deafUntilMs)) {
      this.executed = Math.max(this.executed, input.message);
    }
    if (input.kind === 'timer' && input.timer === 'work') return this.work();
    if (input.kind === 'timer') {
      const news = nodes.slice(1).map((to): Effect<number> => ({ kind: 'send', to, message: this.executed }));
      return [...news, { kind: 'set-timer', timer: 'tell', afterUs: 1_000_000 }];
    }
    if (input.kind !== 'request') return [];
    const { operation } = input.request;
    const refusal: Effect<number> = { kind: 'reply', id: input.id, response: { type: 'redirect', leader: 'n1' } };
    if (id !== 'n1') return [refusal];
    this.isWedged ||= this.queue.length > 2;
    if (this.isWedged && wedges?.(operation)) return refuses ? [refusal] : [];
    return this.queue.push({ id: input.id, operation }) === 1 ? this.nextWork() : [];
  }

  status(): ProtocolStatus {
    return { up: true, commitIndex: this.executed, metrics: {} };
  }

  private work(): Effect<number>[] {
    const next = this.queue.shift();
    if (!next) return [];
    if (++this.executed === this.queueing.crashesAfter) throw new Error('the queue overflowed');
    return [{ kind: 'reply', id: next.id, response: this.execute(next.operation) }, ...this.nextWork()];
  }

  private nextWork(): Effect<number>[] {
    return this.queue.length > 0 ? [{ kind: 'set-timer', timer: 'work', afterUs: 1000 * this.queueing.workMs }] : [];
  }

  private execute({ f, key = '', value = null }: Operation): ClientResponse {
    const held = this.values.get(key) ?? null;
    if (f === 'read') return { type: 'ok', value: held };
    const [expected, next = null] = Array.isArray(value) ? value : [held, value];
    if (expected !== held) return { type: 'fail', error: 'cas-mismatch' };
    this.values.set(key, next);
    return { type: 'ok' };
  }
}

/** Registers that are correct but slow, unless `queueing` says otherwise. They tolerate no fault. */
export function queueingSystem(queueing: Queueing): System {
  return defineSystem({
    name: 'queueing',
    description: 'Registers on one node with a queue of any length.',
    options: z.object({}),
    offers: ['read', 'write', 'cas'],
    leaderless: true,
    catchUpMs: () => 0,
    node: { kind: 'hosted', create: (context) => new Node(context, queueing) },
    client: (context) =>
      httpClient(context, {
        request: (operation) => ({ path: '/operation', body: { operation } }),
        outcome: (status, body) => (status === 200 ? (body as Outcome) : 'elsewhere'),
      }),
    async status(requests, node) {
      const reply = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 });
      return reply.kind === 'answered' && reply.status === 200 ? (reply.body as ProtocolStatus) : { up: false };
    },
    traceCheckers: () => [],
  });
}
