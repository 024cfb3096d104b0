import { traitsByName } from '../../core/contracts/traits.js';
import { shellQuote } from '../../core/kernel/quote.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import type { RunRecord } from '../store/run-record.js';

/** Whether a replay has the same events as the run, so that `assay debug` can stop at a moment that the report shows. */
export function canDebug({ options, reproduced }: RunRecord): boolean {
  return traitsByName(options.backend).replayable && reproduced !== false;
}

/** `assay debug` for a run that has recorded its own folder, as a shrunk run does. */
export function debugCommand(run: RunRecord): string | undefined {
  const [, folder, closingQuote] = /^npx --no assay replay (.+)[/\\]schedule\.json('?)$/.exec(run.replay) ?? [];
  return canDebug(run) && folder ? `npx --no assay debug ${folder}${closingQuote}` : undefined;
}

/**
 * The argument that names a run in a command. The id is enough in the default folder, `results`. Elsewhere the path comes
 * from the page's own URL: the file cannot contain the path, because `assay verify` renders it again in any folder.
 *
 * @param served the folder of results, if `assay serve` has told it
 */
export function runArgument(
  id: string,
  { protocol, pathname }: { protocol: string; pathname: string },
  served?: string,
): string {
  if (served !== undefined) return shellQuote(`${served}/${id}`);
  const parts = protocol === 'file:' ? (tryOrUndefined(() => decodeURIComponent(pathname))?.split('/') ?? []) : [];
  const [results, folder] = parts.slice(-3);
  if (results === 'results' || (folder !== id && folder !== 'latest')) return shellQuote(id);
  // On Windows, a URL has a slash before the drive letter.
  return shellQuote([...parts.slice(0, -2), id].join('/').replace(/^\/(?=[a-z]:)/i, ''));
}
