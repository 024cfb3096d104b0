import { connect } from 'node:net';
import type { Address } from '../../../../src/core/ports/requests.js';

/** A connection like that of a typical npm client library: one request at a time, and an error for every failure. */
export interface LineConnection {
  ask(line: string): Promise<string>;
  close(): void;
}

export async function connectLines(address: Address): Promise<LineConnection> {
  const socket = connect(address);
  let received = '';
  let failure: Error | undefined;
  let settle: (() => void) | undefined;
  const change = (error?: Error) => {
    failure ??= error;
    settle?.();
  };
  socket.on('data', (bytes) => {
    received += bytes.toString();
    change();
  });
  socket.on('error', change);
  socket.on('close', () => change(new Error('the connection is closed')));
  const connection: LineConnection = {
    async ask(line) {
      socket.write(`${line}\n`);
      while (!received.includes('\n')) {
        if (failure) throw failure;
        await new Promise<void>((resolve) => {
          settle = resolve;
        });
      }
      const [answer = '', ...rest] = received.split('\n');
      received = rest.join('\n');
      if (answer.startsWith('error: ')) throw new Error(answer.slice('error: '.length));
      return answer;
    },
    close: () => socket.destroy(),
  };
  await connection.ask('ping');
  return connection;
}
