import { type LookupAddress, lookup } from 'node:dns';
import type { LookupFunction } from 'node:net';

/** Resolves a host name to all its addresses. */
export type DnsResolver = (
  host: string,
  done: (error: NodeJS.ErrnoException | null, addresses: LookupAddress[]) => void,
) => void;

const resolveBySystem: DnsResolver = (host, done) => lookup(host, { all: true }, done);

/**
 * A caching DNS lookup for connections to one host. Once it knows an address it never waits for the resolver, and it
 * has at most one query in flight. The name of a stopped container does not resolve, and that query can take many
 * seconds. Node runs only a few queries concurrently, so queries for stopped nodes would delay those for running nodes.
 * The address is refreshed in the background, and the next connection attempt uses the new one.
 */
export function cachedLookup(resolve: DnsResolver = resolveBySystem): LookupFunction {
  let known: LookupAddress[] = [];
  let isAsking = false;
  let waiting: ((error: NodeJS.ErrnoException | null) => void) | undefined;
  return (host, options, callback) => {
    const answer = (error: NodeJS.ErrnoException | null) => {
      if (options.all) callback(error, known);
      else callback(error, known[0]?.address ?? '', known[0]?.family ?? 4);
    };
    if (known.length > 0) process.nextTick(answer, null);
    // This drops an earlier waiting callback, if any: its connection attempt has already been abandoned.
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
