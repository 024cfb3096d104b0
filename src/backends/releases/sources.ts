import { chmodSync, copyFileSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { isFile, makeFolder, statOf } from '../../core/reading/files.js';
import type { BuildTool } from './tool.js';

/** The files that a build may read. */
export interface Sources {
  /** The nearest folder that contains all of `copied`. */
  readonly root: string;
  /** The files in the program's folder, and the files that these name by relative paths. */
  readonly copied: readonly string[];
  /** The files that are named by absolute paths. They need no copy, because a copied program still finds them. */
  readonly inPlace: readonly string[];
}

const NO_SOURCES = /^(\.git|\.hg|\.svn|\.jj|node_modules|__pycache__)$/;

/** These files mark the results of Assay, which change with every run, and the caches of tools. */
const RESULT_FILES = ['run.json', 'campaign.json', 'bug.json', 'CACHEDIR.TAG'];

export function sourcesOf(folder: string, tool: BuildTool): Sources {
  const [copied, inPlace] = [new Set(filesAt(folder, tool)), new Set<string>()];
  const seen = new Set([folder]);
  for (const files of [copied, inPlace]) {
    // The loop also visits the files that it adds.
    for (const file of files) {
      for (const path of tool.pathsNamedIn(file)) {
        const place = resolve(dirname(file), path);
        if (seen.has(place)) continue;
        seen.add(place);
        for (const each of filesAt(place, tool)) (isAbsolute(path) ? inPlace : files).add(each);
      }
    }
  }
  const isRoot = (each: string): boolean => [...copied].every((file) => isInside(file, each));
  return { root: [folder, ...foldersAbove(folder)].find(isRoot) ?? folder, copied: [...copied], inPlace: [...inPlace] };
}

export function isInside(path: string, folder: string): boolean {
  return relative(folder, path).split(sep)[0] !== '..';
}

/** The parent folders, the nearest first. They end below `node_modules`: an installed package is no part of the project. */
export function foldersAbove(folder: string): string[] {
  const parent = dirname(folder);
  return parent === folder || basename(parent) === 'node_modules' ? [] : [parent, ...foldersAbove(parent)];
}

/** A file, or those in a folder. It follows links, and leaves out version control and what builds and runs have left. */
export function filesAt(path: string, tool: BuildTool, above: readonly string[] = []): string[] {
  const status = statOf(path);
  if (!status?.isDirectory()) return status?.isFile() ? [path] : [];
  const real = realpathSync(path);
  if (above.some((folder) => isInside(folder, real))) return [];
  const names = tryOrUndefined(() => readdirSync(path)) ?? [];
  if (above.length > 0 && names.some((name) => RESULT_FILES.includes(name))) return [];
  const isOutput = (name: string): boolean => name === tool.outputFolder && isFile(join(path, tool.manifest));
  return names
    .filter((name) => !NO_SOURCES.test(name) && !isOutput(name))
    .flatMap((name) => filesAt(join(path, name), tool, [...above, real]));
}

/** Copies files from one folder to another. The copies are writable even if the originals are not, as in a package store. */
export function copyForBuild(files: readonly string[], { from, to }: { from: string; to: string }): void {
  for (const file of files) {
    const copy = join(to, relative(from, file));
    makeFolder(dirname(copy));
    copyFileSync(file, copy);
    chmodSync(copy, statSync(file).mode | 0o600);
  }
}
