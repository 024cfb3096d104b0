import type { CheckResult, Micros, NodeId, PartialStep, Wires } from 'assay/plugin';
import type { Body, TrackedMessage } from '../../maelstrom/message.js';
import type { Observer } from '../../maelstrom/observer.js';
import { type NameMapping, TUTORIAL_MAPPING } from './mapping.js';
import { MessageCheck } from './message-check.js';
import type { TraceSettings } from './message-trace.js';
import { SteeredMessages } from './steered-messages.js';
import type { Written } from './traffic.js';

export interface RaftContext extends TraceSettings, Pick<Wires, 'votersAt' | 'raftWire'> {
  /**
   * `auto` uses the mapping of Maelstrom's tutorial if the messages match it. In that mode, only a broken safety
   * property makes the run invalid.
   */
  readonly mapping: NameMapping | 'auto';
  readonly save: Wires['save'];
  /** The name of the run's workload. */
  readonly workload?: string | undefined;
  /**
   * Derives steps that Raft's own fields do not show from a message, such as the state that the node started with or the
   * set of voters. They follow the message.
   */
  readonly implied?: (message: TrackedMessage) => readonly PartialStep[];
}

/** Makes a partial trace of the messages between nodes, and checks it against Raft's specification as the run goes on. */
export function raftObserver(context: RaftContext): Observer {
  return new RaftObserver(context);
}

class RaftObserver implements Observer {
  private readonly nodes: ReadonlySet<NodeId>;
  private readonly check: MessageCheck;
  private readonly steered = new SteeredMessages();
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

  sent(timeUs: Micros, envelope: TrackedMessage): void {
    const { nodes, context, check } = this;
    const { writer, src, dest, body } = envelope;
    // Skip all but messages between two different nodes. `src` is checked too, because a node may forward a request
    // under the client's name.
    if (nodes.has(writer) && nodes.has(dest) && nodes.has(src) && writer !== dest) {
      const [link, members] = [{ from: writer, to: dest }, context.votersAt?.(timeUs, writer)];
      const written: Written = { kind: 'written', timeUs, link, envelope, members, readings: [] };
      this.underWay.set(body, written);
      check.observe(written, sizeOf(body));
      if (context.raftWire) this.steered.note(written, check.plain.names, context.raftWire);
    }
    for (const step of context.implied?.(envelope) ?? [])
      check.observe({ kind: 'step', timeUs, node: nodes.has(writer) ? writer : dest, step });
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
