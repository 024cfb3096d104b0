import type { Limits } from '../limits.js';
import { CALL_NAMES, type CallName, toArguments, WAITS, WASI } from './calls/abi.js';
import { Memory } from './calls/memory.js';
import {
  type CompiledModule,
  type Ending,
  type Exports,
  endingOf,
  engine,
  type Global,
  METER,
  PAGE_BYTES,
  STACK_FRAMES,
  wasmFramesOf,
} from './engine.js';
import { type Answer, type Executor, STOPS } from './executor.js';
import { GO, PAUSE } from './module/go.js';

/** An instance whose memory has grown beyond this is not reused, because WebAssembly memory cannot shrink. */
const LARGEST_KEPT_BYTES = 128 * 2 ** 20;

/**
 * The fast path for Go: its code runs on the simulator's thread, and blocks by unwinding its stack, as it does to
 * switch goroutines. Instances of ended processes are reused.
 */
export function byUnwinding(module: CompiledModule, limits: Limits): () => Executor {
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
  private answer: Answer | undefined;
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
    this.exports = new engine.Instance(module, { [WASI]: Object.fromEntries(calls) }).exports;
    this.whole = new Uint8Array(this.exports.memory.buffer);
    this.pause = this.exports[GO.global(PAUSE)] as Global;
    this.fuel = this.exports[METER.fuel] as Global;
    this.wrapperIndex = this.exports[METER.scratch] as Global;
    this.globals = [...Object.values(METER), ...Array.from({ length: PAUSE + 1 }, (_, index) => GO.global(index))]
      .map((name) => this.exports[name] as Global<unknown>)
      .map((global) => ({ global, initial: global.value }));
    pool.image ??= this.whole.slice(0, this.whole.findLastIndex((byte) => byte !== 0) + 1);
  }

  proceed(answer: Answer, errno: number | undefined): Ending | undefined {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = STACK_FRAMES;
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
      this.bytes.fill(0, image.length, (this.exports[METER.pages] as Global).value * PAGE_BYTES);
      for (const { global, initial } of this.globals) global.value = initial;
    }
    this.isUsed = true;
    this.exports._start();
  }

  private resume(): void {
    const wrapper = this.exports[GO.wrapper(this.wrapperIndex.value)] as (block: number) => number;
    this.fuel.value = this.limits.fuel;
    wrapper(0);
    (this.exports[GO.loop] as () => void)();
  }

  private call(name: CallName, args: (number | bigint)[]): number {
    const errno = this.result ?? (this.answer as Answer)(name, toArguments(args));
    this.result = undefined;
    if (errno >= 0) return errno;
    if (errno !== WAITS || name === 'proc_exit') throw new Abandoned(errno === STOPS);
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
