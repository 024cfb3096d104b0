import type { PbftStep, RequestRef } from '../../../core/history/pbft/steps.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { type Witness, Witnesses } from '../../witnesses.js';
import { NULL_DIGEST } from '../message.js';
import { describeRequest, describeRequests } from './request-words.js';
import type { PbftFindings } from './rules.js';

/** How many batches, and how many requests of each client, are kept. */
const KEPT = 4096;

type Execute = PbftStep & { readonly name: 'Execute' };
type Seen = Omit<Witness, 'index'>;

interface Client {
  /** By timestamp. `executedAt` is the sequence number, or 0. */
  readonly requests: Map<number, Seen & { readonly digest: string; executedAt: number }>;
  /** The latest timestamp among the executed requests that are no longer kept. */
  past: number;
}

/** The requests in the batches of honest replicas. In the specification, a digest stands for a whole batch. */
export class RequestChecker {
  private readonly clients = new Map<string, Client>();
  private readonly batches = new Map<string, Seen & { readonly requests: readonly RequestRef[] }>();
  private readonly executions = new Witnesses<Witness & { readonly step: Execute }>();

  constructor(private readonly safety: PbftFindings) {}

  /** Checks DigestBinding and Validity. */
  accepted(self: number, digest: string, requests: readonly RequestRef[]): void {
    const { safety, batches } = this;
    const seen = { self, timeUs: safety.nowUs };
    const known = digest === NULL_DIGEST ? { ...seen, requests: [] } : batches.get(digest);
    if (known === undefined) {
      batches.set(digest, { ...seen, requests });
      if (batches.size > 2 * KEPT) for (const old of [...batches.keys()].slice(0, KEPT)) batches.delete(old);
      for (const request of requests) this.acceptedOne(seen, request);
    } else if (!sameRequests(known.requests, requests)) {
      safety.report({
        rule: 'DigestBinding',
        title: `${safety.ids[self]} has different requests for digest ${digest} than ${safety.ids[known.self]}`,
        nodes: [known.self, self],
        story: [known, { ...seen, requests }].map((each) =>
          safety.told(each, `took digest ${digest} for ${describeRequests(each.requests)}`),
        ),
        clients: clientsOf(known.requests, requests),
      });
    }
  }

  /** A client uses each timestamp once, so if two requests have the same client and timestamp, one is forged. */
  private acceptedOne(seen: Seen, request: RequestRef): void {
    const { safety } = this;
    const known = this.known(seen, request);
    if (known.digest === request.digest) return;
    const words = describeRequest(request);
    safety.report({
      rule: 'Validity',
      title: `${safety.ids[seen.self]} accepted a different ${words} than ${safety.ids[known.self]}`,
      nodes: [known.self, seen.self],
      story: [
        safety.told(known, `accepted ${words} with digest ${known.digest}`),
        safety.told(seen, `accepted ${words} with digest ${request.digest}. The client cannot have sent both requests`),
      ],
      clients: [request.client],
    });
  }

  /** Checks ExactlyOnce and Validity for the first replica that executes a sequence number, and Agreement for the others. */
  executed(self: number, step: Execute): void {
    const { safety, executions } = this;
    const { sequence, digest, requests, skipped } = step;
    const own = { index: sequence, self, timeUs: safety.nowUs, step };
    const { forgotten } = executions;
    const first = executions.earlier(own);
    if (first === undefined) {
      if (executions.forgotten === forgotten) this.executedFirst(own, step);
      return;
    }
    if (first.step.digest !== digest) return;
    if (sameRequests(first.step.requests, requests) && sameRequests(first.step.skipped, skipped)) return;
    safety.report({
      rule: 'Agreement',
      title: `${safety.ids[self]} executed different requests at sequence number ${sequence} than ${safety.ids[first.self]}`,
      nodes: [first.self, self],
      story: [first, own].map((each) =>
        safety.told(
          each,
          `executed ${describeRequests(each.step.requests)} and skipped ${describeRequests(each.step.skipped)}`,
        ),
      ),
      clients: clientsOf(first.step.requests, first.step.skipped, requests, skipped),
    });
  }

  private executedFirst(seen: Seen, { sequence, digest, requests, skipped }: Execute): void {
    const { safety } = this;
    const [id, nodes] = [safety.ids[seen.self], [seen.self]];
    const batch = digest === NULL_DIGEST ? [] : this.batches.get(digest)?.requests;
    const foreign = batch && [...requests, ...skipped].find((request) => !batch.some((each) => isSame(each, request)));
    if (batch && foreign) {
      safety.report({
        rule: 'Validity',
        title: `${id} executed a request at sequence number ${sequence} that is not in the batch`,
        nodes,
        story: [
          `Digest ${digest} stood for ${describeRequests(batch)}.`,
          safety.told(seen, `executed ${describeRequest(foreign)} as part of that batch`),
        ],
        clients: clientsOf(batch, [foreign]),
      });
    }
    for (const request of requests) {
      const known = this.known(seen, request);
      if (known.executedAt === 0 && request.timestamp > (this.clients.get(request.client) as Client).past) {
        known.executedAt = sequence;
        continue;
      }
      const words = describeRequest(request);
      const where = known.executedAt === 0 ? 'Some time before' : `At sequence number ${known.executedAt}`;
      safety.report({
        rule: 'ExactlyOnce',
        title: `${id} executed ${words} again`,
        nodes,
        story: [
          `${where}, ${words} or a later request from that client had been executed.`,
          safety.told(seen, `executed ${words} at sequence number ${sequence}`),
        ],
        clients: [request.client],
      });
    }
  }

  private known({ self, timeUs }: Seen, { client: name, timestamp, digest }: RequestRef) {
    const client = getOrAdd(this.clients, name, (): Client => ({ requests: new Map(), past: 0 }));
    const { requests } = client;
    if (requests.size > KEPT) {
      for (const [old, { executedAt }] of [...requests].slice(0, KEPT / 2)) {
        if (executedAt > 0) client.past = Math.max(client.past, old);
        requests.delete(old);
      }
    }
    return getOrAdd(requests, timestamp, () => ({ self, timeUs, digest, executedAt: 0 }));
  }
}

function clientsOf(...lists: readonly (readonly RequestRef[])[]): string[] {
  return lists.flat().map(({ client }) => client);
}

function sameRequests(left: readonly RequestRef[], right: readonly RequestRef[]): boolean {
  return left.length === right.length && left.every((request, index) => isSame(request, right[index] as RequestRef));
}

function isSame(left: RequestRef, right: RequestRef): boolean {
  return left.digest === right.digest && left.timestamp === right.timestamp && left.client === right.client;
}
