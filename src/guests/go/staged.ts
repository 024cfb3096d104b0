import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { go } from '../../backends/releases/go.js';
import { copyForBuild, filesAt } from '../../backends/releases/sources.js';
import type { Checkout } from '../../core/contracts/program.js';
import type { LibraryLookup } from './libraries.js';

/** A temporary copy of a Go program, set up to build against another version of its library. */
export interface StagedProgram {
  readonly folder: string;
  /** Flags of `go build`. */
  readonly flags: readonly string[];
  /** Default: the copy's `go.mod` names Debian's packages. */
  readonly lookup?: LibraryLookup;
}

export interface StagedCopy {
  readonly folder: string;
  /** The modules that `go.mod` replaces by folders, with the paths from the copy to their copies. */
  readonly local: readonly { readonly name: string; readonly path: string }[];
}

/** The `go.mod` for the oldest supported version of the library, which names Debian's packages. */
export function oldestGoMod(program: string): string {
  return join(program, existsSync(join(program, 'debian.mod')) ? 'debian.mod' : 'go.mod');
}

/**
 * Copies the program, and the folders named by `replace` in the manifest, which becomes the copy's `go.mod`.
 *
 * @param scratch an empty folder that exists until the build has ended
 */
export function copyProgram(program: string, manifest: string, scratch: string): StagedCopy {
  const folder = join(scratch, 'program');
  copyFolder(program, folder);
  // Those checksums are of another version.
  if (basename(manifest) !== 'go.mod') rmSync(join(folder, 'go.sum'), { force: true });
  const local: StagedCopy['local'][number][] = [];
  const text = readFileSync(manifest, 'utf8').replace(/^replace (\S+) => (\.\S+)/gm, (_, name, from) => {
    const path = `../local-${local.length}`;
    copyFolder(resolve(program, from), join(folder, path));
    local.push({ name, path });
    return `replace ${name} => ${path}`;
  });
  writeFileSync(join(folder, 'go.mod'), text);
  return { folder, local };
}

function copyFolder(from: string, to: string): void {
  copyForBuild(filesAt(from, go), { from, to });
}

/**
 * Rewrites the imports of a copy for one version of its library.
 *
 * @param library the import path of that version, and the text of its package
 * @returns the flags of `go build` that choose the copy's files for it
 */
export function rewriteImports(
  folder: string,
  { imported, variants }: Pick<Checkout, 'imported' | 'variants'>,
  library: { readonly path: string; readonly sources: string },
): string[] {
  const chosen = variants.filter(({ has }) => library.sources.includes(has));
  const standIn = chosen.find(({ imports }) => imports)?.imports;
  const top = basename(imported);
  const importOf = (name: string = top): string =>
    standIn ? `${name} "${standIn}"` : `"${library.path}${name === top ? '' : `/${name}`}"`;
  const spellings = [
    `"${imported}(?:/(\\w+))?"`,
    ...variants.flatMap(({ imports }) => (imports ? `(\\w+) "${imports}"` : [])),
  ];
  for (const file of goFilesIn(folder)) {
    let text = readFileSync(file, 'utf8');
    for (const spelling of spellings)
      text = text.replaceAll(new RegExp(spelling.replaceAll('.', '\\.'), 'g'), (_, name) => importOf(name));
    writeFileSync(file, text);
  }
  return chosen.length > 0 ? [`-tags=${chosen.map(({ tag }) => tag).join(',')}`] : [];
}

export function textOfPackage(folder: string): string {
  return goFilesIn(folder)
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n');
}

function goFilesIn(folder: string): string[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.go') && !name.endsWith('_test.go'))
    .map((name) => join(folder, name));
}
