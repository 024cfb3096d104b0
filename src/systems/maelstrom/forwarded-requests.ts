import { type Micros, type NodeId, originalOf } from 'assay/plugin';
import { isObject } from './lines.js';
import type { Body, Message, TrackedMessage } from './message.js';
import type { Observer } from './observer.js';

/**
 * How deep to look for a request inside a message. It may be wrapped twice: `{ type: 'forward', request: { src, body }
 * }`.
 */
const WRAPPINGS = 2;

/**
 * A form is a message type with its field names. More forms than this mean that field names contain data. Further forms
 * are then distinguished by type alone, and eventually not at all.
 */
const MOST_FORMS = 500;

/** A request that is still unanswered after this time counts as abandoned by its node. */
const OPEN_FOR_US = 10_000_000;

/**
 * Counts how many messages of one form followed a client's request, and how many did not. A message that fits neither
 * count, such as a retry, is ignored.
 */
interface Causes {
  /** Messages that were the first of this form after a client's request. */
  prompted: number;
  /**
   * Messages that no request explains: their sender had no open request, or had just sent the same form to another
   * node.
   */
  unprompted: number;
  /** By sender: where its latest message of this form went, and how many client requests it had received by then. */
  readonly latest: Map<NodeId, { readonly dest: string; readonly requests: number }>;
}

/** What a node has received. */
interface Input {
  requests: number;
  /** By client: when it sent the request that is still open. The oldest is first. */
  readonly open: Map<string, Micros>;
  /** The node from which this node last received a message. Undefined if the last message came from a client. */
  peer: NodeId | undefined;
}

/**
 * Recognises client requests that nodes forward, in any format. It relies on cause and effect: a forwarded request
 * follows a client's request and goes to one node. In contrast, heartbeats, votes and entries are also sent without a
 * request, or go to several nodes.
 */
export class ForwardedRequests implements Observer {
  private readonly inputs: ReadonlyMap<NodeId, Input>;
  private readonly types = new Set<unknown>();
  /** By client: the node that has its open request. */
  private readonly asked = new Map<string, Input>();
  private readonly forms = new Map<string, Causes>();
  private readonly causes = new WeakMap<Body, Causes>();

  constructor(
    nodes: readonly NodeId[],
    private readonly isClient: (name: string) => boolean,
  ) {
    this.inputs = new Map(nodes.map((node) => [node, { requests: 0, open: new Map(), peer: undefined }]));
  }

  sent(timeUs: Micros, message: TrackedMessage): void {
    const { writer, dest, body } = message;
    const [from, to] = [this.inputs.get(originalOf(writer)), this.inputs.get(dest)];
    if (this.isClient(dest)) this.close(dest);
    else if (to && this.isClient(writer)) {
      this.types.add(body.type);
      this.close(writer);
      this.asked.set(writer, to);
      to.open.set(writer, timeUs);
      to.requests++;
      to.peer = undefined;
    } else if (from && to && from !== to && !body.in_reply_to) this.explain(timeUs, message, from);
  }

  delivered(_timeUs: Micros, { writer, dest }: TrackedMessage): void {
    const input = this.inputs.get(dest);
    if (input && this.inputs.has(writer)) input.peer = writer;
  }

  /** Whether this message between nodes forwards a client's request, judging by the traffic so far. */
  isForwarded({ src, body }: Message): boolean {
    if (body.in_reply_to) return false;
    if (this.isClient(src) || this.types.has(body.type)) return true;
    const causes = this.causes.get(body);
    return causes !== undefined && causes.prompted >= 2 * causes.unprompted;
  }

  /**
   * Whether duplicating this message might make a correct node execute a request twice. Maelstrom's network never
   * duplicates, so nodes need not deduplicate a request that is forwarded, whether to one node or to all.
   */
  isUnsafeTwice(message: Message): boolean {
    return this.isForwarded(message) || (!message.body.in_reply_to && this.namesRequest(message.body));
  }

  /**
   * Whether the body contains a client request. Requests inside a list, such as log entries, do not count: they are
   * replicated, not forwarded.
   */
  private namesRequest(body: Body, wrappings = WRAPPINGS): boolean {
    return Object.values(body).some(
      (value) => this.types.has(value) || (wrappings > 0 && isObject(value) && this.namesRequest(value, wrappings - 1)),
    );
  }

  private explain(timeUs: Micros, { writer, dest, body }: TrackedMessage, { requests, open, peer }: Input): void {
    for (const [client, sinceUs] of open) {
      if (sinceUs > timeUs - OPEN_FOR_US) break;
      this.close(client);
    }
    const causes = this.causesOf(body);
    const latest = causes.latest.get(writer);
    if (open.size === 0 || (latest?.requests === requests && latest.dest !== dest)) causes.unprompted++;
    // A message to the node that sent the latest input may be a reply without `in_reply_to`, so it does not count.
    else if (latest?.requests !== requests && dest !== peer) causes.prompted++;
    causes.latest.set(writer, { dest, requests });
    this.causes.set(body, causes);
  }

  private causesOf(body: Body): Causes {
    const { forms } = this;
    const type = String(body.type).slice(0, 100);
    const names = [`${type} ${fieldsOf(body)}`, type, ''];
    const name = names.find((each, at) => forms.has(each) || forms.size < (at + 1) * MOST_FORMS) ?? '';
    const causes = forms.get(name) ?? { prompted: 0, unprompted: 0, latest: new Map() };
    forms.set(name, causes);
    return causes;
  }

  private close(client: string): void {
    this.asked.get(client)?.open.delete(client);
    this.asked.delete(client);
  }
}

/**
 * Lists the names of a body's first fields, including those of inner objects, because some nodes wrap all their
 * messages in one type.
 */
function fieldsOf(body: Body, wrappings = 1): string {
  let names = '';
  for (const name of Object.keys(body).slice(0, 12)) {
    const value = body[name];
    names += `${name.slice(0, 40)}${wrappings > 0 && isObject(value) ? `(${fieldsOf(value, wrappings - 1)})` : ' '}`;
  }
  return names;
}
