import type { NetworkLink } from '../network/network.js';
import type { Segment } from './streams/segment.js';

export interface PortPair {
  readonly from: number;
  readonly to: number;
}

export interface SentSegment {
  readonly kind: 'segment';
  readonly ports: PortPair;
  /** The same object for both ends of a connection. */
  readonly connection: object;
  /** Whether the sender has opened the connection. */
  readonly isOpener: boolean;
  readonly segment: Segment;
  /** How many payloads the sender has received. */
  readonly received: number;
}

/** What a packet carries. */
export type PacketContent =
  | SentSegment
  | { readonly kind: 'datagram'; readonly ports: PortPair; readonly bytes: Uint8Array }
  | { readonly kind: 'message'; readonly content: unknown };

/** The machines between which a packet travels. Without a link, it meets no fault and arrives once. */
export interface PacketEndpoints {
  readonly from: string;
  readonly to: string;
  readonly link?: NetworkLink | undefined;
}

/** Called for each copy of a packet that arrives, before the receiver handles it. */
export type OnArrival = (isReceiverUp: boolean) => void;

/** Sees each packet as it is sent, for a capture. It must change nothing and throw nothing. */
export type Wiretap = (way: PacketEndpoints, load: PacketContent) => OnArrival;
