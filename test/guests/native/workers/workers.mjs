// As workers.c, with worker threads and the thread pool.
import { randomInt } from 'node:crypto';
import { stat, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { isMainThread, Worker, workerData } from 'node:worker_threads';

if (isMainThread) {
  const server = createServer((socket) => socket.on('data', (bytes) => process.stdout.write(bytes)));
  server.listen(7000).unref();
  for (const name of ['a', 'b', 'c']) new Worker(new URL(import.meta.url), { workerData: name });
} else {
  const connection = connect(7000, 'localhost');
  for (let round = 0; round < 10; round++) {
    await setTimeout(randomInt(50));
    await writeFile(workerData, '.');
    connection.write(`${workerData} ${Math.random()} ${performance.now()} ${(await stat(workerData)).mtimeMs}\n`);
  }
  connection.end();
}
