import type { NodeId } from '../../core/kernel/ids.js';
import { usFromMs } from '../../core/kernel/units.js';
import { DEFAULT_TIMEOUT_MS, type Requests } from '../../core/ports/requests.js';
import type { Transport, TransportListener } from '../../core/ports/transport.js';

export interface TcpOptions {
  /** A port in `ports` of the system's node, by its name or its number. Default: the client port. */
  readonly port?: string | number | undefined;
  /** The longest wait for the connection, and for each read. Default: 5000. */
  readonly timeoutMs?: number | undefined;
  /** What `ask` puts after its line. Default: `\n`. */
  readonly newline?: string | undefined;
}

/**
 * A connection to a node. Reads get their bytes in the order of the calls, and reject if the connection ends first. A read
 * that times out closes the connection, so no later read can get its answer.
 */
export interface TcpConnection {
  /** Whether it is open, and everything that has arrived was read. */
  readonly isIdle: boolean;
  /** How many bytes have arrived that no read has taken. */
  readonly unreadBytes: number;
  /** @throws Error that begins with "not sent" if the connection has ended */
  write(data: string | Uint8Array): void;
  /** Exactly so many bytes. */
  read(count: number): Promise<Uint8Array>;
  /** The next line of UTF-8, without its `\n` or `\r\n`. */
  readLine(): Promise<string>;
  /** All bytes until the connection ends. Rejects if there are none. They may be cut short, if the node was killed. */
  readToEnd(): Promise<Uint8Array>;
  /** Writes a line, and reads one. */
  ask(line: string): Promise<string>;
  /** Closes it at once. */
  close(): void;
}

const MOST_UNREAD_BYTES = 32 * 2 ** 20;

/**
 * Opens a TCP connection to a node: a real one in Docker, and a simulated one in the simulator. There it costs far less than
 * a socket of `node:net`, which needs a second process.
 *
 * @throws Error if there is no connection in time
 *
 * @example
 * client: (context) =>
 *   connectedClient(context, {
 *     connect: (node) => tcpConnection(context.requests, node),
 *     invoke: async (connection, operation) => JSON.parse(await connection.ask(JSON.stringify(operation))),
 *     close: (connection) => connection.close(),
 *   }),
 */
export async function tcpConnection(
  { connect }: Requests,
  node: NodeId,
  options: TcpOptions = {},
): Promise<TcpConnection> {
  if (!connect) throw new Error('a TCP connection needs `requests` of nodes that are servers, with a `clientPort`');
  const connection = new Connection((receiver) => connect(node, options.port, receiver), options);
  await connection.read(0);
  return connection;
}

/** A number of bytes, or where they end. */
type Amount = number | 'line' | 'rest';

interface Reader {
  readonly amount: Amount;
  readonly timer: unknown;
  resolve(bytes: Buffer): void;
  reject(error: Error): void;
}

class Connection implements TcpConnection {
  private readonly transport: Transport;
  private readonly readers: Reader[] = [];
  private unread = Buffer.alloc(0);
  private hasOpened = false;
  private endReason: string | undefined;

  constructor(
    connect: (receiver: TransportListener) => Transport,
    private readonly options: TcpOptions,
  ) {
    this.transport = connect({
      onOpen: () => {
        this.hasOpened = true;
        this.serve();
      },
      onData: (bytes) => {
        if (this.endReason !== undefined) return;
        this.unread = Buffer.concat([this.unread, bytes]);
        this.serve();
        if (this.unread.length > MOST_UNREAD_BYTES) this.abort(`the answer exceeds ${MOST_UNREAD_BYTES} bytes`);
      },
      onEnd: (reason) => this.end(reason),
    });
  }

  get isIdle(): boolean {
    return this.endReason === undefined && this.unread.length === 0 && !this.transport.isForgotten?.();
  }

  get unreadBytes(): number {
    return this.unread.length;
  }

  write(data: string | Uint8Array): void {
    if (this.endReason !== undefined) throw new Error(`not sent: ${this.endReason}`);
    this.transport.write(Buffer.from(data));
  }

  async read(count: number): Promise<Uint8Array> {
    if (!Number.isInteger(count) || count < 0) throw new RangeError(`\`read\` takes a number of bytes, not ${count}`);
    // A copy, so that its `buffer` holds nothing else.
    return Buffer.from(new Uint8Array(await this.next(count)).buffer);
  }

  async readLine(): Promise<string> {
    return (await this.next('line')).toString().replace(/\r?\n$/, '');
  }

  readToEnd(): Promise<Uint8Array> {
    return this.next('rest');
  }

  async ask(line: string): Promise<string> {
    this.write(line + (this.options.newline ?? '\n'));
    return await this.readLine();
  }

  close(): void {
    this.abort('the client has closed the connection');
  }

  private next(amount: Amount): Promise<Buffer> {
    const { timeoutMs = DEFAULT_TIMEOUT_MS } = this.options;
    return new Promise((resolve, reject) => {
      const giveUp = () => this.abort(`no answer within ${timeoutMs} ms`);
      this.readers.push({ amount, resolve, reject, timer: this.transport.clock.setTimer(usFromMs(timeoutMs), giveUp) });
      this.serve();
    });
  }

  private serve(): void {
    for (let reader = this.readers[0]; reader; reader = this.readers[0]) {
      const bytes = this.hasOpened ? this.take(reader.amount) : undefined;
      if (bytes) reader.resolve(bytes);
      else if (this.endReason === undefined) return;
      else {
        // The next read must not get a part of this answer.
        this.unread = Buffer.alloc(0);
        reader.reject(new Error(this.endReason));
      }
      this.transport.clock.clearTimer(reader.timer);
      this.readers.shift();
    }
  }

  private take(amount: Amount): Buffer | undefined {
    const { unread } = this;
    if (amount === 'rest')
      return this.endReason !== undefined && unread.length > 0 ? this.take(unread.length) : undefined;
    const length = amount === 'line' ? unread.indexOf('\n') + 1 || Number.POSITIVE_INFINITY : amount;
    if (length > unread.length) return undefined;
    this.unread = unread.subarray(length);
    return unread.subarray(0, length);
  }

  private abort(reason: string): void {
    this.unread = Buffer.alloc(0);
    this.end(reason);
  }

  /** What has arrived can still be read. */
  private end(reason: string): void {
    if (this.endReason !== undefined) return;
    this.endReason = reason;
    this.transport.close();
    this.serve();
  }
}
