import { createServer, type Server, type Socket } from 'node:net';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { LineSplitter } from '../../../core/kernel/line-splitter.js';
import type { Network } from '../../../core/ports/network.js';
import type { Logger } from '../log.js';
import { DEFAULT_LINK_TIMING, type LinkTiming, MAX_LINE_LENGTH, PeerLink } from './peer-link.js';

/** A peer sent data that violates the wire format. Its connection is useless. */
class MalformedStream extends Error {}

export interface TcpNetworkOptions {
  readonly self: NodeId;
  /** The addresses of the other nodes. */
  readonly peers: ReadonlyMap<NodeId, { readonly host: string; readonly port: number }>;
  readonly log: Logger;
  /** Called before messages leave, to flush the trace: it must contain the steps that led to them. */
  readonly beforeSend?: () => void;
  readonly timing?: Partial<LinkTiming>;
}

/**
 * Messages between nodes over TCP. Each node connects to each other node and sends only on its own connections, so a
 * firewall rule on the receiver's peer port cuts exactly one direction. The network may lose messages: those that wait
 * too long are dropped, oldest first.
 *
 * The wire format is lines of text. The first character is the line's type:
 *
 * | line                        | sent by  | meaning                                       |
 * | --------------------------- | -------- | --------------------------------------------- |
 * | `H{"from":"n1","to":"n2"}`  | sender   | greeting, the first line                      |
 * | `W`                         | receiver | welcome: the sender may send messages         |
 * | `M…`                        | sender   | a message, as JSON                            |
 * | `P`                         | sender   | ping                                          |
 * | `A`                         | receiver | answer to a ping                              |
 */
export class TcpNetwork implements Network<unknown> {
  private readonly links: ReadonlyMap<NodeId, PeerLink>;
  private readonly incoming = new Set<Socket>();
  private readonly server: Server;
  private receive: ((from: NodeId, message: unknown) => void) | undefined;
  private isFlushDue = false;

  constructor(private readonly options: TcpNetworkOptions) {
    const timing = { ...DEFAULT_LINK_TIMING, ...options.timing };
    this.links = new Map(
      [...options.peers].map(([id, address]) => [
        id,
        new PeerLink({ self: options.self, peer: id, ...address, timing, log: options.log }),
      ]),
    );
    this.server = createServer({ noDelay: true }, (socket) => this.accept(socket));
  }

  /**
   * Listens for peers and begins to connect to them.
   *
   * @throws AssayError `port-taken` if the port is not available
   */
  async listen(host: string, port: number): Promise<void> {
    await listenOn(this.server, host, port, 'peers');
    this.server.on('error', (error) => this.options.log('error', `peer port: ${messageOf(error)}`));
    for (const link of this.links.values()) link.open();
  }

  send(to: NodeId, message: unknown): void {
    const link = this.links.get(to);
    if (!link) {
      this.options.log('error', `a message to ${to}, which is not a peer, was dropped`);
      return;
    }
    link.enqueue(message);
    if (this.isFlushDue) return;
    // Deferred, so that the messages of one turn of the event loop go out in one write for each peer.
    this.isFlushDue = true;
    queueMicrotask(() => this.flush());
  }

  onReceive(receive: (from: NodeId, message: unknown) => void): void {
    this.receive = receive;
  }

  close(): void {
    this.server.close();
    for (const socket of this.incoming) socket.destroy();
    for (const link of this.links.values()) link.close();
  }

  private flush(): void {
    this.isFlushDue = false;
    this.options.beforeSend?.();
    for (const link of this.links.values()) link.flush();
  }

  /** Serves one incoming connection of a peer: a greeting, then messages and pings. */
  private accept(socket: Socket): void {
    this.incoming.add(socket);
    let from: NodeId | undefined;
    const onLine = (line: string) => {
      if (socket.destroyed) return;
      if (from === undefined) {
        from = this.greet(line);
        socket.write('W\n');
      } else if (line === 'P') socket.write('A\n');
      else this.deliver(from, line);
    };
    const lines = new LineSplitter<string>(MAX_LINE_LENGTH, onLine, () => {
      throw new MalformedStream(`a line exceeds ${MAX_LINE_LENGTH} characters`);
    });
    socket.setEncoding('utf8');
    // Close the connection only after a long silence, although peers ping several times a second. A node that was
    // paused should still receive the messages buffered in its sockets: the pause fault is meant to produce late
    // messages.
    socket.setTimeout(60_000, () => socket.destroy());
    socket.on('error', () => undefined); // 'close' follows, and the peer reconnects.
    socket.on('close', () => this.incoming.delete(socket));
    socket.on('data', (chunk: string) => {
      try {
        lines.push(chunk);
      } catch (error) {
        if (!(error instanceof MalformedStream)) throw error;
        this.options.log('warn', `closed a peer's connection: ${error.message}`, {
          peer: from,
          address: socket.remoteAddress,
        });
        socket.destroy();
      }
    });
  }

  private greet(line: string): NodeId {
    const greeting = line.startsWith('H') ? parseJson(line.slice(1)) : undefined;
    if (typeof greeting !== 'object' || greeting === null || !('from' in greeting) || !('to' in greeting)) {
      throw new MalformedStream(`it began with ${excerpt(line)} instead of a greeting`);
    }
    const { from, to } = greeting;
    if (to !== this.options.self)
      throw new MalformedStream(`its greeting is for ${String(to)}, but this node is ${this.options.self}`);
    if (typeof from !== 'string' || !this.links.has(from)) {
      throw new MalformedStream(`${String(from)} is not a node of this cluster`);
    }
    return from;
  }

  private deliver(from: NodeId, line: string): void {
    if (!line.startsWith('M')) throw new MalformedStream(`${excerpt(line)} is not a line of the peer protocol`);
    this.receive?.(from, parseJson(line.slice(1)));
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new MalformedStream(`${excerpt(text)} is not JSON (${messageOf(error)})`);
  }
}

function excerpt(text: string): string {
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text);
}

/**
 * Resolves when the server listens.
 *
 * @param what who connects to this port, such as `peers`, for the error message
 * @throws AssayError `port-taken` if the port is not available
 */
export function listenOn(server: Server, host: string, port: number, what: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const onError = (error: NodeJS.ErrnoException) => {
      const reason = error.code === 'EADDRINUSE' ? 'another process is using that port' : messageOf(error);
      reject(
        new AssayError(
          'port-taken',
          `cannot listen on ${host}:${port} for ${what}: ${reason}`,
          'Stop that process, or give the node another port.',
          { cause: error },
        ),
      );
    };
    server.once('error', onError);
    server.listen(port, host, () => {
      server.off('error', onError);
      resolve();
    });
  });
}
