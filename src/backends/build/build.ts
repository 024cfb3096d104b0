import { isAbsolute, relative } from 'node:path';
import type { OptionValues } from '../../core/contracts/upgrades.js';
import type { HashedCodeKind } from '../../core/kernel/program-hash.js';
import { hashOfFile, hashOfFiles, hashOfValue } from './file-hashes.js';

/**
 * All the code that a cluster loads: the hash of each part, such as a file, a package or an image, by the name that users
 * see. Options may choose other parts, but never change the hash of a part.
 */
export type CodeHashes = Readonly<Record<string, string>>;

/** Begins the name of a part from which an image is built. */
export const SOURCES_PREFIX = 'the sources of';

export const SYSTEM_LIBRARY_PATH = /^(\/usr)?\/lib(32|64)?\/.*\.so(\.\d+)*$/;

/** The last entry of the fact `programHash`. It does not depend on where the parts lie. */
export function hashOfBuild(build: CodeHashes, upgrades: readonly OptionValues[] = []): string {
  const kind = upgrades.length > 0 ? 'versions' : kindOf(Object.keys(build));
  return `${kind}:${hashOfValue([...new Set(Object.values(build))].sort())}`;
}

function kindOf(names: readonly string[]): HashedCodeKind {
  if (names.some((name) => name.startsWith(SOURCES_PREFIX))) return 'sources';
  return names.filter((name) => !SYSTEM_LIBRARY_PATH.test(name)).length > 1 ? 'files' : 'code';
}

/** A path in the working folder is relative, so that it names the same part on another machine. */
export function partName(path: string): string {
  const inside = relative('.', path);
  return inside.startsWith('..') || isAbsolute(inside) || process.cwd() === '/' ? path : inside || '.';
}

/** One part for each of these files or folders. */
export function buildPartsOf(filesByPath: ReadonlyMap<string, readonly string[]>, prefix = ''): CodeHashes {
  const hashOf = (path: string, files: readonly string[]): string =>
    files[0] === path ? hashOfFile(path) : hashOfFiles(path, files);
  return Object.fromEntries([...filesByPath].map(([path, files]) => [prefix + partName(path), hashOf(path, files)]));
}

export const SCRIPT_EXTENSION = /\.(py|[cm]?[jt]s|rb|p[lm]|lua|php|exs?|erl|clj|groovy|java|tcl)$/;

/** The scripts among the files that an adapter writes. A shell script there counts as part of the command line. */
export function scriptsAmong(files: Readonly<Record<string, string>> = {}): CodeHashes {
  const scripts = Object.entries(files).filter(
    ([path, text]) => SCRIPT_EXTENSION.test(path) || /^#!(?!.*sh\b)/.test(text),
  );
  // Options may change the text, so the name has its hash.
  return Object.fromEntries(
    scripts.map(([path, text]) => [`${path} (${hashOfValue(text).slice(0, 8)})`, hashOfValue(text)]),
  );
}
