import { createServer, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { Address } from '../../../../src/core/ports/requests.js';

/**
 * How a node treats its clients:
 *
 * - `serves`: executes and answers
 * - `follower`: answers that it does not execute
 * - `down`: accepts the connection and resets it, as Docker does for a node that is down
 * - `silent`: never answers and never executes
 * - `executes-silently`, `answers-half`, `dies`: executes, and then nothing, half an answer, or a reset
 */
export const MODES = ['serves', 'follower', 'down', 'silent', 'executes-silently', 'answers-half', 'dies'] as const;
export type Mode = (typeof MODES)[number];

/** A server that answers lines: `ping`, `read`, and `write VALUE`. */
export class LineServer {
  mode: Mode = 'serves';
  /** Every write that it executed. */
  readonly executed: string[] = [];
  connections = 0;
  /** What it sends after the answer to a read. */
  trailer = '';
  private readonly sockets = new Set<Socket>();

  private constructor(private readonly server: Server) {
    server.on('connection', (socket) => this.serve(socket));
  }

  static async start(): Promise<LineServer> {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return new LineServer(server);
  }

  get address(): Address {
    const address = this.server.address();
    if (address === null || typeof address === 'string') throw new Error('the server does not listen');
    return { host: '127.0.0.1', port: address.port };
  }

  get open(): number {
    return this.sockets.size;
  }

  stop(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    return new Promise((resolve) => {
      this.server.close(() => resolve());
    });
  }

  private serve(socket: Socket): void {
    this.connections++;
    this.sockets.add(socket);
    socket.on('close', () => this.sockets.delete(socket));
    socket.on('error', () => undefined);
    if (this.mode === 'down') {
      socket.resetAndDestroy();
      return;
    }
    // The readline interface re-emits the socket's errors, so it needs its own handler.
    createInterface({ input: socket })
      .on('error', () => undefined)
      .on('line', (line) => this.answer(socket, line));
  }

  private answer(socket: Socket, line: string): void {
    const { mode } = this;
    if (mode === 'silent') return;
    if (mode === 'down') {
      socket.resetAndDestroy();
      return;
    }
    if (line === 'ping') {
      socket.write('pong\n');
      return;
    }
    if (mode === 'follower') {
      socket.write('error: not the leader\n');
      return;
    }
    if (line.startsWith('write ')) this.executed.push(line.slice('write '.length));
    if (mode === 'serves')
      socket.write(line === 'read' ? `${this.executed.at(-1) ?? 'null'}\n${this.trailer}` : 'done\n');
    else if (mode === 'answers-half') socket.end('do');
    else if (mode === 'dies') socket.resetAndDestroy();
  }
}
