import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { originalOf, twinOf } from '../../../core/ports/traitors.js';
import { addUntilUndone } from '../../active-fault.js';
import type { TwinMessageLog } from './message-log.js';

/** The sides that one fault gives the twins of one traitor. */
export interface TwinPartition {
  /** The nodes that reach the twin. The others reach the original. */
  readonly against: readonly NodeId[];
  readonly speeches: TwinMessageLog;
}

/** Says which of a traitor's twins each machine reaches. Machines have names such as `n1` and `n1′`. */
export class TwinReachability {
  /** Called when the sides of this traitor have changed, or its twin has become ready. */
  onChange: ((traitor: NodeId) => void) | undefined;
  /** Only traitors that have a twin are listed. The latest split is in force. */
  private readonly splits = new Map<NodeId, TwinPartition[]>();
  private readonly starting = new Set<NodeId>();

  constructor(private readonly nodes: readonly NodeId[]) {}

  /** Whether any node has a twin. */
  get isSplit(): boolean {
    return this.splits.size > 0;
  }

  hasTwin(node: NodeId): boolean {
    return this.splits.has(node);
  }

  /** @returns what takes the split back */
  add(traitor: NodeId, split: TwinPartition): () => void {
    const splits = getOrAdd(this.splits, traitor, () => []);
    const remove = addUntilUndone(splits, split);
    this.onChange?.(traitor);
    return () => {
      const wasInForce = splits.at(-1) === split;
      remove();
      if (splits.length === 0) this.splits.delete(traitor);
      if (wasInForce) this.onChange?.(traitor);
    };
  }

  /** A twin that is starting gets all clients, so that the adapter's `afterStart` finds it. */
  setStarting(traitor: NodeId, isStarting: boolean): void {
    if (isStarting) this.starting.add(traitor);
    else this.starting.delete(traitor);
    if (this.hasTwin(traitor)) this.onChange?.(traitor);
  }

  /** The machine that a node or a twin reaches under a node's name. Twins reach each other, and so do their originals. */
  reached(from: string, to: NodeId): string {
    const against = this.splits.get(to)?.at(-1)?.against;
    if (!against) return to;
    const node = originalOf(from);
    return (this.hasTwin(node) ? from !== node : against.includes(node)) ? twinOf(to) : to;
  }

  /** Whether two nodes or twins reach each other. */
  meet(one: string, other: string): boolean {
    return this.reached(one, originalOf(other)) === other && this.reached(other, originalOf(one)) === one;
  }

  /** The machine that all clients reach under a node's name. Undefined if they are shared out between its twins. */
  reachedByClients(node: NodeId): string | undefined {
    if (!this.hasTwin(node)) return node;
    if (this.starting.has(node)) return twinOf(node);
    const honest = this.nodes.filter((other) => !this.hasTwin(other));
    const [only, second] = new Set(honest.map((other) => this.reached(other, node)));
    return second === undefined ? only : undefined;
  }

  /**
   * Records a message for the probe, if it goes from one of two twins to a node on its side that has none. Leave out
   * those that cannot arrive.
   */
  say(from: string, to: NodeId, message: string | Uint8Array): void {
    const speeches = this.splits.get(originalOf(from))?.at(-1)?.speeches;
    if (speeches && !this.hasTwin(to) && this.meet(from, to)) speeches.add(from, to, message);
  }
}
