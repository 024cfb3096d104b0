// Prints the same in Node and in the simulator.
const { AsyncLocalStorage } = require('node:async_hooks');
const { EventEmitter, once } = require('node:events');
const { stat } = require('node:fs');
const { Readable, Transform } = require('node:stream');
const timers = require('node:timers/promises');
const { promisify } = require('node:util');

const { log } = console;

async function main() {
  await timers.setTimeout(1);
  await new Promise((resolve) => {
    // Only after I/O do immediates surely come before timers.
    stat('.', () => {
      setTimeout(() => resolve(log('timeout')));
      setImmediate(() => {
        log('immediate');
        process.nextTick(log, 'tick between immediates');
      });
      setImmediate(log, 'second immediate');
      clearImmediate(setImmediate(log, 'never'));
      queueMicrotask(() => log('microtask'));
      process.nextTick(log, 'tick');
    });
  });
  clearTimeout(Number(setTimeout(log, 1, 'never')));
  let rings = 0;
  await new Promise((resolve) =>
    setInterval(function ring() {
      if (++rings === 3) resolve(this.close());
    }, 1),
  );
  for await (const step of timers.setInterval(1, 1)) if (rings++ + step > 5) break;
  log(rings, await promisify(setTimeout)(1, 'value'));
  log(
    await timers
      .setTimeout(1e6, 0, { signal: AbortSignal.timeout(2) })
      .catch((error) => [error.name, error.cause.name]),
  );
  const emitter = new EventEmitter();
  setTimeout(() => emitter.emit('go', 1), 1);
  log(await once(emitter, 'go'));
  const slowly = new Transform({ transform: (chunk, _, done) => setTimeout(done, 1, null, `${chunk}!`) });
  log((await Readable.from(['a', 'b']).pipe(slowly).toArray()).join(''));
  const storage = new AsyncLocalStorage();
  await new Promise((resolve) => storage.run('stored', () => setTimeout(() => resolve(log(storage.getStore())))));
  const before = [performance.now(), process.hrtime.bigint(), Date.now()];
  while (Date.now() < before[2] + 5);
  log(performance.now() - before[0] > 3, process.hrtime.bigint() - before[1] > 3_000_000n);
  log(new Date(0) instanceof Date, new Date(2020, 1, 2).toString(), new (class extends Date {})(5).getTime());
  process.once('uncaughtException', (error) => log('caught', error.message));
  process.once('unhandledRejection', (error) => log('rejected', error.message));
  process.nextTick(() => {
    throw new Error('in a tick');
  });
  await timers.setTimeout(1);
  const shared = new Error('in two ticks');
  process.on('uncaughtException', (error) => log('caught', error.message));
  for (const error of [shared, shared])
    process.nextTick(() => {
      throw error;
    });
  await timers.setTimeout(1);
  process.removeAllListeners('uncaughtException');
  Promise.reject(new Error('alone'));
}

setTimeout(log, 1e6, 'never').unref();
process.on('exit', (code) => log('exit', code));
main();
