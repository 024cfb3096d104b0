import type { Principal } from '../../core/ports/keys.js';
import type { Request } from './messages.js';

/** Connections of one client that wait for the reply to its request. */
interface Waiting {
  readonly timestamp: number;
  readonly ids: number[];
}

/** Maximum number of connections that wait for the same reply. Each retry of a client adds one. */
const MAX_WAITING = 8;

/**
 * Requests that are not executed yet, in order of arrival, and the connections that wait for replies. Keeps only the
 * latest request of each client, and a limited number of clients.
 */
export class Requests {
  private readonly byClient = new Map<Principal, Request>();
  private readonly waiting = new Map<Principal, Waiting>();
  /** Timestamp of each client's last request that is in a batch of the current view. */
  private readonly proposed = new Map<Principal, number>();

  constructor(private readonly maxClients: number) {}

  get size(): number {
    return this.byClient.size;
  }

  /**
   * Adds a request. Returns false, and adds nothing, if this request or a later one of the client is known, or if there
   * are too many clients.
   */
  add(request: Request): boolean {
    const known = this.byClient.get(request.client);
    if (known !== undefined && known.timestamp >= request.timestamp) return false;
    if (known === undefined && this.byClient.size >= this.maxClients) return false;
    this.byClient.delete(request.client);
    this.byClient.set(request.client, request);
    return true;
  }

  /** The request that has waited longest. */
  oldest(): Request | undefined {
    return this.byClient.values().next().value;
  }

  has(request: { readonly client: Principal; readonly timestamp: number }): boolean {
    return this.byClient.get(request.client)?.timestamp === request.timestamp;
  }

  /** Whether this very object was added. If so, it has been authenticated before. */
  isKnown(request: Request): boolean {
    return this.byClient.get(request.client) === request;
  }

  all(): Iterable<Request> {
    return this.byClient.values();
  }

  markExecuted(client: Principal, timestamp: number): void {
    const known = this.byClient.get(client);
    if (known !== undefined && known.timestamp <= timestamp) this.byClient.delete(client);
    if ((this.proposed.get(client) ?? 0) <= timestamp) this.proposed.delete(client);
  }

  hasUnproposed(): boolean {
    for (const request of this.byClient.values()) if (!this.isProposed(request)) return true;
    return false;
  }

  private isProposed({ client, timestamp }: Request): boolean {
    return (this.proposed.get(client) ?? -1) >= timestamp;
  }

  /** Takes up to `max` requests that are in no batch yet, and marks them as proposed. */
  takeUnproposed(max: number): Request[] {
    const taken: Request[] = [];
    for (const request of this.byClient.values()) {
      if (taken.length >= max) break;
      if (this.isProposed(request)) continue;
      this.proposed.set(request.client, request.timestamp);
      taken.push(request);
    }
    return taken;
  }

  markProposed(request: Request): void {
    this.proposed.set(request.client, request.timestamp);
  }

  /** Call this when a new view starts, so that requests that the earlier primary proposed can be proposed again. */
  forgetProposed(): void {
    this.proposed.clear();
  }

  /**
   * Adds a connection that waits for a reply. Returns the connections that were evicted because too many were waiting.
   */
  addWaiting(client: Principal, timestamp: number, id: number): readonly number[] {
    const known = this.waiting.get(client);
    if (known !== undefined && known.timestamp === timestamp) {
      known.ids.push(id);
      return known.ids.splice(0, Math.max(0, known.ids.length - MAX_WAITING));
    }
    const dropped: number[] = known === undefined ? [] : [...known.ids];
    this.waiting.delete(client);
    this.waiting.set(client, { timestamp, ids: [id] });
    if (this.waiting.size > this.maxClients) {
      for (const [oldest, { ids }] of this.waiting) {
        this.waiting.delete(oldest);
        dropped.push(...ids);
        break;
      }
    }
    return dropped;
  }

  /** Removes and returns the connections that wait for the reply to this request. */
  takeWaiting(client: Principal, timestamp: number): readonly number[] {
    const known = this.waiting.get(client);
    if (known === undefined || known.timestamp !== timestamp) return [];
    this.waiting.delete(client);
    return known.ids;
  }
}
