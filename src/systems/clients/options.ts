import type { ClientContext } from '../../core/contracts/system.js';
import { unknownFields } from '../../core/kernel/unknown-fields.js';

/** Warns of each option that a ready-made client ignores. An object whose methods use `this` may have fields of its own. */
export function warnOfUnknownOptions<Options extends object>(
  context: Pick<ClientContext<unknown>, 'warn'>,
  client: string,
  options: Options,
  known: readonly (keyof Options & string)[],
): void {
  const sentences = unknownFields(`the options of ${client}`, options, known);
  if (sentences.length === 0 || known.some((name) => /\bthis\b/.test(String(options[name])))) return;
  for (const sentence of sentences) context.warn?.(sentence);
}
