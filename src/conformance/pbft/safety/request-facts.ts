import type { RequestRef } from '../../../core/history/pbft/steps.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import { NULL_DIGEST } from '../message.js';
import type { Replica } from './replica.js';
import type { Replicas } from './replicas.js';
import { describeRequest, describeRequests } from './request-words.js';
import type { SequenceFacts } from './sequence.js';

interface KnownRequest {
  readonly digest: string;
  readonly by: Replica;
  readonly timeUs: Micros;
  /** The sequence number at which the request was executed; 0 if it has not been executed yet. */
  executedAt: number;
}

/** The requests of one client. */
interface KnownClient {
  /** The client's requests by timestamp. Old ones are dropped, and only `past` remembers them. */
  readonly requests: Map<number, KnownRequest>;
  /** The latest timestamp among the executed requests that were dropped from `requests`. */
  past: number;
}

interface KnownBatch {
  requests: readonly RequestRef[] | undefined;
  by: Replica;
  timeUs: Micros;
  /** The latest sequence number for which a replica accepted the batch. */
  sequence: number;
}

/** Clients' requests and their batches, according to the traces of honest replicas. */
export class RequestFacts {
  private readonly clients = new Map<string, KnownClient>();
  private readonly batches = new Map<string, KnownBatch>();

  /** Records that a replica accepted a pre-prepare. `requests` is its batch, or null if the replica lacks the batch. */
  accepts(
    cluster: Replicas,
    replica: Replica,
    digest: string,
    requests: readonly RequestRef[] | null,
    sequence: number,
  ): void {
    let batch = this.batches.get(digest);
    if (batch === undefined) {
      batch = { requests: digest === NULL_DIGEST ? [] : undefined, by: replica, timeUs: cluster.nowUs, sequence };
      this.batches.set(digest, batch);
    } else if (batch.sequence < sequence) batch.sequence = sequence;
    if (requests !== null) this.learn(cluster, replica, digest, batch, requests);
  }

  /** Records that a replica received the batch of a pre-prepare that it had accepted before. */
  learns(cluster: Replicas, replica: Replica, digest: string, requests: readonly RequestRef[]): void {
    const batch = this.batches.get(digest);
    if (batch !== undefined) this.learn(cluster, replica, digest, batch, requests);
  }

  /**
   * Records the requests of a batch. Checks the rule DigestBinding if the batch is already known, and otherwise
   * Validity.
   */
  private learn(
    cluster: Replicas,
    replica: Replica,
    digest: string,
    batch: KnownBatch,
    requests: readonly RequestRef[],
  ): void {
    if (batch.requests === undefined) {
      batch.requests = requests;
      batch.by = replica;
      batch.timeUs = cluster.nowUs;
      for (const request of requests) this.learnRequest(cluster, replica, request);
    } else if (!sameRequests(batch.requests, requests)) {
      cluster.report(
        'DigestBinding',
        `${replica.id} has different requests for digest ${digest} than ${batch.by.id}`,
        [batch.by, replica],
        [
          `${showTime(batch.timeUs)}: at ${batch.by.id}, digest ${digest} stood for ${describeRequests(batch.requests)}.`,
          `${showTime(cluster.nowUs)}: at ${replica.id}, the same digest stood for ${describeRequests(requests)}.`,
        ],
        cluster.nowUs,
        [...batch.requests, ...requests],
      );
    }
  }

  /**
   * Checks the rule Validity as far as traces allow. A client uses each timestamp once, so if two different requests
   * have the same client and timestamp, one is forged.
   */
  private learnRequest(cluster: Replicas, replica: Replica, request: RequestRef): void {
    const { client, timestamp, digest } = request;
    const known = this.client(client).requests.get(timestamp);
    if (known === undefined) {
      this.client(client).requests.set(timestamp, { digest, by: replica, timeUs: cluster.nowUs, executedAt: 0 });
    } else if (known.digest !== digest) {
      cluster.report(
        'Validity',
        `${replica.id} accepted a different ${describeRequest(request)} than ${known.by.id}`,
        [known.by, replica],
        [
          `${showTime(known.timeUs)}: ${known.by.id} accepted ${describeRequest(request)} with digest ${known.digest}.`,
          `${showTime(cluster.nowUs)}: ${replica.id} accepted ${describeRequest(request)} with digest ${digest}. The client cannot have sent both requests.`,
        ],
        cluster.nowUs,
        [request],
      );
    }
  }

  /**
   * Checks that a batch's execution has only requests of that batch (Validity), and none that was executed before
   * (ExactlyOnce). Called only for the first replica that executes the sequence number.
   */
  executes(
    cluster: Replicas,
    replica: Replica,
    sequence: number,
    digest: string,
    requests: readonly RequestRef[],
    skipped: readonly RequestRef[],
  ): void {
    const batch = this.batches.get(digest);
    const known = digest === NULL_DIGEST ? [] : batch?.requests;
    // Look for an executed request that is not in the batch. Skip this if the batch is unknown and events may be
    // missing, as after a kill.
    const foreign =
      known === undefined && !cluster.inOrder
        ? undefined
        : [...requests, ...skipped].find((request) => !known?.some((other) => isSame(other, request)));
    if (foreign !== undefined) {
      cluster.report(
        'Validity',
        `${replica.id} executed a request at sequence number ${sequence} that is not in the batch`,
        [replica],
        [
          `Digest ${digest} stood for ${known === undefined ? 'a batch that no replica had' : describeRequests(known)}.`,
          `${showTime(cluster.nowUs)}: ${replica.id} executed ${describeRequest(foreign)} as part of that batch.`,
        ],
        cluster.nowUs,
        [...(known ?? []), foreign],
      );
    }
    for (const request of requests) this.executesOne(cluster, replica, sequence, request);
  }

  private executesOne(cluster: Replicas, replica: Replica, sequence: number, request: RequestRef): void {
    const { client, timestamp, digest } = request;
    const timeUs = cluster.nowUs;
    const of = this.client(client);
    const known = getOrAdd(of.requests, timestamp, () => ({ digest, by: replica, timeUs, executedAt: 0 }));
    if (known.executedAt === 0 && timestamp > of.past) {
      known.executedAt = sequence;
      return;
    }
    const words = describeRequest(request);
    const where = known.executedAt === 0 ? 'Some time before' : `At sequence number ${known.executedAt}`;
    cluster.report(
      'ExactlyOnce',
      `${replica.id} executed ${words} again`,
      [replica],
      [
        `${where}, ${words} or a later request from that client had been executed.`,
        `${showTime(cluster.nowUs)}: ${replica.id} executed ${words} at sequence number ${sequence}.`,
      ],
      cluster.nowUs,
      [request],
    );
  }

  /**
   * Drops the requests executed at this sequence number, and keeps only each client's latest timestamp. Must be called
   * before the sequence number is forgotten.
   */
  settle({ execution }: SequenceFacts): void {
    for (const { client, timestamp } of execution?.requests ?? []) {
      const of = this.client(client);
      if (of.past < timestamp) of.past = timestamp;
      for (const earlier of of.requests.keys()) if (earlier <= of.past) of.requests.delete(earlier);
    }
  }

  /** Forgets batches that no replica can accept any more. */
  forgetUpTo(floor: number): void {
    for (const [digest, { sequence }] of this.batches) if (sequence <= floor) this.batches.delete(digest);
  }

  private client(name: string): KnownClient {
    return getOrAdd(this.clients, name, () => ({ requests: new Map(), past: 0 }));
  }
}

export function sameRequests(left: readonly RequestRef[], right: readonly RequestRef[]): boolean {
  return left.length === right.length && left.every((request, index) => isSame(request, right[index] as RequestRef));
}

function isSame(left: RequestRef, right: RequestRef): boolean {
  return left.digest === right.digest && left.timestamp === right.timestamp && left.client === right.client;
}
