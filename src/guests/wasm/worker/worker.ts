// The program of a worker. It runs one guest after another, and passes each of their calls to the simulator's thread.
import { workerData } from 'node:worker_threads';
import { joinChannel, TURN_OWNER } from '../../threads/channel.js';
import { CALL_NAMES, toArguments, WASI_MODULE_NAME } from '../calls/abi.js';
import {
  type Exports,
  endingOf,
  type Global,
  MAX_STACK_FRAMES,
  METER_GLOBALS,
  type WasmExit,
  wasmFramesOf,
  webAssembly,
} from '../engine.js';
import {
  type Call,
  COMMAND_CODE,
  PREFETCH_BYTES,
  PREVIEW_COUNT,
  type WorkerCommand,
  type WorkerSetup,
} from './messages.js';

const { module, fuel } = workerData as WorkerSetup;
const channel = joinChannel();
const imports = {
  [WASI_MODULE_NAME]: Object.fromEntries(CALL_NAMES.map((name, index) => [name, relay.bind(undefined, index)])),
};
let exports: Exports | undefined;
/** Set once the guest is to stop. Its code may catch this error, so every further call throws it again. */
let stop: Error | undefined;

Error.stackTraceLimit = MAX_STACK_FRAMES;
for (let ending: WasmExit | undefined; ; ending = run()) {
  exports = undefined;
  stop = undefined;
  exchange(ending);
}

function exchange(message: unknown): WorkerCommand[] {
  channel.add(message);
  channel.handTo(TURN_OWNER.simulator);
  channel.waitWhile(TURN_OWNER.simulator);
  return channel.takeAll() as WorkerCommand[];
}

/** @throws any error that the guest did not cause; this ends the worker */
function run(): WasmExit {
  try {
    exports = new webAssembly.Instance(module, imports).exports;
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
  const previews = args.slice(0, PREVIEW_COUNT).map((at) => memory.subarray(at, at < 0 ? at : at + PREFETCH_BYTES));
  for (let message: Call | Uint8Array = [index, args, memory.length, previews]; ; ) {
    for (const order of exchange(message)) {
      switch (order[0]) {
        case COMMAND_CODE.store:
          memory.set(order[2], order[1]);
          break;
        case COMMAND_CODE.load:
          message = memory.subarray(order[1], order[1] + order[2]);
          break;
        case COMMAND_CODE.answer:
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
