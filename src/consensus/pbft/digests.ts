import type { Keyring } from '../../core/ports/keys.js';
import { batchText, NULL_DIGEST, requestText, type Unsigned } from './authentication.js';
import type { Digest, Request } from './messages.js';

/** Digest of a request without its authentication, so that it does not depend on how the client authenticated it. */
export function requestDigest(keys: Keyring, request: Unsigned<Request>): Digest {
  return keys.digest(requestText(request));
}

/** The digest that replicas vote on. It covers the requests and their order. */
export function batchDigest(keys: Keyring, requests: readonly Unsigned<Request>[]): Digest {
  return digestOfDigests(
    keys,
    requests.map((request) => requestDigest(keys, request)),
  );
}

/** The digest of a batch, from the digests of its requests. */
export function digestOfDigests(keys: Keyring, digests: readonly Digest[]): Digest {
  return digests.length === 0 ? NULL_DIGEST : keys.digest(batchText(digests));
}
