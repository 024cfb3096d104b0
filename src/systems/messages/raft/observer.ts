import type { CheckResult, Micros, NodeId, Wires } from 'assay/plugin';
import type { NodeFacts } from '../../../core/contracts/message-log.js';
import type { Body, TrackedMessage } from '../../maelstrom/message.js';
import type { Observer } from '../../maelstrom/observer.js';
import { type NameMapping, TUTORIAL_MAPPING } from './mapping.js';
import { type CheckSettings, MessageCheck } from './message-check.js';
import type { Written } from './traffic.js';

export interface RaftContext
  extends Pick<CheckSettings, 'nodes' | 'durable' | 'mayHaveFailedWrite' | 'votersAt' | 'raftWire'> {
  /**
   * `auto` uses the mapping of Maelstrom's tutorial if the messages match it. In that mode, only a broken safety
   * property makes the run invalid.
   */
  readonly mapping: NameMapping | 'auto';
  readonly save: Wires['save'];
  /** The name of the run's workload. */
  readonly workload?: string | undefined;
  /**
   * Derives from a message what Raft's own fields do not show, such as the state that the node started with or the set of
   * voters.
   */
  readonly implied?: (message: TrackedMessage) => NodeFacts | undefined;
}

/** Checks the messages between Maelstrom nodes against Raft's rules as the run goes on. */
export function raftObserver(context: RaftContext): Observer {
  return new RaftObserver(context);
}

class RaftObserver implements Observer {
  private readonly nodes: ReadonlySet<NodeId>;
  private readonly check: MessageCheck;
  private readonly underWay = new WeakMap<Body, Written>();

  constructor(private readonly context: RaftContext) {
    const { nodes, mapping, workload } = context;
    const isStrict = mapping !== 'auto';
    this.nodes = new Set(nodes);
    this.check = new MessageCheck({
      ...context,
      mapping: isStrict ? mapping : TUTORIAL_MAPPING,
      ofServers: false,
      isStrict,
      isOptional: !isStrict && workload !== 'lin-kv',
    });
  }

  started(timeUs: Micros, node: NodeId): void {
    this.check.observe({ kind: 'started', timeUs, node, mayHaveForgotten: false });
  }

  sent(timeUs: Micros, message: TrackedMessage): void {
    const { nodes, context, check } = this;
    const { id: number, writer, src, dest, body } = message;
    // Skip all but messages between two different nodes. `src` is checked too, because a node may forward a request
    // under the client's name.
    if (nodes.has(writer) && nodes.has(dest) && nodes.has(src) && writer !== dest) {
      const [link, members] = [{ from: writer, to: dest }, context.votersAt?.(timeUs, writer)];
      const { msg_id: asks, in_reply_to: answers } = body;
      const written: Written = { kind: 'written', timeUs, link, number, body, asks, answers, members, readings: [] };
      this.underWay.set(body, written);
      check.observe(written, sizeOf(body));
    }
    const facts = context.implied?.(message);
    if (facts) check.observe({ kind: 'noted', timeUs, node: nodes.has(writer) ? writer : dest, facts });
  }

  delivered(timeUs: Micros, { body }: TrackedMessage): void {
    const written = this.underWay.get(body);
    if (written) this.check.observe({ kind: 'delivered', timeUs, written });
  }

  conclude(): CheckResult | undefined {
    return this.check.conclude(this.check.plain.stop).check;
  }
}

/** About how many bytes a message takes. Most are in its entries. */
function sizeOf(body: Body): number {
  return Object.values(body).reduce<number>((sum, value) => sum + (Array.isArray(value) ? 100 * value.length : 20), 0);
}
