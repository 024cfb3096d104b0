import type { NodeId } from '../kernel/ids.js';
import type { Connect } from './transport.js';

/** A request as a node gets it. */
export interface Request {
  /** Any method of HTTP: `GET`, `POST`, `PUT`, `DELETE`, … */
  readonly method: string;
  /** Absolute path with its query, for example `/status`. */
  readonly path: string;
  /** A port in `ports` of the system's node, by its name or its number. Default: the client port. */
  readonly port?: string | number;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** In place of `body`: text, bytes or a form, sent as they are. */
  readonly rawBody?: string | Uint8Array | URLSearchParams;
  /**
   * Further headers, such as `authorization`. A `content-type` replaces the one that follows from the body. In the
   * simulator, requests share connections only with `connection: keep-alive`, or the node's `keepsConnections`.
   */
  readonly headers?: Readonly<Record<string, string>>;
  /** Further messages after the body, each sent as JSON on a line of its own, for servers that read a stream. */
  readonly moreBodies?: readonly unknown[];
  /** The pause before each of `moreBodies`, while the response may already arrive. Default: none. */
  readonly bodyGapMs?: number;
  readonly timeoutMs: number;
  /**
   * For a response that never ends, such as an event stream: how long to read it, from its first byte, before closing
   * the connection. The reply then has everything received so far as text, whose last line may be incomplete. The same
   * holds if the connection breaks earlier. `timeoutMs` limits the wait for the response to begin. Nodes that
   * are no servers have no such responses. Default: wait for the end of the response.
   */
  readonly collectMs?: number;
}

/** A request as the caller writes it. Default method: `POST` with a body, otherwise `GET`. Default timeout: 5 s. */
export type RequestOptions = Omit<Request, 'method' | 'timeoutMs'> & Partial<Pick<Request, 'method' | 'timeoutMs'>>;

export const DEFAULT_TIMEOUT_MS = 5000;

export function withDefaults(request: RequestOptions): Request {
  if (request.method !== undefined && request.timeoutMs !== undefined) return request as Request;
  const hasBody = request.body !== undefined || request.rawBody !== undefined;
  const { method = hasBody ? 'POST' : 'GET', timeoutMs = DEFAULT_TIMEOUT_MS } = request;
  return { ...request, method, timeoutMs };
}

/**
 * The name of the port that a request asks for; undefined for the client port. Only declared ports count, because
 * Docker publishes no others.
 *
 * @param node absent for a node that is no server, which has one way in
 * @throws Error if the node has no such port
 */
export function portNameOf(
  port: Request['port'],
  node?: { readonly clientPort: number; readonly ports?: Readonly<Record<string, number>> | undefined },
): string | undefined {
  const isMeant = (each: string | number): boolean => String(each) === String(port);
  if (!port || !node || isMeant(node.clientPort)) return undefined;
  const [name] = Object.entries(node.ports ?? {}).find((each) => each.some(isMeant)) ?? [];
  if (name !== undefined) return name;
  throw new Error(
    `a request has the unknown \`port\` ${JSON.stringify(port)}. Add it to \`ports\` of the adapter's node.`,
  );
}

/**
 * Result of a request. `refused`: the node certainly did not receive the request. `lost`: nobody knows whether it did.
 */
export type Reply =
  | { readonly kind: 'answered'; readonly status: number; readonly body: unknown }
  | { readonly kind: 'refused'; readonly error: string }
  | { readonly kind: 'lost'; readonly error: string };

/** Where the harness reaches a port of a node. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/**
 * The address of a node's port, for a client library that opens its own connections: the client port, or the port with
 * this name in `ports` of the system's node. The address stays the same when the node restarts. A connection to a node
 * that is down may be accepted first and then reset.
 *
 * @throws AssayError for an unknown name, and in the simulator for nodes that are no servers. WebAssembly and JavaScript
 * in the sandbox have addresses only if their `node` has `ports`.
 */
export type AddressOf = (node: NodeId, port?: string) => Address;

/** Sends requests to the nodes: over HTTP, or inside the simulator. */
export interface Requests {
  request(node: NodeId, request: RequestOptions): Promise<Reply>;
  /** What `tcpConnection` builds on. Only servers have it. */
  readonly connect?: Connect | undefined;
  /** True only if it is known that no node has been asked to leave the cluster so far. A `status` may then ask less. */
  readonly hasFirstMembers?: boolean;
}
