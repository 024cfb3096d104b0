import type { NodeId } from '../kernel/ids.js';

/** Messages between nodes. They may be lost, reordered or duplicated. `send` never blocks and never throws. */
export interface Network<Message> {
  send(to: NodeId, message: Message): void;
  /** Sets the node's receiver. Call it once, before the first message can arrive. */
  onReceive(receive: (from: NodeId, message: Message) => void): void;
}
