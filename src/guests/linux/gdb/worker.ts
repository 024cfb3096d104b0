// The thread that holds gdb's connection, and gdb itself. It goes on while the simulator's thread is blocked.
import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { dirname } from 'node:path';
import { parentPort, workerData } from 'node:worker_threads';
import { FLAG_INDEX, type ListenResult, type ToWorker, type WorkerData } from './connection.js';

const { place, flags, port } = workerData as WorkerData;
const CTRL_C = '\x03';
/** That byte, or a packet with its checksum. Acknowledgements before it are skipped. */
const PIECE = new RegExp(`^[^$${CTRL_C}]*(?:${CTRL_C}|[$]([^#]*)#..)`, 's');
let gdb: Socket | undefined;

/** Undefined tells that gdb has gone. */
function pass(packet: string | undefined, isInterrupted = true): void {
  Atomics.store(flags, FLAG_INDEX.interrupt, Number(isInterrupted));
  port.postMessage(packet);
  Atomics.add(flags, FLAG_INDEX.packets, 1);
  Atomics.notify(flags, FLAG_INDEX.packets);
}

function stopListening(): void {
  server.close();
  if (typeof place === 'string') rmSync(dirname(place), { recursive: true, force: true });
}

function adopt(socket: Socket, first: string): void {
  let unread = '';
  let acknowledges = true;
  const take = (text: string): void => {
    unread += text;
    for (let piece = PIECE.exec(unread); piece; piece = PIECE.exec(unread)) {
      const [whole, packet] = piece;
      unread = unread.slice(whole.length);
      if (packet === undefined) Atomics.store(flags, FLAG_INDEX.interrupt, 1);
      else {
        if (acknowledges) socket.write('+');
        acknowledges &&= packet !== 'QStartNoAckMode';
        pass(packet, unread.startsWith(CTRL_C));
      }
    }
  };
  gdb = socket;
  stopListening();
  socket.ref().on('data', take);
  socket.on('close', () => pass(undefined));
  take(first);
}

function framed(packet: string): string {
  const escaped = packet.replace(/[#$}*]/g, (byte) => `}${String.fromCharCode(byte.charCodeAt(0) ^ 0x20)}`);
  const sum = Buffer.from(escaped, 'latin1').reduce((all, byte) => (all + byte) % 256, 0);
  return `$${escaped}#${sum.toString(16).padStart(2, '0')}`;
}

// A scanner of ports, or a page in a browser, does not begin as gdb does.
const server = createServer({ noDelay: true }, (socket) => {
  socket.unref().on('error', () => {});
  socket.setEncoding('latin1');
  socket.once('data', (first: string) => (!gdb && /^[+$]/.test(first) ? adopt(socket, first) : socket.destroy()));
});
const tell = (listening: ListenResult): void => parentPort?.postMessage(listening);
server.on('error', (error) => tell({ failure: error.message }));
server.listen(typeof place === 'string' ? { path: place } : { host: '127.0.0.1', port: place }, () =>
  tell({ address: typeof place === 'string' ? place : `127.0.0.1:${(server.address() as AddressInfo).port}` }),
);

port.on('message', (message: ToWorker) => {
  if (message.kind === 'packet') gdb?.write(framed(message.packet), 'latin1');
  else if (message.kind === 'start') {
    const leave = (): void => {
      if (!gdb) pass(undefined);
      parentPort?.postMessage('gdb has ended');
    };
    spawn(message.file, message.args, { stdio: 'inherit' }).on('error', leave).on('exit', leave);
  } else {
    stopListening();
    gdb?.end();
    port.close();
  }
});
