import type { IncomingMessage } from 'node:http';

const LOOPBACK_NAMES: readonly string[] = ['localhost', '127.0.0.1', '[::1]'];
const LOOPBACK_ADDRESS = /^((::ffff:)?127\.|::1$)/;

/**
 * Whether a request's `Host` names this machine or one of `otherNames`. This guards against DNS rebinding: any web page
 * can point its own name at 127.0.0.1 and then read the answers, but its requests still carry that name.
 */
export function hasAllowedHost(
  { headers: { host = '' } }: IncomingMessage,
  otherNames: readonly string[] = [],
): boolean {
  return [...LOOPBACK_NAMES, ...otherNames].some((name) => nameOf(name) === nameOf(host));
}

/**
 * Whether a request comes from the server's own page, opened on this machine. Any web page can make the browser send a
 * request here, but not with this `Origin` and this `Host`.
 */
export function isFromOwnPage(request: IncomingMessage): boolean {
  const { headers, socket } = request;
  const isLocal = LOOPBACK_ADDRESS.test(socket.remoteAddress ?? '') && hasAllowedHost(request);
  return isLocal && headers.origin === `http://${headers.host}`;
}

/** Strips the port, because a tunnel may use a different one. */
function nameOf(host: string): string {
  return host.replace(/:\d+$/, '').toLowerCase();
}
