// The program of a worker. It runs one guest after another, and passes each of their calls to the simulator's thread.
import { workerData } from 'node:worker_threads';
import { CALL_NAMES, toArguments, WASI } from '../calls/abi.js';
import {
  type Ending,
  type Exports,
  endingOf,
  engine,
  type Global,
  METER,
  STACK_FRAMES,
  wasmFramesOf,
} from '../engine.js';
import { Channel, ORDER, PREVIEW_BYTES, PREVIEWS, REPORT, type Setup, SIMULATOR, WORKER } from './channel.js';

const { module, fuel, shared, port } = workerData as Setup;
const channel = new Channel(shared);
const imports = { [WASI]: Object.fromEntries(CALL_NAMES.map((name, index) => [name, relay.bind(undefined, index)])) };
let exports: Exports | undefined;
/** Set once the guest is to stop. Its code may catch this error, so every further call throws it again. */
let stop: Error | undefined;

Error.stackTraceLimit = STACK_FRAMES;
for (;;) {
  channel.send(SIMULATOR, REPORT.idle);
  channel.wait(WORKER);
  port.postMessage(run());
  exports = undefined;
  stop = undefined;
}

function run(): Ending | string {
  try {
    exports = new engine.Instance(module, imports).exports;
    exports._start();
    return { kind: 'returned' };
  } catch (thrown) {
    if (stop !== undefined) return { kind: 'spun', message: '', stack: wasmFramesOf(stop) };
    return endingOf(thrown, exports) ?? String(thrown);
  }
}

function relay(call: number, ...args: (number | bigint)[]): number {
  if (stop !== undefined) throw stop;
  // A module's start function runs before its memory is exported.
  const memory = exports === undefined ? new Uint8Array() : new Uint8Array(exports.memory.buffer);
  for (const [index, value] of toArguments(args).entries()) {
    channel.args[index] = value;
    if (index < PREVIEWS && value >= 0)
      channel.previews.set(memory.subarray(value, value + PREVIEW_BYTES), index * PREVIEW_BYTES);
  }
  channel.set('memorySize', memory.length);
  channel.send(SIMULATOR, REPORT.call, call, args.length);
  for (;;) {
    channel.wait(WORKER);
    store(memory);
    const first = channel.get('first');
    const second = channel.get('second');
    switch (channel.get('kind')) {
      case ORDER.answer:
        if (second === 1 && exports?.[METER.fuel] !== undefined) (exports[METER.fuel] as Global).value = fuel;
        return first;
      case ORDER.load:
        channel.data.set(memory.subarray(first, first + second));
        channel.send(SIMULATOR, REPORT.loaded);
        break;
      default:
        stop = new Error('stopped');
        throw stop;
    }
  }
}

function store(memory: Uint8Array): void {
  const { data, dataView } = channel;
  for (let at = 0; at < channel.get('storedBytes'); ) {
    const end = at + 8 + dataView.getUint32(at + 4);
    memory.set(data.subarray(at + 8, end), dataView.getUint32(at));
    at = end;
  }
}
