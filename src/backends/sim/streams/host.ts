import type { Address } from '../../../core/ports/requests.js';
import type { AcceptDecision, Socket } from './socket.js';

/** The host of the run's clients. Link faults do not affect its connections to the nodes. */
export const CLIENTS_HOST = 'clients';

export const FIRST_EPHEMERAL_PORT = 32_768;

/** A UDP datagram. */
export interface Datagram {
  readonly from: Address;
  readonly to: Address;
  readonly bytes: Uint8Array;
  /** The fields of its IP header, if they are not the usual ones. */
  readonly hops?: number;
  readonly trafficClass?: number;
}

/** The TCP stack of one machine. */
export class TcpHost {
  /** The callback that accepts a connection, by port. */
  readonly listeners = new Map<number, (socket: Socket, from: TcpHost) => AcceptDecision>();
  /** The callback that receives a UDP datagram, and says whether any socket has taken it. */
  mailbox: ((datagram: Datagram, from: TcpHost) => boolean) | undefined;
  /** The connections of its process. */
  sockets: ReadonlySet<Socket> = new Set();
  /** Whether its process has sent anything to a peer or a client. */
  hasSent = false;
  hasPower = true;
  /** The number of its power failures. */
  outages = 0;
  private ports = 0;

  /** @param machine differs from the name only for a twin: `n1′` */
  constructor(
    readonly name: string,
    readonly address: string,
    readonly machine = name,
  ) {}

  freePort(): number {
    return FIRST_EPHEMERAL_PORT + (this.ports++ % FIRST_EPHEMERAL_PORT);
  }
}
