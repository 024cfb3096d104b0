import type { NodeId } from '../kernel/ids.js';
import type { Clock } from './clock.js';

/** A backend's side of a TCP connection to a node. Adapters use it through `tcpConnection`. */
export interface Transport {
  /** The clock by which this connection's timeouts pass. */
  readonly clock: Pick<Clock, 'setTimer' | 'clearTimer'>;
  write(bytes: Uint8Array): void;
  close(): void;
  /** True if the node is known to have lost the connection without saying so, as in a power failure. */
  isForgotten?(): boolean;
}

/** Hears what happens to a {@link Transport}, but nothing before {@link Connect} has returned. */
export interface TransportListener {
  onOpen(): void;
  onData(bytes: Uint8Array): void;
  /** May be called several times. The first reason counts. */
  onEnd(reason: string): void;
}

/**
 * Begins to connect.
 *
 * @param port as that of a request
 * @throws Error if there is no such node or port
 */
export type Connect = (node: NodeId, port: string | number | undefined, receiver: TransportListener) => Transport;
