import type { Outcome } from '../../core/history/events.js';

/**
 * Recognizes errors after which an operation surely had no effect and never will: texts that occur in the error's code or
 * message (`['READONLY', 'not the leader']`), or a function.
 */
export type SurelyNot<Context extends readonly unknown[] = []> =
  | readonly string[]
  | ((error: unknown, ...context: Context) => boolean);

/**
 * Runs the work and turns what it throws into an outcome: `fail` if `surelyNot` recognizes the error, otherwise `info`.
 * After an error that `surelyNot` does not recognize, the operation may have been executed.
 *
 * @example return attempt(async () => outcomes.ok(await redis.incr(key)), ['READONLY', 'LOADING']);
 */
export async function attempt<Result extends Outcome>(
  work: () => Result | Promise<Result>,
  surelyNot: SurelyNot = [],
): Promise<Result | Outcome> {
  try {
    return await work();
  } catch (error) {
    return { type: isDefiniteFailure(surelyNot, error) ? 'fail' : 'info', error: errorText(error) };
  }
}

export function isDefiniteFailure<Context extends readonly unknown[]>(
  surelyNot: SurelyNot<Context>,
  error: unknown,
  ...context: Context
): boolean {
  if (typeof surelyNot === 'function') return surelyNot(error, ...context);
  const text = errorText(error);
  return surelyNot.some((each) => text.includes(each));
}

/** The error's code and message. Node's `AggregateError` has a code but no message. */
export function errorText(error: unknown): string {
  if (!(error instanceof Error)) return typeof error === 'string' ? error : (JSON.stringify(error) ?? String(error));
  const code = 'code' in error && error.code !== undefined ? String(error.code) : '';
  if (error.message.includes(code)) return error.message || error.name;
  return error.message ? `${code}: ${error.message}` : code;
}
