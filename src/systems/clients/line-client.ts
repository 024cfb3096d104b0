import type { Client, ClientContext } from '../../core/contracts/system.js';
import type { Operation, Outcome } from '../../core/history/events.js';
import { messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { type Deadlines, failoverClient, isRead, type NodeReply } from './failover.js';
import { warnOfUnknownOptions } from './options.js';
import { type TcpConnection, type TcpOptions, tcpConnection } from './tcp-connection.js';
import { withDeadline } from './time-limit.js';

/** How to talk to a server that answers lines of text over TCP. */
export interface LineClientOptions extends Pick<TcpOptions, 'port' | 'newline'> {
  /** The line for an operation, without its last newline. */
  request(operation: Operation): string;
  /**
   * Interprets the answer, whose lines are joined by `\n`. Return `elsewhere` if the node definitely did not and will not
   * execute the operation; the next node is then tried. If this throws, the outcome is unknown.
   */
  outcome(answer: string, operation: Operation): Outcome | 'elsewhere';
  /** Whether these lines are the whole answer. Default: an answer is one line. */
  isComplete?(lines: readonly string[], operation: Operation): boolean;
  /** Prepares a new connection: reads the server's banner, or logs in. If this throws, the next node is tried. */
  greet?(connection: TcpConnection): Promise<unknown>;
  /** False gives each request its own connection, for a server that serves only one at a time. Default: true. */
  readonly keepsConnections?: boolean;
}

const OPTIONS = ['request', 'outcome', 'isComplete', 'greet', 'keepsConnections', 'port', 'newline'] as const;

/**
 * A client for servers that answer lines over TCP. It chooses nodes and classifies errors as {@link connectedClient} does.
 * It keeps a connection to each node, until an answer on it is late, incomplete or not understood.
 *
 * @example
 * client: (context) =>
 *   lineClient(context, {
 *     request: ({ f, key, value }) => (f === 'read' ? `GET ${key}` : `PUT ${key} ${value}`),
 *     outcome(answer, { f }) {
 *       if (answer === 'NOT_LEADER') return 'elsewhere';
 *       if (f === 'read') return outcomes.ok(JSON.parse(answer));
 *       return answer === 'OK' ? outcomes.ok() : outcomes.unknown(answer);
 *     },
 *   }),
 */
export function lineClient(context: ClientContext<unknown>, options: LineClientOptions): Client {
  warnOfUnknownOptions(context, 'lineClient', options, OPTIONS);
  const missing = (['request', 'outcome'] as const).find((name) => typeof options[name] !== 'function');
  if (missing) throw new TypeError(`lineClient needs the function \`${missing}\``);
  const lines = new Lines(context, options);
  return {
    ...failoverClient(context, (node, operation, deadlines) => lines.ask(node, operation, deadlines)),
    close: () => lines.close(),
  };
}

/**
 * The clusters, by their `requests`, whose answers have had more lines than a client read. Such a line may also come after
 * the next request, and pass for its answer. So no client of these clusters uses a connection twice.
 */
const SENDS_MORE_LINES = new WeakSet<object>();

/** One client's connections. */
class Lines {
  /** Those that carry no request. */
  private readonly kept = new Map<NodeId, TcpConnection>();
  private isClosed = false;

  constructor(
    private readonly context: ClientContext<unknown>,
    private readonly options: LineClientOptions,
  ) {}

  async ask(node: NodeId, operation: Operation, { repeatableUs, operationUs }: Deadlines): Promise<NodeReply> {
    const { options, context } = this;
    const line = options.request(operation);
    if (typeof line !== 'string') throw new TypeError(`\`request\` of lineClient returns no text for "${operation.f}"`);
    let connection: TcpConnection;
    try {
      connection = this.takeKept(node) ?? (await this.open(node, repeatableUs));
      // A second newline would be an empty request, whose answer the next operation might get.
      connection.write(line.endsWith('\n') ? line : line + (options.newline ?? '\n'));
    } catch (error) {
      return { kind: 'unreachable', error: `no connection to ${node}: ${messageOf(error)}` };
    }
    const lines: string[] = [];
    const shown = () => JSON.stringify(lines.join('\n').slice(0, 200));
    try {
      await withDeadline(context.clock, isRead(operation) ? repeatableUs : operationUs, async () => {
        do lines.push(await connection.readLine());
        while (options.isComplete && !options.isComplete(lines, operation));
      });
      const outcome = options.outcome(lines.join('\n'), operation);
      if (!outcome) throw new Error('`outcome` of lineClient returns nothing');
      const isUnderstood = outcome === 'elsewhere' || outcome.type !== 'info';
      if (isUnderstood && options.keepsConnections !== false && !this.isClosed) this.kept.set(node, connection);
      else connection.close();
      if (outcome === 'elsewhere') return { kind: 'elsewhere', error: `${node} did not execute it: ${shown()}` };
      return { kind: 'answered', outcome };
    } catch (error) {
      connection.close();
      return {
        kind: 'unknown',
        error: `${messageOf(error)}${lines.length > 0 ? `, after the answer ${shown()}` : ''}`,
      };
    }
  }

  close(): void {
    this.isClosed = true;
    for (const connection of this.kept.values()) connection.close();
  }

  private takeKept(node: NodeId): TcpConnection | undefined {
    const connection = this.kept.get(node);
    this.kept.delete(node);
    const { requests } = this.context;
    if (connection?.unreadBytes && !this.options.isComplete) SENDS_MORE_LINES.add(requests);
    if (connection?.isIdle && !SENDS_MORE_LINES.has(requests)) return connection;
    connection?.close();
    return undefined;
  }

  private async open(node: NodeId, untilUs: Micros): Promise<TcpConnection> {
    const { requests, clock, timeoutMs } = this.context;
    const { port, newline } = this.options;
    if (this.isClosed) throw new Error('the client is closed');
    const connect = () => tcpConnection(requests, node, { port, newline, timeoutMs });
    const connection = await withDeadline(clock, untilUs, connect, (late) => late.close());
    try {
      if (this.options.greet) await withDeadline(clock, untilUs, async () => await this.options.greet?.(connection));
      return connection;
    } catch (error) {
      connection.close();
      throw error;
    }
  }
}
