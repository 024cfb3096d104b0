// The entry point of a worker. It runs one process after another on its own event loop, so that Node's streams,
// readline and HTTP work unchanged: their ticks and microtasks are all drained before the guest waits.
import process from 'node:process';
import { setImmediate } from 'node:timers';
import { receiveMessageOnPort, workerData } from 'node:worker_threads';
import { joinChannel } from '../../threads/channel.js';
import type { ProgramFiles } from '../code.js';
import { CompiledProgram } from '../node/compiled.js';
import { GlobalsSnapshot } from '../node/globals-snapshot.js';
import { Runtime } from '../node/runtime.js';
import type { WorkerSetup } from './messages.js';
import { nextAnswer } from './next-answer.js';

const { port } = workerData as WorkerSetup;
const channel = joinChannel();
// Touch `Response` so that Node loads it now. Node loads it lazily and reads the clock while doing so, which would
// advance a guest's time on a fresh worker but not on a reused one.
void globalThis.Response;
const realm = new GlobalsSnapshot();
let compiled: CompiledProgram;
let runtime: Runtime | undefined;

process.on('uncaughtException', (error) => {
  if (runtime) return runtime.escape(error);
  process.removeAllListeners('uncaughtException');
  process.nextTick(() => {
    throw error;
  });
});
process.on('unhandledRejection', (reason, promise) => runtime?.unhandled(reason, promise));
setImmediate(next);

function next(): void {
  runtime = undefined;
  channel.add(realm.restore());
  const first = nextAnswer(channel);
  const code = receiveMessageOnPort(port)?.message as ProgramFiles | undefined;
  if (code) compiled = new CompiledProgram(code);
  runtime = new Runtime(channel, first, compiled);
  runtime.run(next);
}
