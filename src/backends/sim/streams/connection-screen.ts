import type { Link } from '../../../core/ports/faults.js';
import type { StepMessage } from '../../../core/ports/message-patterns.js';
import { Lane, type MessageGate } from '../message-gate.js';
import type { SocketHost } from './socket.js';

/** Leads both directions of a connection between two nodes through the gate. */
export class ConnectionScreen {
  private readonly messages = new WeakMap<Uint8Array, readonly StepMessage[]>();
  private first: Lane | undefined;

  constructor(private readonly gate: MessageGate) {}

  /** Call after the bytes have been decoded. */
  written(link: Link, bytes: Uint8Array): void {
    this.messages.set(bytes, this.gate.wire.written(link));
  }

  /** @param link the one over which the end receives */
  forEnd(link: Link, reset: () => void): NonNullable<SocketHost['screen']> {
    const lane = new Lane(link, reset);
    lane.opposite = this.first;
    if (this.first) this.first.opposite = lane;
    this.first = lane;
    return (payload, pass) => this.gate.arrive(lane, (payload !== 'end' && this.messages.get(payload)) || [], pass);
  }
}
