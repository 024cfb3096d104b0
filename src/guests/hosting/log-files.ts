import { matchesAnyPath } from '../../backends/docker/containers/data-files.js';
import { LineSplitter } from '../../core/kernel/line-splitter.js';
import { getOrAdd } from '../../core/kernel/maps.js';

const MOST_LINE_BYTES = 2 ** 20;

/** Turns what one process writes to the adapter's `logFiles` into lines, as it is written. */
export function followingLogFiles(
  patterns: readonly string[],
  onLine: (line: string) => void,
): (path: string, bytes: Uint8Array) => void {
  const files = new Map<string, LineSplitter>();
  return (path, bytes) => {
    if (files.has(path) || matchesAnyPath(patterns, path))
      getOrAdd(files, path, () => new LineSplitter(MOST_LINE_BYTES, onLine)).push(Buffer.from(bytes));
  };
}
