import type { Address } from '../../../../../core/ports/requests.js';

export const ANY = '0.0.0.0';

/** The levels and names of options on Linux. */
export const LEVEL = { socket: 1, tcp: 6 } as const;
export const OPTION = {
  type: 3,
  error: 4,
  sendBuffer: 7,
  receiveBuffer: 8,
  keepAlive: 9,
  linger: 13,
  reusePort: 15,
  listens: 30,
  protocol: 38,
  domain: 39,
} as const;

const AF_INET = 2;
const BUFFER_BYTES = 212_992;

/** A plain number is the call's result, or a negated errno. */
export type Reply =
  | number
  | { readonly result: number; readonly address?: Address | undefined; readonly bytes?: Uint8Array };

/**
 * A socket of a Linux program. Its methods never block; the supervisor does the blocking. Each may throw a
 * `SystemError`.
 */
export abstract class LinuxSocket {
  /** Whether something has arrived since the supervisor was last notified. For epoll, this is an edge. */
  hasNews = false;
  /** The readiness last reported to the supervisor. */
  told = 0;
  local: Address | undefined;
  private readonly options = new Map<string, number>();

  /** A bit mask of `READINESS` flags. */
  abstract readiness(): number;
  abstract get remote(): Address | undefined;
  /** The number of bytes that the next read could return. */
  abstract get unread(): number;
  abstract bind(address: Address): number;
  /** @param waits whether the call is blocking */
  abstract connect(address: Address, waits: boolean): number;
  /** @param to the destination; its port is 0 if the call gives no address */
  abstract send(bytes: Uint8Array, to: Address): number;
  abstract receive(most: number, peeks: boolean): Reply;
  abstract shutdown(how: number): number;
  abstract close(): void;

  /** Stores an option so that it can be read back. Most options have no other effect. */
  setOption(level: number, name: number, value: number): void {
    this.options.set(`${level} ${name}`, value);
  }

  option(level: number, name: number): number {
    const value = this.options.get(`${level} ${name}`);
    if (level !== LEVEL.socket) return value ?? 0;
    if (name === OPTION.domain) return AF_INET;
    if (name === OPTION.sendBuffer || name === OPTION.receiveBuffer)
      return value ? Math.min(2 * value, 2 ** 30) : BUFFER_BYTES;
    return value ?? 0;
  }
}
