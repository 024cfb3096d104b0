/** What was thrown, as an error. A value that is no error has no stack, and its error has none either. */
export function asError(thrown: unknown): Error {
  if (thrown instanceof Error) return thrown;
  const error = new Error(textOf(thrown));
  // An error of another realm, such as `node:vm`, is no instance of this realm's class.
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

/** The lines of an error's stack that name a place, without those of Node's own scheduling. */
export function framesOf({ stack }: Error): string[] {
  const isScheduling = /node:(async_hooks|internal\/(process|timers|async_local_storage))/;
  return String(stack)
    .split('\n')
    .filter((line) => /^ {4}at /.test(line) && !isScheduling.test(line));
}

export function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | undefined)?.then === 'function';
}
