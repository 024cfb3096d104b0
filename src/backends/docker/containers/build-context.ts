import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { AssayError } from '../../../core/kernel/errors.js';
import { Dockerignore } from './dockerignore.js';
import type { TarFile } from './tar.js';

/** Largest build context. A larger folder is probably not meant to go into an image. */
const CONTEXT_BYTES = 1_000_000_000;

/**
 * The build context: the files in `folder`, minus those excluded by the Dockerfile's own `.dockerignore` or else by the
 * folder's.
 */
export function buildContextOf(dockerfile: string, folder = dirname(dockerfile)): TarFile[] {
  const file = [`${dockerfile}.dockerignore`, join(folder, '.dockerignore')].find((path) => existsSync(path));
  return filesBelow(folder, file === undefined ? undefined : new Dockerignore(file, readFileSync(file, 'utf8')));
}

/**
 * The contents of a folder, made world-readable because the server's user does not own them in the image. Symbolic
 * links are kept, except that a link pointing outside the folder is followed: its target would be missing in the image.
 */
export function filesBelow(root: string, ignored = new Dockerignore('', '')): TarFile[] {
  const realRoot = realpathSync(root) + sep;
  let bytes = 0;
  const entriesAt = (name: string): TarFile[] => {
    const path = join(root, name);
    const isExcluded = ignored.excludes(name);
    if (isExcluded && !ignored.mayExceptBelow(name)) return [];
    if (lstatSync(path).isSymbolicLink() && !leadsOutside(path, realRoot)) {
      return isExcluded ? [] : [{ name, content: '', link: readlinkSync(path), mode: 0o777 }];
    }
    const status = statSync(path);
    if (status.isDirectory()) {
      const entries = entriesIn(`${name}/`);
      return isExcluded && entries.length === 0 ? [] : [{ name: `${name}/`, content: '', mode: 0o755 }, ...entries];
    }
    if (isExcluded || !status.isFile()) return [];
    bytes += status.size;
    if (bytes > CONTEXT_BYTES) {
      throw new AssayError(
        'image-build',
        `${root} is larger than ${CONTEXT_BYTES / 1e6} MB, and all of it would be sent to the engine`,
        'List what the image does not need in a .dockerignore beside the Dockerfile, or use a smaller folder.',
      );
    }
    return [{ name, content: readFileSync(path), mode: status.mode & 0o100 ? 0o755 : 0o644 }];
  };
  const entriesIn = (folder: string): TarFile[] =>
    readdirSync(join(root, folder))
      .sort()
      .flatMap((name) => entriesAt(folder + name));
  return entriesIn('');
}

/**
 * Whether a link points outside the root. False for a link to one of its own ancestors, since following it would loop
 * forever.
 */
function leadsOutside(link: string, realRoot: string): boolean {
  if (!existsSync(link)) return false;
  const target = join(realpathSync(link), sep);
  return !target.startsWith(realRoot) && !(realpathSync(dirname(link)) + sep).startsWith(target);
}
