import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageFolder } from '../../backends/package-files.js';
import { AssayError } from '../../core/kernel/errors.js';
import { asError, framesOf } from '../../core/kernel/thrown.js';

/**
 * The frames of a thrown value, down to the last one that is not Assay's own. If Assay has refused a plugin's input, only the
 * plugin's frames matter.
 */
export function pluginStack(thrown: unknown): string[] {
  const frames = framesOf(asError(thrown));
  if (thrown instanceof AssayError) return frames.filter((frame) => usersFileOf(frame) !== undefined);
  return frames.slice(0, frames.findLastIndex((frame) => usersFileOf(frame) !== undefined) + 1);
}

/** The message of an error. If a plugin's exception caused it, its stack follows. */
export function withPluginStack({ code, message, cause }: AssayError): string {
  return [message, ...(code === 'plugin' && cause !== undefined ? pluginStack(cause) : [])].join('\n');
}

/**
 * Blames a plugin for an exception whose stack includes the user's code, or that is not an `Error`: Assay throws only
 * `Error`s.
 */
export function asPluginError(thrown: unknown): AssayError | undefined {
  if (thrown instanceof AssayError) return thrown;
  const error = asError(thrown);
  const file = framesOf(error).map(usersFileOf).findLast(Boolean);
  if (file === undefined && thrown instanceof Error) return undefined;
  const plugin = file === undefined ? 'a plugin' : `the plugin ${relative('', file)}`;
  return new AssayError('plugin', `${plugin} threw: ${error.message}`, undefined, { cause: error });
}

function usersFileOf(frame: string): string | undefined {
  const [, place] = /(?:at (?:async )?|\()((?:file:\/\/|\/|[A-Z]:\\).*?):\d+:\d+\)?$/.exec(frame) ?? [];
  if (place === undefined || /[/\\]node_modules[/\\]/.test(place)) return undefined;
  const file = place.startsWith('file:') ? fileURLToPath(place) : place;
  const isAssays = (folder: string) => !relative(join(packageFolder(), folder), file).startsWith('..');
  return ['src', 'dist', 'workloads', 'nemeses'].some(isAssays) ? undefined : file;
}
