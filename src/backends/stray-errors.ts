import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import type { Clock } from '../core/ports/clock.js';

/**
 * Tracks the promises and timers that a piece of user code creates, and receives their stray errors: unhandled
 * rejections and exceptions in callbacks. Node would otherwise exit on them.
 */
export class AsyncErrorOwner {
  /** Number of its callbacks that Node has not called yet. */
  pending = 0;
  /** Whether the code has called `setTimeout` or `setInterval`. This is tracked only if `onAsync` is given. */
  hasSetTimer = false;
  /** The clock that its timers follow: see `virtual-timers.ts`. Default: real time. */
  clock: Clock | undefined;

  /** @param onAsync called when the code makes or settles a promise, or leaves a callback with Node */
  constructor(
    readonly onStray: (error: unknown) => void,
    readonly onAsync?: () => void,
  ) {}

  /**
   * Runs `call` as this owner's code. With `onAsync`, the first call installs an async hook, which slows all promises
   * of this thread from then on.
   */
  run<T>(call: () => T): T {
    if (!isListening) listen();
    if (!isFollowing && this.onAsync) followCallbacks();
    return owners.run(this, call);
  }
}

const owners = new AsyncLocalStorage<AsyncErrorOwner>();
let isListening = false;
let isFollowing = false;

/** Node's names for callbacks that it calls once. */
const CALLBACKS = new Set(['Timeout', 'Immediate', 'TickObject', 'Microtask', 'FSREQCALLBACK', 'FSREQPROMISE']);

/**
 * The owner of the `queueMicrotask` callback that has just ended. Node reports such a callback's error only after
 * leaving its async context.
 */
let ofMicrotask: AsyncErrorOwner | undefined;

/** The owner of the code that is running. */
export function currentErrorOwner(): AsyncErrorOwner | undefined {
  return owners.getStore();
}

/** The owner of the current error. Call it in a listener of `uncaughtException`. */
export function ownerOfError(): AsyncErrorOwner | undefined {
  return owners.getStore() ?? ofMicrotask;
}

function listen(): void {
  isListening = true;
  for (const event of ['unhandledRejection', 'uncaughtException']) {
    const deliver = (error: unknown): void => {
      const owner = event === 'unhandledRejection' ? owners.getStore() : ownerOfError();
      if (owner) owners.exit(() => owner.onStray(error));
      else if (process.listenerCount(event) === 1) {
        // There is no other listener, so rethrow the error for Node's default handling.
        if (event === 'unhandledRejection') throw error;
        process.off(event, deliver);
        process.nextTick(() => {
          throw error;
        });
      }
    };
    process.on(event, deliver);
  }
}

function followCallbacks(): void {
  isFollowing = true;
  const pending = new Map<number, { readonly owner: AsyncErrorOwner; readonly type: string }>();
  createHook({
    init(id, type) {
      const owner = owners.getStore();
      if (owner?.onAsync === undefined) return;
      owner.onAsync();
      owner.hasSetTimer ||= type === 'Timeout';
      if (!CALLBACKS.has(type)) return;
      pending.set(id, { owner, type });
      owner.pending++;
    },
    promiseResolve: () => owners.getStore()?.onAsync?.(),
    before() {
      ofMicrotask = undefined;
    },
    after(id) {
      const ended = pending.get(id);
      if (ended === undefined) return;
      pending.delete(id);
      ended.owner.pending--;
      if (ended.type === 'Microtask') ofMicrotask = ended.owner;
    },
  }).enable();
}
