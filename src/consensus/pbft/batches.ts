import type { RequestRef } from '../../core/history/pbft/steps.js';
import type { Keyring } from '../../core/ports/keys.js';
import { NULL_DIGEST } from './authentication.js';
import { digestOfDigests, requestDigest } from './digests.js';
import type { ClientExtra, Digest, Request } from './messages.js';
import { isAuthentication } from './well-formed.js';

interface KnownBatch {
  readonly digest: Digest;
  readonly requests: readonly Request[];
  /** Highest sequence number at which the batch was ordered. The batch is kept until a checkpoint covers it. */
  sequence: number;
}

const NO_REQUESTS: readonly Request[] = [];

/** Batches by digest. Caches the digests of requests. */
export class Batches {
  private readonly byDigest = new Map<Digest, KnownBatch>();
  private readonly refs = new WeakMap<Request, RequestRef>();

  constructor(private readonly keys: Keyring) {}

  get size(): number {
    return this.byDigest.size;
  }

  digestOf(requests: readonly Request[]): Digest {
    return digestOfDigests(
      this.keys,
      requests.map((request) => this.refOf(request).digest),
    );
  }

  refOf(request: Request): RequestRef {
    let ref = this.refs.get(request);
    if (ref === undefined) {
      const { client, timestamp } = request;
      ref = { client, timestamp, digest: requestDigest(this.keys, request) };
      this.refs.set(request, ref);
    }
    return ref;
  }

  /** Stores a batch. Returns false if it was already known. */
  add(digest: Digest, requests: readonly Request[], sequence: number): boolean {
    const known = this.byDigest.get(digest);
    if (known !== undefined) {
      known.sequence = Math.max(known.sequence, sequence);
      return false;
    }
    this.byDigest.set(digest, { digest, requests, sequence });
    return true;
  }

  /** Requests of a batch: none for the null request, undefined for an unknown batch. */
  of(digest: Digest): readonly Request[] | undefined {
    return digest === NULL_DIGEST ? NO_REQUESTS : this.byDigest.get(digest)?.requests;
  }

  refsOf(digest: Digest): RequestRef[] | undefined {
    return this.of(digest)?.map((request) => this.refOf(request));
  }

  all(): Iterable<KnownBatch> {
    return this.byDigest.values();
  }

  /** Forgets batches up to a stable checkpoint, except those in `ordered`, which later slots still need. */
  forgetUpTo(sequence: number, ordered: ReadonlySet<Digest>): void {
    for (const [digest, batch] of this.byDigest) {
      if (batch.sequence <= sequence && !ordered.has(digest)) this.byDigest.delete(digest);
    }
  }
}

/** Parses the data that a client adds to its operation. Undefined if it is malformed. */
export function clientExtra(extra: unknown): ClientExtra | undefined {
  if (typeof extra !== 'object' || extra === null || !('kind' in extra)) return undefined;
  if (extra.kind === 'await') return { kind: 'await' };
  if (extra.kind !== 'request' || !('readOnly' in extra) || !('auth' in extra)) return undefined;
  const { readOnly, auth } = extra;
  // Accept any number of MACs here. `wellFormed` limits it later, because it knows how many replicas there are.
  const isOne = typeof readOnly === 'boolean' && isAuthentication(auth, Number.POSITIVE_INFINITY);
  return isOne ? { kind: 'request', readOnly, auth } : undefined;
}
