import type { Limits } from '../limits.js';
import { CALL_NAMES, type CallName, toArguments, WASI_MODULE_NAME, WOULD_BLOCK } from './calls/abi.js';
import { Memory } from './calls/memory.js';
import {
  type CompiledModule,
  type Exports,
  endingOf,
  type Global,
  MAX_STACK_FRAMES,
  METER_GLOBALS,
  PAGE_BYTES,
  type WasmExit,
  wasmFramesOf,
  webAssembly,
} from './engine.js';
import { CALL_LIMIT_REACHED, type CallHandler, type Executor } from './executor.js';
import { GO_EXPORT_NAMES, PAUSE_GLOBAL_INDEX } from './module/go.js';

/** An instance whose memory has grown beyond this is not reused, because WebAssembly memory cannot shrink. */
const LARGEST_KEPT_BYTES = 128 * 2 ** 20;

/**
 * The fast path for Go: its code runs on the simulator's thread, and blocks by unwinding its stack, as it does to
 * switch goroutines. Instances of ended processes are reused.
 */
export function unwindingExecutor(module: CompiledModule, limits: Limits): () => Executor {
  const pool: Pool = { idle: [], image: undefined };
  return () => pool.idle.pop() ?? new GoInstance(module, limits, pool);
}

interface Pool {
  readonly idle: GoInstance[];
  /** The memory of a new instance, without the zeros at its end. */
  image: Uint8Array | undefined;
}

/** Thrown to abandon a guest that has exited or is spinning. It unwinds the guest's code, which cannot catch it. */
class Abandoned extends Error {
  constructor(readonly hasSpun: boolean) {
    super();
  }
}

class GoInstance extends Memory implements Executor {
  readonly memory: Memory = this;
  private readonly exports: Exports;
  private readonly globals: readonly { readonly global: Global<unknown>; readonly initial: unknown }[];
  private readonly pause: Global;
  private readonly fuel: Global;
  private readonly wrapperIndex: Global;
  private whole: Uint8Array;
  private answer: CallHandler | undefined;
  /** The result to return when a resumed wrapper repeats its call. */
  private result: number | undefined;
  private isSuspended = false;
  private isUsed = false;

  constructor(
    module: CompiledModule,
    private readonly limits: Limits,
    private readonly pool: Pool,
  ) {
    super();
    const calls = CALL_NAMES.map((name) => [name, (...args: (number | bigint)[]) => this.call(name, args)]);
    this.exports = new webAssembly.Instance(module, { [WASI_MODULE_NAME]: Object.fromEntries(calls) }).exports;
    this.whole = new Uint8Array(this.exports.memory.buffer);
    this.pause = this.exports[GO_EXPORT_NAMES.global(PAUSE_GLOBAL_INDEX)] as Global;
    this.fuel = this.exports[METER_GLOBALS.fuel] as Global;
    this.wrapperIndex = this.exports[METER_GLOBALS.scratch] as Global;
    this.globals = [
      ...Object.values(METER_GLOBALS),
      ...Array.from({ length: PAUSE_GLOBAL_INDEX + 1 }, (_, index) => GO_EXPORT_NAMES.global(index)),
    ]
      .map((name) => this.exports[name] as Global<unknown>)
      .map((global) => ({ global, initial: global.value }));
    pool.image ??= this.whole.slice(0, this.whole.findLastIndex((byte) => byte !== 0) + 1);
  }

  proceed(answer: CallHandler, errno: number | undefined): WasmExit | undefined {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = MAX_STACK_FRAMES;
    this.answer = answer;
    this.result = errno;
    this.isSuspended = false;
    try {
      if (errno === undefined) this.start();
      else this.resume();
      return this.isSuspended ? undefined : { kind: 'returned' };
    } catch (thrown) {
      if (thrown instanceof Abandoned)
        return thrown.hasSpun ? { kind: 'spun', message: '', stack: wasmFramesOf(thrown) } : undefined;
      const ending = endingOf(thrown, this.exports);
      if (ending === undefined) throw thrown;
      return ending;
    } finally {
      this.answer = undefined;
      Error.stackTraceLimit = stackTraceLimit;
    }
  }

  release(): void {
    if (this.size <= LARGEST_KEPT_BYTES) this.pool.idle.push(this);
  }

  private start(): void {
    if (this.isUsed) {
      const image = this.pool.image as Uint8Array;
      this.bytes.set(image);
      this.bytes.fill(0, image.length, (this.exports[METER_GLOBALS.pages] as Global).value * PAGE_BYTES);
      for (const { global, initial } of this.globals) global.value = initial;
    }
    this.isUsed = true;
    this.exports._start();
  }

  private resume(): void {
    const wrapper = this.exports[GO_EXPORT_NAMES.wrapper(this.wrapperIndex.value)] as (block: number) => number;
    this.fuel.value = this.limits.fuel;
    wrapper(0);
    (this.exports[GO_EXPORT_NAMES.loop] as () => void)();
  }

  private call(name: CallName, args: (number | bigint)[]): number {
    const errno = this.result ?? (this.answer as CallHandler)(name, toArguments(args));
    this.result = undefined;
    if (errno >= 0) return errno;
    if (errno !== WOULD_BLOCK || name === 'proc_exit') throw new Abandoned(errno === CALL_LIMIT_REACHED);
    this.isSuspended = true;
    this.pause.value = 1;
    return 0;
  }

  /**
   * A view of the guest's memory. It is recreated after the memory has grown, because growing detaches the old view.
   */
  private get bytes(): Uint8Array {
    if (this.whole.length === 0) this.whole = new Uint8Array(this.exports.memory.buffer);
    return this.whole;
  }

  protected get size(): number {
    return this.bytes.length;
  }

  protected load(at: number, length: number): Uint8Array {
    return this.bytes.subarray(at, at + length);
  }

  protected store(at: number, bytes: Uint8Array): void {
    this.bytes.set(bytes, at);
  }
}
