// The program of a worker. It runs one guest after another, and passes each of their calls to the simulator's thread.
import { workerData } from 'node:worker_threads';
import { joinChannel, SIDE } from '../../threads/channel.js';
import { CALL_NAMES, toArguments, WASI_MODULE_NAME } from '../calls/abi.js';
import {
  type Ending,
  type Exports,
  endingOf,
  engine,
  type Global,
  MAX_STACK_FRAMES,
  METER_GLOBALS,
  wasmFramesOf,
} from '../engine.js';
import { type Call, ORDER, type Order, PREVIEW_BYTES, PREVIEW_COUNT, type Setup } from './messages.js';

const { module, fuel } = workerData as Setup;
const channel = joinChannel();
const imports = {
  [WASI_MODULE_NAME]: Object.fromEntries(CALL_NAMES.map((name, index) => [name, relay.bind(undefined, index)])),
};
let exports: Exports | undefined;
/** Set once the guest is to stop. Its code may catch this error, so every further call throws it again. */
let stop: Error | undefined;

Error.stackTraceLimit = MAX_STACK_FRAMES;
for (let ending: Ending | undefined; ; ending = run()) {
  exports = undefined;
  stop = undefined;
  exchange(ending);
}

function exchange(message: unknown): Order[] {
  channel.add(message);
  channel.handTo(SIDE.simulator);
  channel.waitWhile(SIDE.simulator);
  return channel.takeAll() as Order[];
}

/** @throws any error that the guest did not cause; this ends the worker */
function run(): Ending {
  try {
    exports = new engine.Instance(module, imports).exports;
    exports._start();
    return { kind: 'returned' };
  } catch (thrown) {
    if (stop !== undefined) return { kind: 'spun', message: '', stack: wasmFramesOf(stop) };
    const ending = endingOf(thrown, exports);
    if (ending === undefined) throw thrown;
    return ending;
  }
}

function relay(index: number, ...raw: (number | bigint)[]): number {
  if (stop !== undefined) throw stop;
  // Use an empty memory if the call comes from the module's start function, which runs before the memory is exported.
  const memory = exports === undefined ? new Uint8Array() : new Uint8Array(exports.memory.buffer);
  const args = toArguments(raw);
  const previews = args.slice(0, PREVIEW_COUNT).map((at) => memory.subarray(at, at < 0 ? at : at + PREVIEW_BYTES));
  for (let message: Call | Uint8Array = [index, args, memory.length, previews]; ; ) {
    for (const order of exchange(message)) {
      switch (order[0]) {
        case ORDER.store:
          memory.set(order[2], order[1]);
          break;
        case ORDER.load:
          message = memory.subarray(order[1], order[1] + order[2]);
          break;
        case ORDER.answer:
          if (order[2] && exports?.[METER_GLOBALS.fuel] !== undefined)
            (exports[METER_GLOBALS.fuel] as Global).value = fuel;
          return order[1];
        default:
          stop = new Error('stopped');
          throw stop;
      }
    }
  }
}
