import { checkCallback } from './errors.js';
import type { EventLoop } from './loop.js';

// biome-ignore lint/suspicious/noExplicitAny: it takes functions with any parameters
export type AnyFunction = (...args: any[]) => unknown;

/**
 * Wraps a synchronous function in Node's callback style. The work is done at once, and the callback comes later.
 *
 * @param results what the callback gets after the error
 */
export function withCallback(
  loop: EventLoop,
  work: AnyFunction,
  results = (value: unknown, _args: unknown[]): unknown[] => (value === undefined ? [] : [value]),
): AnyFunction {
  return (...args: unknown[]) => {
    const callback = args.pop();
    checkCallback(callback);
    try {
      const value = work(...args);
      loop.complete(() => callback(null, ...results(value, args)));
    } catch (error) {
      // Like Node, throw for an invalid argument, and pass other failures to the callback.
      if (error instanceof TypeError || !(error instanceof Error)) throw error;
      loop.complete(() => callback(error));
    }
  };
}

/** Like {@link withCallback}, but the wrapped function returns a promise. */
export function withPromise(loop: EventLoop, work: AnyFunction): (...args: unknown[]) => Promise<unknown> {
  return (...args) =>
    new Promise((resolve, reject) =>
      withCallback(loop, work)(...args, (error: unknown, value: unknown) => (error ? reject(error) : resolve(value))),
    );
}
