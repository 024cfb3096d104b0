/** Converts any thrown value to an `Error`. If the value has no stack, the result has none either. */
export function asError(thrown: unknown): Error {
  if (thrown instanceof Error) return thrown;
  const error = new Error(textOf(thrown));
  // Copy the stack: an error from another realm, such as `node:vm`, fails `instanceof Error` but has one.
  error.stack = String(Object(thrown).stack ?? '');
  return error;
}

function textOf(thrown: unknown): string {
  if (typeof thrown !== 'object' || thrown === null) return String(thrown);
  if ('message' in thrown && typeof thrown.message === 'string') return thrown.message;
  try {
    return JSON.stringify(thrown);
  } catch {
    return 'an object that is no Error';
  }
}

/** The frames of an error's stack, without those of Node's own scheduling. */
export function framesOf({ stack }: Error): string[] {
  const isScheduling = /node:(async_hooks|internal\/(process|timers|async_local_storage))/;
  return String(stack)
    .split('\n')
    .filter((line) => /^ {4}at /.test(line) && !isScheduling.test(line));
}

export function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | undefined)?.then === 'function';
}

/** The result of `work`, or undefined if it throws. For work whose failure is an answer, whatever its reason. */
export function tryOrUndefined<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
