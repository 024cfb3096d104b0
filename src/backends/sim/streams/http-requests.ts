import type { ContainerNode } from '../../../core/contracts/system.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { usFromMs } from '../../../core/kernel/units.js';
import type { Clock } from '../../../core/ports/clock.js';
import { portNameOf, type Reply, type Request, type Requests, withDefaults } from '../../../core/ports/requests.js';
import { decodeBody, encodeRequest } from '../../http-bodies.js';
import type { World } from '../world.js';
import { CLIENTS_HOST, type TcpHost } from './host.js';
import { type HttpAnswer, parseAnswer } from './http-answer.js';
import { IdleConnections } from './idle-connections.js';
import type { Socket } from './socket.js';
import type { TcpNetwork } from './tcp.js';
import { simulatedTransport } from './transport.js';

const EMPTY_LINE = Buffer.from('\r\n\r\n');

interface Context {
  readonly world: World;
  readonly clock: Clock;
  readonly tcp: TcpNetwork;
  /** Whether `connection: keep-alive` is the default for the client port. */
  readonly keepsConnections?: boolean;
  readonly portsOf: (node: NodeId) => Pick<ContainerNode, 'clientPort' | 'ports'>;
}

/**
 * Requests over HTTP to servers that are guests. Each has a connection of its own, unless it has the header
 * `connection: keep-alive`.
 */
export function simulatedHttp(context: Context): Requests {
  const idle = new IdleConnections();
  return {
    request: (node, request) =>
      new Promise((resolve) => new Call(context, idle, node, withDefaults(request), resolve).start()),
    connect: (node, port, receiver) =>
      simulatedTransport(context, { host: node, port: portNumberOf(port, context.portsOf(node)) }, receiver),
  };
}

function portNumberOf(port: Request['port'], own: ReturnType<Context['portsOf']>): number {
  const name = portNameOf(port, own);
  return name === undefined ? own.clientPort : (own.ports?.[name] as number);
}

class Call {
  private readonly sharesConnection: boolean;
  private readonly port: number;
  private unsent: Uint8Array;
  private readonly laterParts: Buffer[];
  private gapTimer: unknown;
  private hasSent = false;
  private received = Buffer.alloc(0);
  private answer: HttpAnswer | undefined;
  private socket: Socket | undefined;
  private timer: unknown;

  constructor(
    private readonly context: Context,
    private readonly idle: IdleConnections,
    private readonly node: NodeId,
    private readonly request: Request,
    private readonly resolve: (reply: Reply) => void,
  ) {
    const { method, headers, payload = Buffer.alloc(0), laterParts } = encodeRequest(request);
    this.laterParts = [...laterParts];
    const own = context.portsOf(node);
    this.port = portNumberOf(request.port, own);
    const usual = context.keepsConnections && this.port === own.clientPort ? 'keep-alive' : 'close';
    this.sharesConnection = (headers.connection ?? usual).toLowerCase() === 'keep-alive';
    const fields = Object.entries({ host: `${node}:${this.port}`, connection: usual, ...headers });
    const head = [`${method} ${request.path} HTTP/1.1`, ...fields.map(([name, value]) => `${name}: ${value}`)];
    this.unsent = Buffer.concat([Buffer.from(`${head.join('\r\n')}\r\n\r\n`), payload]);
  }

  start(): void {
    const { clock, tcp, world } = this.context;
    const { timeoutMs } = this.request;
    const host = tcp.host(this.node);
    if (!host) {
      this.resolve({ kind: 'refused', error: `there is no node ${this.node}` });
      return;
    }
    this.timer = clock.setTimer(usFromMs(timeoutMs), () => this.giveUp(`no answer within ${timeoutMs} ms`));
    const owner = {
      defer: (happen: () => void) => happen(),
      wake: () => world.at(world.nowUs, { happen: () => this.proceed() }),
    };
    this.socket = this.sharesConnection ? this.idle.take(host, this.port) : undefined;
    if (this.socket) {
      this.socket.owner = owner;
      owner.wake();
    } else {
      this.socket = tcp.connect(tcp.host(CLIENTS_HOST) as TcpHost, { host: this.node, port: this.port }, owner);
    }
    this.sendNextPartLater();
  }

  private sendNextPartLater(): void {
    const part = this.laterParts.shift();
    if (!part) return;
    this.gapTimer = this.context.clock.setTimer(usFromMs(this.request.bodyGapMs ?? 0), () => {
      this.unsent = Buffer.concat([this.unsent, part]);
      this.sendNextPartLater();
      this.proceed();
    });
  }

  private proceed(): void {
    const { socket } = this;
    if (!socket) return;
    if (!socket.error && socket.isWritable && this.unsent.length > 0) {
      this.unsent = this.unsent.subarray(socket.write(this.unsent));
      this.hasSent = true;
    }
    let hasEnded = false;
    try {
      while (!hasEnded && socket.isReadable) {
        const bytes = socket.read(Number.MAX_SAFE_INTEGER) as Uint8Array;
        hasEnded = bytes.length === 0;
        this.received = Buffer.concat([this.received, bytes]);
      }
    } catch {
      // Ignore the error here: the socket keeps it, and it is read below.
    }
    this.look(hasEnded, socket.error?.code ?? (hasEnded ? 'the answer broke off' : undefined));
  }

  private look(hasEnded: boolean, problem: string | undefined): void {
    const { clock } = this.context;
    const { collectMs } = this.request;
    const answer = parseAnswer(this.received, hasEnded, this.request.method.toUpperCase() === 'HEAD');
    if (answer === 'malformed') {
      this.giveUp('the answer is not HTTP');
      return;
    }
    if (answer && !this.answer && collectMs !== undefined) {
      clock.clearTimer(this.timer);
      this.timer = clock.setTimer(usFromMs(collectMs), () => this.finish());
    }
    this.answer = answer;
    if (answer && (answer.isComplete || (problem !== undefined && collectMs !== undefined))) this.finish();
    else if (problem !== undefined) this.giveUp(problem);
  }

  private finish(): void {
    const { status, contentType, text, isComplete, isChunked, endsConnection } = this.answer as HttpAnswer;
    // Trailers may follow the last chunk, up to an empty line.
    const hasTrailersLeft =
      isChunked && !(this.context.keepsConnections && this.received.subarray(-4).equals(EMPTY_LINE));
    if (this.sharesConnection && isComplete && !hasTrailersLeft && !endsConnection && this.unsent.length === 0) {
      this.idle.keep(this.context.tcp.host(this.node) as TcpHost, this.socket as Socket);
      this.socket = undefined;
    }
    const body = this.request.collectMs === undefined ? decodeBody(contentType, text) : text;
    this.settle({ kind: 'answered', status, body });
  }

  private giveUp(error: string): void {
    this.settle({ kind: this.hasSent ? 'lost' : 'refused', error: `${this.node}: ${error}` });
  }

  private settle(reply: Reply): void {
    this.context.clock.clearTimer(this.timer);
    if (this.gapTimer !== undefined) this.context.clock.clearTimer(this.gapTimer);
    this.context.world.linger();
    this.socket?.close();
    this.socket = undefined;
    this.resolve(reply);
  }
}
