import { packInt32s } from './addresses.js';

/** The kernel's numbers for the states that a program's socket has here. */
export const TCP_STATE = {
  established: 1,
  connecting: 2,
  hasEnded: 5,
  closed: 7,
  peerHasEnded: 8,
  listening: 10,
} as const;
export type TcpState = keyof typeof TCP_STATE;

export const CONGESTION_ALGORITHM = 'cubic';

/** The size of `struct tcp_info` in Linux 5.15. */
const INFO_BYTES = 232;
const RETRANSMIT_US = 200_000;
const CONGESTION_WINDOW = 10;

/** The largest packet on the way to the peer, and the data in a segment. */
export function packetBytesOf(isRemote: boolean): { readonly packet: number; readonly segment: number } {
  return isRemote ? { packet: 1500, segment: 1448 } : { packet: 65_535, segment: 32_768 };
}

interface Connection {
  readonly state: number;
  readonly isRemote: boolean;
  readonly segmentBytes: number;
  /** Segments, or for a listener the connections that wait. */
  readonly unacknowledged: number;
  readonly backlog: number;
}

/** `TCP_INFO`. Its times are usual ones, and its counters are 0. */
export function tcpInfo({ state, isRemote, segmentBytes, unacknowledged, backlog }: Connection): Buffer {
  const roundTripUs = isRemote ? 1000 : 30;
  const fields = packInt32s(
    ...[state, 0, RETRANSMIT_US, 0, segmentBytes, segmentBytes, unacknowledged, backlog, 0, 0, 0, 0, 0, 0, 0],
    ...[
      packetBytesOf(isRemote).packet,
      0,
      roundTripUs,
      roundTripUs / 2,
      2 ** 31 - 1,
      CONGESTION_WINDOW,
      segmentBytes,
      3,
    ],
  );
  return Buffer.concat([fields], INFO_BYTES);
}
