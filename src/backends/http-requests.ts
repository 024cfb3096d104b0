import { Agent, request as httpRequest, type IncomingMessage } from 'node:http';
import { messageOf } from '../core/kernel/errors.js';
import type { NodeId } from '../core/kernel/ids.js';
import {
  portNameOf,
  type Reply,
  type Request,
  type RequestOptions,
  type Requests,
  withDefaults,
} from '../core/ports/requests.js';
import type { Connect } from '../core/ports/transport.js';
import { decodeBody, encodeRequest } from './http-bodies.js';
import { socketTransport } from './socket-transport.js';

/** The largest response that is read; a longer one is abandoned. No known server sends that much on its client port. */
const MAX_ANSWER_BYTES = 32 * 1024 * 1024;

export interface HttpRequestsOptions {
  /** Timeout for the TCP connection. A request that exceeds it was surely never delivered. Default: 1000. */
  readonly connectTimeoutMs?: number;
  /** The ports of a node, for requests that name one. Default: none. */
  readonly portsOf?: (node: NodeId) => Parameters<typeof portNameOf>[1];
}

/** The address at which clients reach a node; undefined while the node has none. */
export type NodeAddressLookup = (
  node: NodeId,
  port?: string,
) => { readonly host: string; readonly port: number } | undefined;

/**
 * Sends requests over HTTP/1.1 with persistent connections.
 *
 * The reply is `refused` only if no connection was made, so that no byte was sent. It is `lost` once the node may have
 * received the request. A reset of a persistent connection counts as `lost`, because the server may have executed the
 * request and died before it answered. `request` rejects only if HTTP cannot carry the request.
 */
export class HttpRequests implements Requests {
  private readonly agent = new Agent({ keepAlive: true, noDelay: true });
  private readonly connectTimeoutMs: number;

  constructor(
    private readonly addressOf: NodeAddressLookup,
    private readonly options: HttpRequestsOptions = {},
  ) {
    this.connectTimeoutMs = options.connectTimeoutMs ?? 1000;
  }

  async request(node: NodeId, request: RequestOptions): Promise<Reply> {
    const port = request.port === undefined ? undefined : portNameOf(request.port, this.options.portsOf?.(node));
    let address: ReturnType<NodeAddressLookup>;
    try {
      address = this.addressOf(node, port);
    } catch (error) {
      return { kind: 'refused', error: messageOf(error) };
    }
    if (!address) return { kind: 'refused', error: `${node} has no address at the moment` };
    return this.exchange(`${address.host}:${address.port}`, address.host, address.port, withDefaults(request));
  }

  readonly connect: Connect = (node, port, receiver) => {
    const address = this.addressOf(node, portNameOf(port, this.options.portsOf?.(node)));
    if (!address) throw new Error(`${node} has no address at the moment`);
    return socketTransport(address, receiver);
  };

  /** Closes all HTTP connections. Requests without an answer end as `lost`. */
  close(): void {
    this.agent.destroy();
  }

  private exchange(place: string, host: string, port: number, request: Request): Promise<Reply> {
    const { path, timeoutMs, collectMs } = request;
    return new Promise((resolve) => {
      const { method, headers: own, payload, laterParts } = encodeRequest(request);
      const headers = { accept: 'application/json', ...own };
      let isConnected = false;
      let isSettled = false;
      let gap: NodeJS.Timeout | undefined;
      const outgoing = httpRequest({ host, port, method, path, headers, agent: this.agent });
      const settle = (reply: Reply) => {
        if (isSettled) return;
        isSettled = true;
        clearTimeout(deadline);
        clearTimeout(connectDeadline);
        clearTimeout(gap);
        if (!outgoing.writableEnded) outgoing.destroy();
        resolve(reply);
      };
      const giveUp = (error: string) => {
        settle({ kind: isConnected ? 'lost' : 'refused', error: `${place}: ${error}` });
        outgoing.destroy();
      };
      const deadline = setTimeout(() => giveUp(`no answer within ${timeoutMs} ms`), timeoutMs);
      let connectDeadline: NodeJS.Timeout | undefined;
      outgoing.on('socket', (socket) => {
        if (!socket.connecting) {
          isConnected = true;
          return;
        }
        connectDeadline = setTimeout(
          () => giveUp(`no connection within ${this.connectTimeoutMs} ms`),
          this.connectTimeoutMs,
        );
        socket.once('connect', () => {
          isConnected = true;
          clearTimeout(connectDeadline);
        });
      });
      outgoing.on('error', (error) => giveUp(messageOf(error) || 'connection failed'));
      outgoing.on('response', (incoming) => {
        if (collectMs !== undefined) {
          clearTimeout(deadline);
          collectAnswer(incoming, collectMs, (text) => {
            settle({ kind: 'answered', status: incoming.statusCode ?? 0, body: text });
            outgoing.destroy();
          });
          return;
        }
        readAnswer(incoming, (error, text) => {
          if (error !== undefined) giveUp(error);
          else
            settle({
              kind: 'answered',
              status: incoming.statusCode ?? 0,
              body: decodeBody(incoming.headers['content-type'], text),
            });
        });
      });
      const send = (part: Buffer | undefined, [next, ...rest]: readonly Buffer[]): void => {
        if (next === undefined) return void outgoing.end(part);
        outgoing.write(part);
        gap = setTimeout(() => send(next, rest), request.bodyGapMs);
      };
      send(payload, laterParts);
    });
  }
}

/** Requests to the nodes' current addresses: `addressOf` is called for each request. */
export function httpRequests(addressOf: NodeAddressLookup, options?: HttpRequestsOptions): HttpRequests {
  return new HttpRequests(addressOf, options);
}

function readAnswer(incoming: IncomingMessage, done: (error: string | undefined, text: string) => void): void {
  let text = '';
  incoming.setEncoding('utf8');
  incoming.on('data', (chunk: string) => {
    text += chunk;
    if (text.length > MAX_ANSWER_BYTES) done(`the answer exceeds ${MAX_ANSWER_BYTES} bytes`, '');
  });
  incoming.on('end', () => {
    if (incoming.complete) done(undefined, text);
    else done('the answer broke off', '');
  });
  incoming.on('error', (error) => done(messageOf(error), ''));
}

/** Reads what arrives within the given time, or before the connection ends. Calls `done` once. */
function collectAnswer(incoming: IncomingMessage, collectMs: number, done: (text: string) => void): void {
  let text = '';
  let timer: NodeJS.Timeout | undefined;
  const finish = () => {
    if (timer === undefined) return;
    clearTimeout(timer);
    timer = undefined;
    done(text);
  };
  timer = setTimeout(finish, collectMs);
  incoming.setEncoding('utf8');
  incoming.on('data', (chunk: string) => {
    text += chunk;
    if (text.length > MAX_ANSWER_BYTES) finish();
  });
  incoming.on('error', finish);
  incoming.on('close', finish);
}
