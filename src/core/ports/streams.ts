import type { Micros } from '../kernel/units.js';
import type { Address } from './requests.js';
import type { SystemError } from './system-error.js';

/**
 * A machine's TCP, as one process sees it. No call blocks: the process gets a turn whenever one of its listeners or streams
 * changes. Every call may throw a {@link SystemError}.
 */
export interface Streams {
  /** @param port 0 for any free one */
  listen(port: number): Listener;
  /** @param host a node's name or {@link addressOf} it, or a name of the machine itself such as `localhost` */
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
  /** Its hosts are IPv4 addresses. */
  readonly local: Address;
  readonly remote: Address;
  /** True until the other side has accepted or {@link error} is set. */
  readonly isConnecting: boolean;
  /** Why it was refused or broke. `read` and `write` then throw it. */
  readonly error: SystemError | undefined;
  /** Whether {@link read} would return bytes, the end, or throw. */
  readonly isReadable: boolean;
  /** How many bytes have arrived and are unread. */
  readonly readableBytes: number;
  /** Whether {@link write} would take a byte, or throw. */
  readonly isWritable: boolean;
  /** Undefined if nothing has arrived. Empty once the other side has ended its half. */
  read(most: number): Uint8Array | undefined;
  /**
   * Copies the bytes.
   *
   * @returns how many fitted into the buffer, perhaps 0
   */
  write(bytes: Uint8Array): number;
  /** Asks the other side this often whether it still knows the connection, and breaks it if not. Undefined: never, as at first. */
  keepAlive(everyUs: Micros | undefined): void;
  /** Ends this side's half. It can still read. */
  end(): void;
  /** Ends both halves. What was written is still delivered. */
  close(): void;
  /** Drops what is under way. The other side gets `ECONNRESET`. */
  reset(): void;
}
