/** Adds a `code` to an error, as on Node's own errors. */
export function withErrorCode<E extends Error>(error: E, code: string, details: object = {}): E {
  return Object.assign(error, { code }, details);
}

export function checkCallback(callback: unknown): asserts callback is (...args: unknown[]) => void {
  if (typeof callback === 'function') return;
  const message = `The "callback" argument must be of type function. Received ${typeof callback}`;
  throw withErrorCode(new TypeError(message), 'ERR_INVALID_ARG_TYPE');
}

export function abortError({ reason }: AbortSignal): Error {
  return withErrorCode(new Error('The operation was aborted', { cause: reason }), 'ABORT_ERR', { name: 'AbortError' });
}
