import { requireKnownFields } from '../../core/kernel/known-fields.js';

/**
 * Refuses an option that a ready-made client would ignore. An object whose methods use `this` may have fields of its own.
 *
 * @throws Error naming the option
 */
export function requireOptions<Options extends object>(
  client: string,
  options: Options,
  known: readonly (keyof Options & string)[],
): void {
  const hasState = known.some((name) => /\bthis\b/.test(String(options[name])));
  if (!hasState) requireKnownFields(`the argument of ${client}`, options, known);
}
