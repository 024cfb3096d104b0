import type { Micros, NodeId } from 'assay/plugin';
import { isObject } from './lines.js';
import type { Body, Envelope, Message } from './message.js';
import type { Observer } from './observer.js';

/** A request may be wrapped twice: `{ type: 'forward', request: { src, body } }`. */
const WRAPPINGS = 2;

/** Beyond so many forms, fields are named by data. Further forms are told apart by their type alone, and then not at all. */
const MOST_FORMS = 500;

/** After this time, a node has given up a request that nobody answered. */
const OPEN_FOR_US = 10_000_000;

/** Why nodes have sent the messages of one form. Those that fit neither count, such as a retry, say nothing. */
interface Causes {
  /** Messages that were the first of this form after a client's request. */
  prompted: number;
  /** Messages that no request explains: their writer had none open, or had just sent the like to another node. */
  unprompted: number;
  /** By writer: where its latest message of this form went, and how many requests it had got by then. */
  readonly latest: Map<NodeId, { readonly dest: string; readonly requests: number }>;
}

/** What a node has been given. */
interface Input {
  requests: number;
  /** By client: when it sent the request that is still open. The oldest is first. */
  readonly open: Map<string, Micros>;
  /** The node that wrote its latest input. Undefined if a client did. */
  peer: NodeId | undefined;
}

/**
 * Recognises the requests of clients when nodes pass them on, in whatever form. It goes by cause and effect: a forwarded request
 * follows a client's request and goes to one node. Heartbeats, votes and entries also come without a request, or go to several.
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

  sent(timeUs: Micros, message: Envelope): void {
    const { writer, dest, body } = message;
    const [from, to] = [this.inputs.get(writer), this.inputs.get(dest)];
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

  delivered(_timeUs: Micros, { writer, dest }: Envelope): void {
    const input = this.inputs.get(dest);
    if (input && this.inputs.has(writer)) input.peer = writer;
  }

  /** Whether this message between nodes passes on a client's request, by what has been seen so far. */
  isForwarded({ src, body }: Message): boolean {
    if (body.in_reply_to) return false;
    if (this.isClient(src) || this.types.has(body.type)) return true;
    const causes = this.causes.get(body);
    return causes !== undefined && causes.prompted >= 2 * causes.unprompted;
  }

  /**
   * Whether a duplicate might make a correct node execute a request twice. Maelstrom's network never duplicates, so such a node
   * need not protect a request that it passes on, be it to one node or to all.
   */
  isUnsafeTwice(message: Message): boolean {
    return this.isForwarded(message) || (!message.body.in_reply_to && this.namesRequest(message.body));
  }

  /** Requests in a list, such as the entries of a log, are not passed on: they are replicated. */
  private namesRequest(body: Body, wrappings = WRAPPINGS): boolean {
    return Object.values(body).some(
      (value) => this.types.has(value) || (wrappings > 0 && isObject(value) && this.namesRequest(value, wrappings - 1)),
    );
  }

  private explain(timeUs: Micros, { writer, dest, body }: Envelope, { requests, open, peer }: Input): void {
    for (const [client, sinceUs] of open) {
      if (sinceUs > timeUs - OPEN_FOR_US) break;
      this.close(client);
    }
    const causes = this.causesOf(body);
    const latest = causes.latest.get(writer);
    if (open.size === 0 || (latest?.requests === requests && latest.dest !== dest)) causes.unprompted++;
    // What goes to the node that has just written may be an answer without `in_reply_to`.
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

/** The names of the first fields, also those of inner objects: some nodes wrap all their messages in one type. */
function fieldsOf(body: Body, wrappings = 1): string {
  let names = '';
  for (const name of Object.keys(body).slice(0, 12)) {
    const value = body[name];
    names += `${name.slice(0, 40)}${wrappings > 0 && isObject(value) ? `(${fieldsOf(value, wrappings - 1)})` : ' '}`;
  }
  return names;
}
