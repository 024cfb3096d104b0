import { connect } from 'node:net';
import type { Address } from '../core/ports/requests.js';
import type { Transport, TransportListener } from '../core/ports/transport.js';

const TIMERS: Transport['clock'] = {
  setTimer: (afterUs, fire) => setTimeout(fire, Math.ceil(afterUs / 1000)),
  clearTimer: (timer) => clearTimeout(timer as NodeJS.Timeout),
};

/** Connects with a socket of Node. It keeps no process alive, because an adapter may forget to close it. */
export function socketTransport({ host, port }: Address, { onOpen, onData, onEnd }: TransportListener): Transport {
  const socket = connect({ host, port, noDelay: true }, onOpen)
    .on('data', onData)
    .on('error', ({ code, message }: NodeJS.ErrnoException) => onEnd(code ?? message))
    .on('end', () => onEnd('the server has closed the connection'))
    .unref();
  return { clock: TIMERS, write: (bytes) => void socket.write(bytes), close: () => void socket.destroy() };
}
