import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { z } from 'zod';
import { messageOf } from '../../core/kernel/errors.js';
import { BEHAVIOURS, type TraitorPlan } from '../../core/ports/traitors.js';
import type { Logger } from './log.js';
import { monotonicUs, type RealClock } from './ports/clock.js';
import { listenOn } from './ports/tcp-network.js';

/** Longest request body. Longer ones are answered with 413. */
export const MAX_BODY_BYTES = 1024 * 1024;

/** When the node stops, it closes its connections after this time. Until then, clients can read their last answers. */
const DRAIN_WITHIN_MS = 300;

export interface HttpApiOptions {
  readonly clock: RealClock;
  /** Whether `POST /faults/…` is allowed. */
  readonly allowFaults: boolean;
  readonly log: Logger;
  /** Called before each answer, to flush the trace: it must contain the steps that led to the answer. */
  readonly beforeRespond?: () => void;
}

type Respond = (status: number, body: unknown) => void;

/** Answers a request; implemented by `Host.handle`. */
export type RequestHandler = (request: { method: string; path: string; body: unknown }, respond: Respond) => void;

/** Makes the node a traitor or honest again; implemented by `Host.turn`. */
export type SetTraitorBehaviour = (plan: TraitorPlan | undefined) => boolean;

const clockRateSchema = z.strictObject({ rate: z.number().min(0.01).max(100) });
const traitorPlanSchema = z.union([
  z.strictObject({ behaviour: z.enum(BEHAVIOURS), against: z.array(z.string()) }),
  z.strictObject({ behaviour: z.null() }),
]);

/**
 * The client port of a hosted node: an HTTP server with JSON bodies, described in `src/consensus/node/README.md`. This class
 * itself injects faults and rejects unreadable bodies. The host answers all other requests.
 */
export class HttpApi {
  private readonly server: Server;
  private handle: RequestHandler | undefined;
  private turn: SetTraitorBehaviour = () => false;

  constructor(private readonly options: HttpApiOptions) {
    this.server = createServer((request, response) => this.serve(request, response));
    // Long enough that the node does not close an idle connection just as a client sends its next request.
    this.server.keepAliveTimeout = 65_000;
    this.server.headersTimeout = 10_000;
    this.server.requestTimeout = 20_000;
    this.server.on('connection', (socket) => socket.setNoDelay(true));
  }

  /**
   * Begins to listen. Until `open` is called, every answer is 503.
   *
   * @throws AssayError `port-taken` if the port is not available
   */
  async listen(host: string, port: number): Promise<void> {
    await listenOn(this.server, host, port, 'clients');
    this.server.on('error', (error) => this.options.log('error', `client port: ${messageOf(error)}`));
  }

  /** Passes requests to the host from now on. */
  open(handle: RequestHandler, turn: SetTraitorBehaviour): void {
    this.handle = handle;
    this.turn = turn;
  }

  /** Accepts no more connections. Resolves when all open requests are answered and all connections are closed. */
  stop(): Promise<void> {
    return new Promise((resolve) => {
      const deadline = setTimeout(() => this.server.closeAllConnections(), DRAIN_WITHIN_MS);
      this.server.close(() => {
        clearTimeout(deadline);
        resolve();
      });
      this.server.closeIdleConnections();
    });
  }

  private serve(request: IncomingMessage, response: ServerResponse): void {
    const respond: Respond = (status, body) => {
      // Send nothing if the request is already answered, or the client has disconnected in the meantime.
      if (response.headersSent || response.destroyed) return;
      this.options.beforeRespond?.();
      if (body === undefined) {
        response.writeHead(status).end();
        return;
      }
      const isText = typeof body === 'string';
      const text = isText ? body : JSON.stringify(body);
      response
        .writeHead(status, {
          'content-type': isText ? 'text/plain; version=0.0.4; charset=utf-8' : 'application/json',
          'content-length': Buffer.byteLength(text),
          // Tells the client to use another connection next time, because this node is stopping.
          ...(!this.server.listening && { connection: 'close' }),
        })
        .end(text);
    };
    readBody(request, (failure, text) => {
      if (failure) {
        // Close the connection, or the server would read the rest of the body as the next request.
        response.setHeader('connection', 'close');
        respond(failure.status, { error: failure.error });
        return;
      }
      let body: unknown;
      try {
        body = text.length > 0 ? JSON.parse(text) : undefined;
      } catch (error) {
        respond(400, { error: `the body is not JSON: ${messageOf(error)}` });
        return;
      }
      this.route({ method: request.method ?? 'GET', path: request.url ?? '/', body }, respond);
    });
  }

  private route(request: { method: string; path: string; body: unknown }, respond: Respond): void {
    if (!this.handle) {
      respond(503, { error: 'the node is starting' });
    } else if (request.method === 'POST' && request.path === '/faults/clock-rate') {
      this.setClockRate(request.body, respond);
    } else if (request.method === 'POST' && request.path === '/faults/byzantine') {
      this.setBehaviour(request.body, respond);
    } else if (request.method === 'GET' && request.path === '/status') {
      this.handle(request, (status, body) => respond(status, withMachineClock(body)));
    } else {
      this.handle(request, respond);
    }
  }

  private setBehaviour(body: unknown, respond: Respond): void {
    if (this.refusesFaults(respond)) return;
    const parsed = traitorPlanSchema.safeParse(body);
    if (!parsed.success) {
      respond(400, { error: `the body must be {"behaviour", "against": [node…]} or {"behaviour": null}` });
      return;
    }
    const { data } = parsed;
    if (!this.turn(data.behaviour === null ? undefined : data)) {
      respond(501, { error: 'the protocol of this node does not support traitors' });
      return;
    }
    this.options.log(
      'warn',
      data.behaviour === null ? 'fault undone: honest again' : `fault: traitor, ${data.behaviour}`,
    );
    respond(204, undefined);
  }

  private refusesFaults(respond: Respond): boolean {
    if (!this.options.allowFaults) respond(403, { error: 'this node was started without allowFaults' });
    return !this.options.allowFaults;
  }

  private setClockRate(body: unknown, respond: Respond): void {
    if (this.refusesFaults(respond)) return;
    const parsed = clockRateSchema.safeParse(body);
    if (!parsed.success) {
      respond(400, { error: `the body must be {"rate": number from 0.01 to 100}: ${z.prettifyError(parsed.error)}` });
      return;
    }
    this.options.clock.setRate(parsed.data.rate);
    this.options.log('warn', `fault: the clock now runs at rate ${parsed.data.rate}`);
    respond(204, undefined);
  }
}

/** Adds the machine's clock, which no fault changes, to the host's status. */
function withMachineClock(status: unknown): unknown {
  if (typeof status !== 'object' || status === null) return status;
  const clock = 'clock' in status && typeof status.clock === 'object' ? status.clock : {};
  return { ...status, clock: { ...clock, machineUs: monotonicUs() } };
}

function readBody(
  request: IncomingMessage,
  done: (failure: { status: number; error: string } | undefined, text: string) => void,
): void {
  const chunks: Buffer[] = [];
  let length = 0;
  let isOver = false;
  request.on('data', (chunk: Buffer) => {
    length += chunk.length;
    if (isOver) return;
    if (length > MAX_BODY_BYTES) {
      isOver = true;
      chunks.length = 0;
      done({ status: 413, error: `the body exceeds ${MAX_BODY_BYTES} bytes` }, '');
    } else {
      chunks.push(chunk);
    }
  });
  request.on('end', () => {
    if (!isOver) done(undefined, (chunks.length === 1 ? chunks[0] : Buffer.concat(chunks))?.toString('utf8') ?? '');
  });
  // Ignore the error: the client disconnected during its request, so nobody awaits an answer.
  request.on('error', () => undefined);
}
