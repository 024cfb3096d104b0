import { createServer, type Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { hashOfValue } from '../build/file-hashes.js';

const RETRY_MS = 200;

/**
 * Runs `work` while no other thread or process of this machine has a lock of that name. The lock is a socket without a
 * file, so a killed process leaves none behind. Only Linux has those: elsewhere, `work` runs at once.
 */
export async function withLock<Result>(name: string, onWait: () => void, work: () => Promise<Result>): Promise<Result> {
  if (process.platform !== 'linux') return await work();
  for (;;) {
    const lock = await listen(`\0assay-${hashOfValue(name)}`);
    if (lock) return await work().finally(() => lock.close());
    onWait();
    await sleep(RETRY_MS);
  }
}

/** Undefined if the address is taken. */
function listen(address: string): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer((connection) => connection.destroy());
    server.on('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error),
    );
    server.listen(address, () => resolve(server));
  });
}
