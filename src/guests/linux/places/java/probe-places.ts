// The library of the probes stands in for a JVM's classes: its sites have the names of their methods and locks.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { memoizeByFile } from '../../../../backends/build/file-hashes.js';
import { invariant } from '../../../../core/kernel/errors.js';
import type { CodeFunction } from '../../../function-watch.js';
import { Elf } from '../elf.js';
import { type CodeLocations, withEntryIndex } from '../places.js';

/** As in supervisor/java/probes.c. */
export const MAX_PROBES = 2 ** 16;
const SITE_BYTES = 4;

/** The files that lie next to the rewritten copies. */
export const PROBE_FILES = { library: 'libassay-probes.so', list: 'probes.json', jar: 'probe.jar' } as const;

export interface ProbeList {
  /** What begins at each probe, by its number. */
  readonly probes: readonly (readonly CodeFunction[])[];
  /** What is left out, in sentences. */
  readonly limits: readonly string[];
}

/** Takes the library's path on this machine. */
export const probePlacesOf: (library: string) => CodeLocations = memoizeByFile((library) => {
  const { probes, limits }: ProbeList = JSON.parse(readFileSync(join(dirname(library), PROBE_FILES.list), 'utf8'));
  const table = Elf.open(library)?.section('.sites');
  invariant(table, () => `${library} has no sites`);
  const sites = probes.map((functions, at) => ({
    offset: table.offset + at * SITE_BYTES,
    begins: functions.map(({ name }) => name),
    within: [],
    hosts: [],
  }));
  return withEntryIndex({ functions: probes.flat(), sites, limits });
});
