import { z } from 'zod';
import { tallyNameOf } from '../../core/ports/file-operations.js';

const natural = z.number().int().nonnegative();

/** By file operation: how often the nodes made it once the load had begun, and how often one was crashed right after it. */
export const fileOperationsSchema = z.record(z.string(), z.object({ seen: natural, crashes: natural }));

export type FileOperationCounts = z.infer<typeof fileOperationsSchema>;

/** Undefined if all are. */
export function sumOfFileOperations(
  all: readonly (FileOperationCounts | undefined)[],
): FileOperationCounts | undefined {
  if (all.every((counts) => counts === undefined)) return undefined;
  const entries = all.flatMap((counts) => Object.entries(counts ?? {}));
  const known = [...new Set(entries.map(([name]) => name))];
  const sums: FileOperationCounts = {};
  for (const [own, { seen, crashes }] of entries) {
    const name = tallyNameOf(own, known);
    sums[name] = { seen: seen + (sums[name]?.seen ?? 0), crashes: crashes + (sums[name]?.crashes ?? 0) };
  }
  return sums;
}

/** The option `triedFiles` of a run that carries these counts on. */
export function triedFilesOf(counts: FileOperationCounts = {}): Record<string, number> {
  return Object.fromEntries(Object.entries(counts).map(([name, { crashes }]) => [name, crashes]));
}

export function neverTried(counts: FileOperationCounts = {}): string[] {
  return Object.entries(counts).flatMap(([name, { crashes }]) => (crashes === 0 ? name : []));
}
