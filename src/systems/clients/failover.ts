import type { Answer, Client, ClientContext } from '../../core/contracts/system.js';
import type { Operation, Outcome } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { SilentNodes } from './silent-nodes.js';

/**
 * What one node did with an operation:
 *
 * - `answered`: the operation has this outcome
 * - `elsewhere`: the node answered that it did not execute the operation
 * - `unreachable`: the node did not answer, and surely does not execute the operation
 * - `unknown`: the node may have executed the operation, or may still do so
 */
export type NodeReply =
  | { readonly kind: 'answered'; readonly outcome: Outcome }
  | { readonly kind: 'elsewhere' | 'unreachable' | 'unknown'; readonly error: string };

/** Points in time, by the context's clock, at which to stop waiting for a node. */
export interface Deadlines {
  /**
   * The deadline for connects and reads, which can be retried on the next node. It is this node's share of the
   * operation's timeout.
   */
  readonly repeatableUs: Micros;
  /** The deadline of the whole operation. Use it for requests that cannot be retried. */
  readonly operationUs: Micros;
}

export function isRead({ f }: Operation): boolean {
  return f === 'read';
}

/** Performs one operation on one node. */
export type AskNode = (node: NodeId, operation: Operation, deadlines: Deadlines) => Promise<NodeReply>;

/**
 * A client for servers whose operations take several requests to the same node, such as a read and then a conditional
 * write. {@link httpClient} and {@link connectedClient} are simpler, and choose nodes in the same way.
 *
 * @param ask sends the requests, and reports what the node did with the whole operation
 *
 * @example
 * client: (context) =>
 *   failoverClient(context, async (node, { key, value }, { operationUs }) => {
 *     const timeoutMs = msFromUs(operationUs - context.clock.nowUs());
 *     const send = (path: string, body?: unknown) =>
 *       context.requests.request(node, { method: 'POST', path, body, timeoutMs });
 *     const lock = await send(`/lock/${key}`);
 *     if (lock.kind !== 'answered') return { kind: 'unreachable', error: lock.error };
 *     const write = await send(`/write/${key}`, { lock: lock.body, value });
 *     if (write.kind !== 'answered') return { kind: 'unknown', error: write.error };
 *     return { kind: 'answered', outcome: outcomes.ok() };
 *   }),
 */
export function failoverClient(context: ClientContext<unknown>, ask: AskNode): Client {
  const failover = new Failover(context, ask);
  return { invoke: (operation) => failover.invoke(operation) };
}

/**
 * Picks a node for each operation. It sticks to one node as long as that node answers, and retries an operation on
 * another only if it is a read or no node can have executed it. An operation that names a node goes there first.
 */
class Failover {
  private readonly silent: SilentNodes;
  /** All nodes, the preferred one first. */
  private order: readonly NodeId[];

  constructor(
    private readonly context: ClientContext<unknown>,
    private readonly ask: AskNode,
  ) {
    const { home, nodes, random, requests } = context;
    // Stay with the home node only if it is among `nodes`, which an adapter may have narrowed, for example to the
    // primary.
    const stays = home !== undefined && nodes.includes(home);
    // A client pinned to a node keeps its own list of silent nodes. It deliberately asks a node that is cut off, so its
    // timeouts say little about which nodes other clients should avoid.
    this.silent = stays ? new SilentNodes() : SilentNodes.of(requests);
    this.order = stays ? [home] : random.shuffle(nodes);
  }

  async invoke(operation: Operation): Promise<Answer> {
    const { clock, timeoutMs } = this.context;
    const operationUs = clock.nowUs() + usFromMs(timeoutMs);
    let untried = this.order;
    let someAnswered = false;
    let failure: Answer = { type: 'fail', error: 'the cluster has no nodes' };
    while (untried.length > 0) {
      const nowUs = clock.nowUs();
      if (nowUs >= operationUs) break;
      const named = untried.find((each) => each === operation.node);
      // Prefer a node that is not being avoided. Fall back to a silent one only if no node has answered this operation.
      const node = named ?? this.silent.firstOther(untried, nowUs) ?? (someAnswered ? undefined : untried[0]);
      if (node === undefined) break;
      const repeatableUs = nowUs + Math.floor((operationUs - nowUs) / untried.length);
      const reply = withoutUnknownOutcome(await this.ask(node, operation, { repeatableUs, operationUs }));
      untried = untried.filter((other) => other !== node);
      const others = this.order.filter((other) => other !== node);
      if (reply.kind === 'answered' || reply.kind === 'elsewhere') {
        this.silent.answered(node);
        someAnswered = true;
      } else {
        this.silent.avoid(node, clock.nowUs());
      }
      if (reply.kind === 'answered') {
        this.order = [node, ...others];
        return { ...reply.outcome, node };
      }
      this.order = [...others, node];
      if (reply.kind === 'unknown' && !isRead(operation)) return { type: 'info', error: reply.error, node };
      failure = { type: 'fail', error: reply.error, node };
    }
    return failure;
  }
}

/**
 * Converts an answer with the outcome `info` into the reply `unknown`. An adapter may return either, and they mean the
 * same.
 */
function withoutUnknownOutcome(reply: NodeReply): NodeReply {
  if (reply.kind !== 'answered' || reply.outcome.type !== 'info') return reply;
  return { kind: 'unknown', error: reply.outcome.error };
}
