// The fact `programHash` is a list. Its last entry, `KIND:HASH`, covers all the code that the nodes load. In the simulator,
// the hashes of the programs' main files or images precede it. Older versions of Assay stored only those.

/**
 * What the last entry covers. `code`: one program or image. `files`: also scripts, jars or the user's libraries.
 * `sources`: what an image is built from. `versions`: the programs before and after an upgrade.
 */
export type HashedCodeKind = 'code' | 'files' | 'sources' | 'versions';

/** `unknown`: a hash is missing, is of another backend, or is an older version's that cannot tell. */
export type ProgramChange = 'same' | 'changed' | 'unknown';

interface Entries {
  readonly kind: HashedCodeKind | undefined;
  readonly code: string | undefined;
  readonly mainFiles: readonly string[];
  /** The hash of a compose file, which is no code. */
  readonly settings: string | undefined;
}

export function parseProgramHash(programHash = ''): Entries {
  const all = programHash.split(', ').filter(Boolean);
  const [last, kind, code] = /^(code|files|sources|versions):(\w+)$/.exec(all.at(-1) ?? '') ?? [];
  const settings = all.find((entry) => entry.includes(' '));
  const mainFiles = all.filter((entry) => entry !== last && entry !== settings);
  return { kind: kind as HashedCodeKind | undefined, code, mainFiles, settings };
}

/** Whether the code has changed between two values of `programHash`, which any version of Assay may have stored. */
export function comparePrograms(stored: string | undefined, today: string | undefined): ProgramChange {
  const [before, now] = [parseProgramHash(stored), parseProgramHash(today)];
  if (before.code !== undefined && before.code === now.code) return 'same';
  if (isHashOfGuests(stored) !== isHashOfGuests(today)) return 'unknown';
  if (before.code && now.code && (before.kind === 'versions') === (now.kind === 'versions')) return 'changed';
  if (!isHashOfGuests(stored)) return 'unknown';
  const kinds = [before.kind, now.kind];
  // A run with upgrades or with more nodes may have further programs.
  const isPart = (part: Entries, whole: Entries): boolean =>
    part.mainFiles.every((hash) => whole.mainFiles.includes(hash));
  if (isPart(before, now) || isPart(now, before)) return kinds.includes('files') ? 'unknown' : 'same';
  // The same sources give an image with another digest each time.
  return kinds.includes('sources') ? 'unknown' : 'changed';
}

/** Whether the code or the compose file is known to have changed. Either changes the events of a seed. */
export function differsAtAll(stored: string | undefined, today: string | undefined): boolean {
  const [before, now] = [parseProgramHash(stored).settings, parseProgramHash(today).settings];
  return comparePrograms(stored, today) === 'changed' || (before !== undefined && now !== undefined && before !== now);
}

/** Whether the hash is of programs in the simulator. */
export function isHashOfGuests(programHash: string | undefined): boolean {
  return parseProgramHash(programHash).mainFiles.length > 0;
}

/** The hash as a sentence shows it. */
export function shortHash(programHash: string): string {
  return programHash.replace(/\b([\da-f]{12})[\da-f]+/g, '$1');
}
