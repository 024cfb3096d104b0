import { AsyncResource } from 'node:async_hooks';
import { promisify } from 'node:util';
import { abortError, checkCallback } from './errors.js';
import type { Alarm, EventLoop, Task } from './loop.js';

const LONGEST_MS = 2 ** 31 - 1;

/**
 * The base class of timers and immediates. While one is pending, it keeps the process alive, unless `unref` was called.
 */
abstract class Pending {
  #isHeld = true;
  #isPending = false;
  readonly #loop: EventLoop;

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  abstract close(): this;

  hasRef(): boolean {
    return this.#isHeld;
  }

  ref(): this {
    this.#isHeld = true;
    return this.setPending(this.#isPending);
  }

  unref(): this {
    this.#isHeld = false;
    return this.setPending(this.#isPending);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  protected get loop(): EventLoop {
    return this.#loop;
  }

  protected setPending(isPending: boolean): this {
    this.#isPending = isPending;
    this.#loop.hold(this, isPending && this.#isHeld);
    return this;
  }
}

export class Timeout extends Pending {
  readonly #afterUs: number;
  readonly #ring: Task;
  readonly #number: ((timer: Timeout) => number) | undefined;
  #id: number | undefined;
  #alarm: Alarm | undefined;
  #isClosed = false;

  /** @param how.number gives the timer a number by which it can be cleared */
  constructor(
    loop: EventLoop,
    task: Task,
    ms: unknown,
    how: { repeats?: boolean; number?: (timer: Timeout) => number } = {},
  ) {
    super(loop);
    const resource = new AsyncResource('Timeout');
    this.#afterUs = 1000 * (Number(ms) >= 1 && Number(ms) <= LONGEST_MS ? Math.trunc(Number(ms)) : 1);
    this.#number = how.number;
    this.#ring = () => {
      this.#alarm = undefined;
      if (how.repeats) this.refresh();
      else this.setPending(false);
      resource.runInAsyncScope(task, this);
    };
    this.refresh();
  }

  refresh(): this {
    if (this.#isClosed) return this;
    if (this.#alarm) this.loop.clearAlarm(this.#alarm);
    this.#alarm = this.loop.setAlarm(this.#afterUs, this.#ring);
    return this.setPending(true);
  }

  close(): this {
    if (this.#alarm) this.loop.clearAlarm(this.#alarm);
    this.#isClosed = true;
    return this.setPending(false);
  }

  [Symbol.toPrimitive](): number | undefined {
    this.#id ??= this.#number?.(this);
    return this.#id;
  }
}

class Immediate extends Pending {
  readonly #run: Task;

  constructor(loop: EventLoop, task: Task) {
    super(loop);
    const resource = new AsyncResource('Immediate');
    this.#run = () => {
      this.setPending(false);
      resource.runInAsyncScope(task, this);
    };
    loop.immediates.add(this.#run);
    this.setPending(true);
  }

  close(): this {
    this.loop.immediates.delete(this.#run);
    return this.setPending(false);
  }
}

interface Options {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

/** `node:timers`. */
export function createTimers(loop: EventLoop) {
  const numbered: Timeout[] = [];
  const number = (timer: Timeout) => numbered.push(timer);
  const taskOf = (callback: unknown, args: unknown[]): Task => {
    checkCallback(callback);
    return function (this: unknown) {
      callback.apply(this, args);
    };
  };
  const clear = (timer: unknown) => {
    const found = typeof timer === 'object' ? timer : numbered[Number(timer) - 1];
    if (found instanceof Pending) found.close();
  };
  const promises = createPromises(loop);
  const setTimeout = (callback: unknown, ms?: unknown, ...args: unknown[]) =>
    new Timeout(loop, taskOf(callback, args), ms, { number });
  const setImmediate = (callback: unknown, ...args: unknown[]) => new Immediate(loop, taskOf(callback, args));
  return {
    setTimeout: Object.assign(setTimeout, { [promisify.custom]: promises.setTimeout }),
    setImmediate: Object.assign(setImmediate, { [promisify.custom]: promises.setImmediate }),
    setInterval: (callback: unknown, ms?: unknown, ...args: unknown[]) =>
      new Timeout(loop, taskOf(callback, args), ms, { number, repeats: true }),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
    promises,
  };
}

/** `node:timers/promises`. */
function createPromises(loop: EventLoop) {
  const promised = <T>(start: (done: Task) => Pending, value: T, { signal, ref = true }: Options = {}) =>
    new Promise<T>((resolve, reject) => {
      if (signal?.aborted) return reject(abortError(signal));
      const abort = () => {
        pending.close();
        reject(abortError(signal as AbortSignal));
      };
      const pending = start(() => {
        signal?.removeEventListener('abort', abort);
        resolve(value);
      });
      if (!ref) pending.unref();
      signal?.addEventListener('abort', abort, { once: true });
    });
  const setTimeout = (ms?: number, value?: unknown, options?: Options) =>
    promised((done) => new Timeout(loop, done, ms), value, options);
  const setImmediate = (value?: unknown, options?: Options) =>
    promised((done) => new Immediate(loop, done), value, options);
  async function* setInterval(ms?: number, value?: unknown, { signal, ref = true }: Options = {}) {
    let due = 0;
    let wake = () => {};
    const ring = () => {
      due++;
      wake();
    };
    const timer = new Timeout(loop, ring, ms, { repeats: true });
    if (!ref) timer.unref();
    signal?.addEventListener('abort', ring, { once: true });
    try {
      for (; ; due--) {
        if (due === 0 && !signal?.aborted) await new Promise<void>((resolve) => (wake = resolve));
        if (signal?.aborted) throw abortError(signal);
        yield value;
      }
    } finally {
      timer.close();
      signal?.removeEventListener('abort', ring);
    }
  }
  const scheduler = {
    wait: (ms: number, options?: Options) => setTimeout(ms, undefined, options),
    yield: () => setImmediate(),
  };
  return { setTimeout, setImmediate, setInterval, scheduler };
}
