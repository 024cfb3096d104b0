import type * as Http from 'node:http';
import type { SyscallClient } from './system.js';

const MOST_REDIRECTS = 20;
const REDIRECTS = [301, 302, 303, 307, 308];
const WITHOUT_BODY = [204, 205, 304];

/** `fetch`, over the simulated `node:http`. It resolves once the whole body has come. */
export function createFetch(system: SyscallClient, http: () => typeof Http): typeof fetch {
  const send = (url: URL, options: Http.RequestOptions, body: Buffer | undefined) =>
    new Promise<[Http.IncomingMessage, Buffer]>((resolve, reject) => {
      if (url.protocol === 'https:') system.refuse('uses TLS, which the simulator does not offer', 'Use plain HTTP.');
      const request = http().request(url, options, (response) =>
        response.toArray().then((parts) => resolve([response, Buffer.concat(parts)]), reject),
      );
      request.on('error', reject).end(body);
    });
  return async (input, init) => {
    const request = new Request(input, init);
    // Prefer the caller's signal: the request's own signal stops following it once the request is garbage-collected.
    const signal = init?.signal ?? request.signal;
    let { method } = request;
    let url = new URL(request.url);
    let body = request.body ? Buffer.from(await request.arrayBuffer()) : undefined;
    for (let redirects = 0; redirects <= MOST_REDIRECTS; redirects++) {
      signal.throwIfAborted();
      const options = { method, signal, headers: { accept: '*/*', ...Object.fromEntries(request.headers) } };
      const [answer, bytes] = await send(url, options, body).catch((cause: unknown) => {
        throw signal.aborted ? signal.reason : new TypeError('fetch failed', { cause });
      });
      const { statusCode: status = 0, statusMessage: statusText = '', headersDistinct } = answer;
      const { location } = answer.headers;
      if (location === undefined || !REDIRECTS.includes(status) || request.redirect === 'manual') {
        const headers = Object.entries(headersDistinct).flatMap(([name, all = []]) => all.map((each) => [name, each]));
        const response = new Response(WITHOUT_BODY.includes(status) ? null : bytes, { status, statusText, headers });
        return Object.defineProperties(response, { url: { value: url.href }, redirected: { value: redirects > 0 } });
      }
      if (request.redirect === 'error') break;
      url = new URL(location, url);
      if (status === 303 || (status < 303 && method === 'POST')) [method, body] = ['GET', undefined];
    }
    throw new TypeError('fetch failed', { cause: new Error('unexpected redirect') });
  };
}
