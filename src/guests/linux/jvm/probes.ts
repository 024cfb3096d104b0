// Keeps the rewritten copies of a JVM's classes in the cache. ../places/java/README.md has the design.
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdtempSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashOfFile, hashOfValue } from '../../../backends/build/file-hashes.js';
import { packageFolder, runsFromSource } from '../../../backends/package-files.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { cachedOnDisk } from '../../../core/modules/disk-cache.js';
import { PROBES_SOURCE } from '../build.js';
import type { FoundFile } from '../places/java/class-path.js';
import { probeJar } from '../places/java/insert-probes.js';
import type { ClassFilter } from '../places/java/own-classes.js';
import { PROBE_FILES } from '../places/java/probe-places.js';
import { instrumentClasses } from '../places/java/rewrite.js';
import { deleteUnused, guestPathInCache, javaCache, markUsed } from './cache.js';

/** An archive of classes is valid only for jars with the same time. */
const MODIFIED = new Date('2020-01-01');

/** What gives a JVM code locations. */
export interface JvmInstrumentation {
  /** Tells these probes from all others. */
  readonly key: string;
  /** For every JVM that loads the copies, also the one that archives them. */
  readonly options: readonly string[];
  /** For every JVM that runs them. */
  readonly runOptions: readonly string[];
  /** Files in the cache, by the path of the node that they cover. */
  readonly copies: Readonly<Record<string, string>>;
}

/** A folder of the cache. Its copies are numbered in the order of `paths`. */
interface Stored {
  readonly key: string;
  readonly paths: readonly string[];
  readonly modules: readonly string[];
  /** Of all its files, by their names. */
  readonly hashes: Readonly<Record<string, string>>;
}

const known = new Map<string, Stored>();

/**
 * Rewrites these files, unless an earlier start has.
 *
 * @param library the build of supervisor/java
 * @throws Error if the cache cannot be written
 */
export function probesOf(files: readonly FoundFile[], choice: ClassFilter, library: string): JvmInstrumentation {
  const make = (): Stored => store(files, choice, library);
  const name = hashOfValue([
    'probes',
    choice,
    files.map((file) => ({ ...file, onMachine: hashOfFile(file.onMachine) })),
  ]);
  // Only a build has one file that changes with all of this code.
  const stored = getOrAdd(known, name, () =>
    runsFromSource()
      ? make()
      : cachedOnDisk([name, hashOfFile(join(packageFolder(), 'dist/src/cli/main.js'))], library, make),
  );
  if (damagedIn(stored).length > 0) make();
  const { key, paths, modules } = stored;
  const folder = folderOf(key);
  markUsed(folder);
  const seen = guestPathInCache(folder);
  return {
    key,
    options: [`-Xbootclasspath/a:${seen}/${PROBE_FILES.jar}`],
    runOptions: [
      `-agentpath:${seen}/${PROBE_FILES.library}`,
      ...modules.map((each) => `--add-reads=${each}=ALL-UNNAMED`),
    ],
    copies: Object.fromEntries(paths.map((path, at) => [path, join(folder, String(at))])),
  };
}

function store(files: readonly FoundFile[], choice: ClassFilter, library: string): Stored {
  const { copies, modules, ...list } = instrumentClasses(files, choice);
  const paths = [...copies.keys()];
  const contents = Object.entries({
    ...Object.fromEntries([...copies.values()].entries()),
    [PROBE_FILES.jar]: probeJar(),
    [PROBE_FILES.list]: JSON.stringify(list),
  });
  // The node sees the key, so it depends neither on the build of Assay nor on the C compiler.
  const hash = createHash('sha256').update(`${process.arch} ${hashOfFile(PROBES_SOURCE)} ${paths} ${modules}`);
  for (const [, content] of contents) hash.update(content);
  const key = hash.digest('hex').slice(0, 16);
  const hashes = Object.fromEntries(
    contents.map(([name, content]) => [name, createHash('sha256').update(content).digest('hex')]),
  );
  const stored: Stored = { key, paths, modules, hashes: { ...hashes, [PROBE_FILES.library]: hashOfFile(library) } };
  if (damagedIn(stored).length === 0) return stored;
  deleteUnused();
  const draft = mkdtempSync(`${folderOf(key)}.`);
  try {
    copyFileSync(library, join(draft, PROBE_FILES.library));
    for (const [name, content] of contents) {
      writeFileSync(join(draft, name), content);
      utimesSync(join(draft, name), MODIFIED, MODIFIED);
    }
    publish(draft, stored);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return stored;
}

function publish(draft: string, stored: Stored): void {
  const folder = folderOf(stored.key);
  try {
    renameSync(draft, folder);
  } catch (error) {
    if (!existsSync(folder)) throw error;
    // Another run was first, or the folder is damaged. Its sound files stay, because nodes may be using them.
    for (const name of damagedIn(stored)) renameSync(join(draft, name), join(folder, name));
  }
}

/** The files that are missing or changed, as after a cleaning of the temporary folder, or a power failure. */
function damagedIn({ key, hashes }: Stored): string[] {
  const folder = folderOf(key);
  return Object.keys(hashes).filter((name) => hashOfFile(join(folder, name)) !== hashes[name]);
}

function folderOf(key: string): string {
  return join(javaCache(), `probes-${key}`);
}
