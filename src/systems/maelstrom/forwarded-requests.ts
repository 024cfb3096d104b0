import { isObject } from './lines.js';
import type { Body } from './message.js';

/** A request may be wrapped twice: `{ type: 'forward', request: { src, body } }`. */
const WRAPPINGS = 2;

/** Types under which nodes pass on a request in a form of their own. */
const FORWARDS = /forward|fwd|proxy|relay|redirect|propose|submit|client/i;

/**
 * Recognises the requests of clients when nodes pass them on. Maelstrom's network never duplicates, so a correct node for it
 * forwards a request without protecting it, and a duplicate would be executed twice.
 */
export class ForwardedRequests {
  private readonly types = new Set<unknown>();

  /** A client has sent this request. */
  learn({ type }: Body): void {
    this.types.add(type);
  }

  /** Requests in a list, such as the entries of a log, are not forwarded: they are replicated. */
  isIn(body: Body, wrappings = WRAPPINGS): boolean {
    if (FORWARDS.test(String(body.type)) || Object.values(body).some((value) => this.types.has(value))) return true;
    return wrappings > 0 && Object.values(body).some((inner) => isObject(inner) && this.isIn(inner, wrappings - 1));
  }
}
