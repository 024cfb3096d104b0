import type { RunEvent } from '../core/history/events.js';
import type { TraceEvent } from '../core/history/trace.js';
import type { NodeId } from '../core/kernel/ids.js';
import type { Micros } from '../core/kernel/units.js';

/** Sentinel for the index of a node that is not in the cluster, and for a number that a message lacks. */
export const NO_INDEX = -1;

/**
 * Parses each event once. Events and messages have many object shapes, so reading their fields is many times slower
 * than reading this object's.
 */
export class TraceReader {
  name = '';
  /** Index in the cluster of the node that recorded the event. */
  node = NO_INDEX;
  /** Index of the node at the other end of the message, if the event is a `Send` or a `Receive`. */
  peer = NO_INDEX;
  /** The message, as the event has it. */
  content: unknown;
  /** Type of the message; '' if it has none. */
  type = '';
  timeUs: Micros = 0;
  private readonly nodeIndexes: ReadonlyMap<unknown, number>;

  constructor(nodes: readonly NodeId[]) {
    this.nodeIndexes = new Map(nodes.map((id, index) => [id, index]));
  }

  /**
   * Parses an event into this reader's fields, which stay valid until the next call. Returns the event, or undefined if
   * it is not a trace event.
   */
  read(event: RunEvent): TraceEvent | undefined {
    if (event.kind !== 'trace') return undefined;
    this.timeUs = event.timeUs;
    this.node = this.nodeIndexOf(event.node);
    const { name } = event;
    this.name = name;
    if (name === 'Send') this.readEnvelope(event.to, event.message);
    else if (name === 'Receive') this.readEnvelope(event.from, event.message);
    return event;
  }

  nodeIndexOf(id: unknown): number {
    return this.nodeIndexes.get(id) ?? NO_INDEX;
  }

  private readEnvelope(peer: NodeId, message: unknown): void {
    this.peer = this.nodeIndexOf(peer);
    this.content = message;
    this.readMessage?.(message, peer);
  }

  /** Subclasses implement this to set `type` and their protocol's own fields from the message. */
  protected readMessage?(message: unknown, peer: NodeId): void;
}
