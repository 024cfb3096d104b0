import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { unknownFields } from '../../core/kernel/unknown-fields.js';
import type { Request, RequestOptions, Requests } from '../../core/ports/requests.js';

const REQUEST_FIELDS = Object.keys({
  method: 0,
  path: 0,
  port: 0,
  headers: 0,
  timeoutMs: 0,
  collectMs: 0,
  body: 0,
  rawBody: 0,
  moreBodies: 0,
  bodyGapMs: 0,
} satisfies Record<keyof Request, 0>);

/**
 * Replaces the first argument of an adapter's function, its `requests` or its context, with one that warns of each field
 * of a request and each option of a client that has no effect.
 */
export function warningOfIgnoredFields(system: System, warn: (sentence: string) => void): (given: unknown) => unknown {
  const { guest, image } = nodeTraitsOf(system);
  // Keep one wrapper for each, because clients that share their `requests` share what they know of silent nodes.
  const wrappers = new WeakMap<Requests, Requests>();
  const watched = (requests: Requests): Requests => {
    const wrapper: Requests = wrappers.get(requests) ?? {
      connect: requests.connect,
      request(node, request) {
        for (const sentence of ignoredIn(request, (guest ?? image) !== undefined)) warn(sentence);
        return requests.request(node, request);
      },
    };
    wrappers.set(requests, wrapper);
    return wrapper;
  };
  return (argument) => {
    const given = argument as Requests | { readonly requests: Requests };
    return 'request' in given ? watched(given) : { ...given, requests: watched(given.requests), warn };
  };
}

function ignoredIn(request: RequestOptions, hasPorts: boolean): string[] {
  const sentences = unknownFields('a request', request, REQUEST_FIELDS);
  if (request.moreBodies?.length && request.body === undefined)
    sentences.push('Assay ignores `moreBodies` in a request without `body`.');
  if (request.port !== undefined && !hasPorts)
    sentences.push('Assay ignores the `port` of a request, because only servers have ports.');
  return sentences;
}
