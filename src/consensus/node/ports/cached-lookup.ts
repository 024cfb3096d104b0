import { type LookupAddress, lookup } from 'node:dns';
import type { LookupFunction } from 'node:net';

/** Resolves a host name to all its addresses. */
export type Resolve = (
  host: string,
  done: (error: NodeJS.ErrnoException | null, addresses: LookupAddress[]) => void,
) => void;

const resolveBySystem: Resolve = (host, done) => lookup(host, { all: true }, done);

/**
 * A lookup for connections to one host. It never waits for the resolver once it knows an address, and has at most one
 * query open. The name of a stopped container does not resolve, and such a query can take many seconds. Node runs few
 * queries at a time, so queries for stopped nodes would delay those for running ones. A changed address is learnt in
 * the background and used by the next attempt.
 */
export function cachedLookup(resolve: Resolve = resolveBySystem): LookupFunction {
  let known: LookupAddress[] = [];
  let isAsking = false;
  let waiting: ((error: NodeJS.ErrnoException | null) => void) | undefined;
  return (host, options, callback) => {
    const answer = (error: NodeJS.ErrnoException | null) => {
      if (options.all) callback(error, known);
      else callback(error, known[0]?.address ?? '', known[0]?.family ?? 4);
    };
    if (known.length > 0) process.nextTick(answer, null);
    // A lookup that still waits belongs to an attempt that has been given up.
    else waiting = answer;
    if (isAsking) return;
    isAsking = true;
    resolve(host, (error, addresses) => {
      isAsking = false;
      if (!error && addresses.length > 0) known = addresses;
      waiting?.(known.length > 0 ? null : error);
      waiting = undefined;
    });
  };
}
