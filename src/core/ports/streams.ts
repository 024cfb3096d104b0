import type { Micros } from '../kernel/units.js';
import type { Address } from './requests.js';
import type { SystemError } from './system-error.js';

/**
 * A machine's TCP, as one process sees it. No call blocks: the process is scheduled whenever one of its listeners or
 * streams changes. Every call may throw a {@link SystemError}.
 */
export interface TcpStack {
  /** @param port 0 for any free one */
  listen(port: number): Listener;
  /**
   * @param host a node's name, its address (see {@link addressOf}), or a name of the machine itself such as `localhost`
   */
  connect(host: string, port: number): Stream;
  /** The IPv4 address of a host. Undefined if the cluster has no such host. */
  addressOf(host: string): string | undefined;
}

export interface Listener {
  readonly port: number;
  /** Whether {@link accept} has a stream. */
  readonly isReady: boolean;
  accept(): Stream | undefined;
  close(): void;
}

export interface Stream {
  /** The hosts in `local` and `remote` are IPv4 addresses. */
  readonly local: Address;
  readonly remote: Address;
  /** True until the other side has accepted or {@link error} is set. */
  readonly isConnecting: boolean;
  /** Why the connection was refused or broke. `read` and `write` then throw this error. */
  readonly error: SystemError | undefined;
  /** Whether {@link read} would return bytes, signal the end of the stream, or throw. */
  readonly isReadable: boolean;
  /** How many bytes have arrived and are unread. */
  readonly readableBytes: number;
  /** Whether {@link write} would take a byte, or throw. */
  readonly isWritable: boolean;
  /**
   * Reads up to `most` bytes. Undefined if nothing has arrived. Empty once the other side has closed its sending half.
   */
  read(most: number): Uint8Array | undefined;
  /**
   * Copies the bytes.
   *
   * @returns how many fitted into the buffer, perhaps 0
   */
  write(bytes: Uint8Array): number;
  /**
   * TCP keep-alive: probes the other side at this interval, and breaks the connection if that side no longer knows it.
   * Undefined turns it off, which is the default.
   */
  keepAlive(everyUs: Micros | undefined): void;
  /** Closes this side's sending half. It can still read. */
  end(): void;
  /** Closes both halves. Data already written is still delivered. */
  close(): void;
  /** Discards the data in flight. The other side gets `ECONNRESET`. */
  reset(): void;
}
