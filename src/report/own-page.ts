import type { IncomingMessage } from 'node:http';

const LOOPBACK_HOST = /^(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/;
const LOOPBACK_ADDRESS = /^((::ffff:)?127\.|::1$)/;

/**
 * Whether a request comes from the server's own page, opened on this machine. Any web page can make the browser send a
 * request here, but not with this `Origin`. A page whose name was pointed at 127.0.0.1 (DNS rebinding) has an `Origin` that
 * fits its `Host`, so the `Host` must be one of this machine too.
 */
export function isFromOwnPage({ headers: { host = '', origin }, socket }: IncomingMessage): boolean {
  return LOOPBACK_ADDRESS.test(socket.remoteAddress ?? '') && LOOPBACK_HOST.test(host) && origin === `http://${host}`;
}
