import type { Clock } from '../../../core/ports/clock.js';
import type { Address } from '../../../core/ports/requests.js';
import type { Transport, TransportListener } from '../../../core/ports/transport.js';
import type { World } from '../world.js';
import { CLIENTS_HOST, type TcpHost } from './host.js';
import type { TcpNetwork } from './tcp.js';

/** Connects the clients' machine to a node, on the simulator's own thread. */
export function simulatedTransport(
  { world, clock, tcp }: { readonly world: World; readonly clock: Clock; readonly tcp: TcpNetwork },
  target: Address,
  receiver: TransportListener,
): Transport {
  const host = tcp.host(target.host);
  if (!host) throw new Error(`there is no node ${target.host}`);
  let state: 'connecting' | 'open' | 'closed' = 'connecting';
  let outages = 0;
  let unsent: Uint8Array = new Uint8Array(0);
  const socket = tcp.connect(tcp.host(CLIENTS_HOST) as TcpHost, target, {
    defer: (happen) => happen(),
    wake: () => world.at(world.nowUs, { happen: proceed }),
  });

  function send(): void {
    if (unsent.length > 0 && !socket.error) unsent = unsent.subarray(socket.write(unsent));
  }

  function proceed(): void {
    if (state === 'closed' || socket.isConnecting) return;
    world.linger();
    if (state === 'connecting' && !socket.error) {
      state = 'open';
      outages = (host as TcpHost).outages;
      receiver.onOpen();
    }
    send();
    while (socket.readableBytes > 0) receiver.onData(socket.read(socket.readableBytes) as Uint8Array);
    if (socket.isReadable) receiver.onEnd(socket.error?.code ?? 'the server has closed the connection');
  }

  return {
    clock: {
      setTimer: (afterUs, fire) =>
        clock.setTimer(afterUs, () => {
          world.linger();
          fire();
        }),
      clearTimer: (timer) => clock.clearTimer(timer),
    },
    write(bytes) {
      unsent = Buffer.concat([unsent, bytes]);
      send();
    },
    close() {
      state = 'closed';
      socket.abandon();
    },
    isForgotten: () => !host.hasPower || host.outages !== outages,
  };
}
