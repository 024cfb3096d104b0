import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { inject } from 'vitest';
import { PACKAGE_ROOT } from './program.js';

const MANIFEST: { files: string[]; bin: { assay: string }; dependencies: Record<string, string> } = JSON.parse(
  readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8'),
);

/** Puts the file that `npm pack` makes into a folder. Packing takes seconds, so the tests share one. */
export async function packInto(folder: string): Promise<void> {
  const shared = join(inject('sharedFolder'), 'package');
  if (!existsSync(shared)) {
    const aside = mkdtempSync(`${shared}-`);
    // Skip the scripts, because the global set-up has already built the program.
    await execa('npm', ['pack', '--ignore-scripts', '--pack-destination', aside], { cwd: PACKAGE_ROOT });
    try {
      renameSync(aside, shared);
    } catch (error) {
      // Ignore the error if another test created the shared folder first.
      if (!existsSync(shared)) throw error;
    }
  }
  for (const name of readdirSync(shared)) copyFileSync(join(shared, name), join(folder, name));
}
/**
 * Installs Assay in a fraction of the time that npm takes to pack it: copies the files that `package.json` lists, and
 * links the command and the dependencies.
 */
export function installCopy(folder: string): void {
  const placeOf = (...path: string[]) => {
    const place = join(folder, 'node_modules', ...path);
    mkdirSync(dirname(place), { recursive: true });
    return place;
  };
  for (const file of listedFiles()) copyFileSync(join(PACKAGE_ROOT, file), placeOf('assay', file));
  symlinkSync(placeOf('assay', MANIFEST.bin.assay), placeOf('.bin/assay'));
  for (const name of Object.keys(MANIFEST.dependencies)) {
    symlinkSync(join(PACKAGE_ROOT, 'node_modules', name), placeOf(name));
  }
}

/** The files of the package according to `files` in `package.json`. A test compares them with those that npm packs. */
export function listedFiles(): string[] {
  const globs = ['package.json', ...MANIFEST.files];
  const listed = globs.filter((glob) => !glob.startsWith('!')).map(patternOf);
  const leftOut = globs.filter((glob) => glob.startsWith('!')).map((glob) => patternOf(glob.slice(1)));
  return filesIn('').filter(
    (file) => listed.some((pattern) => pattern.test(file)) && !leftOut.some((pattern) => pattern.test(file)),
  );
}

function filesIn(folder: string): string[] {
  return readdirSync(join(PACKAGE_ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    if (entry.isFile()) return folder + entry.name;
    return entry.isDirectory() && !/^(\.|node_modules$)/.test(entry.name) ? filesIn(`${folder}${entry.name}/`) : [];
  });
}

/** Matches what the glob names, and everything below it. */
function patternOf(glob: string): RegExp {
  const syntax: Record<string, string> = { '.': '\\.', '**/': '(.*/)?', '*': '[^/]*', '{': '(', ',': '|', '}': ')' };
  return new RegExp(`^${glob.replace(/\*\*\/|[.*{,}]/g, (sign) => syntax[sign] ?? sign)}(/|$)`);
}
