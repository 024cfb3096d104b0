// A program sees the user's project at one path, wherever it lies: an interpreter makes calls for each part of a path.
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { localPathOf } from '../archive/host.js';

/** The two folders above it have links to the project's surroundings, so that `../../lib` still works. */
export const GUEST_PROJECT_PATH = '/assay/home/work/project';

/** A node has its own. */
const HIDDEN = ['/tmp', '/run'];

/** The checkout of git in which Assay runs, or else the working folder. */
export function projectFolder(): string {
  return checkoutAround(process.cwd()) ?? process.cwd();
}

/** The innermost checkout of git that has this folder. */
export function checkoutAround(inner: string): string | undefined {
  for (let folder = inner; folder !== dirname(folder); folder = dirname(folder))
    if (existsSync(join(folder, '.git'))) return folder;
  return undefined;
}

/** The path as if the project were the root, so that the names above the project say nothing about its files. */
export function pathFromProject(path: string, project: string): string {
  return folderContains(project, path) ? join('/', path.slice(project.length)) : path;
}

export function folderContains(folder: string, path: string): boolean {
  return path === folder || path.startsWith(join(folder, '/'));
}

/** Moves each path below a folder in an argument or a variable, also in `--option=PATH`, `-IPATH` and lists. */
export function withFolderMoved(text: string, from: string | undefined, to: string): string {
  if (from === undefined || !text.includes(from)) return text;
  const literal = from.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');
  const paths = new RegExp(`(?<=^|^-\\w|[\\s=:,;"'@]|file://)${literal}(?=$|[:,;"']|/([^/:,;"'*]*))`, 'g');
  // With a project at /app, `--prefix=/app/v1` may be no file's path.
  const exists = (name: string): boolean => existsSync(localPathOf(join(from, name)));
  return text.replace(paths, (_, name = '') => (exists(name) || exists(name.replace(/\s.*/s, '')) ? to : from));
}

/** The symbolic links above {@link GUEST_PROJECT_PATH}, with their targets. */
export function linksAboveProject(project: string): Record<string, string> {
  const links: Record<string, string> = {};
  for (const up of ['..', '../..']) {
    const real = posix.join(project, up);
    const names = HIDDEN.includes(real) ? [] : (tryOrUndefined(() => readdirSync(localPathOf(real))) ?? []);
    for (const name of [...names, posix.relative(real, project).replace(/\/.*/, '')].sort()) {
      const path = posix.join(GUEST_PROJECT_PATH, up, name);
      if (!folderContains(path, GUEST_PROJECT_PATH)) links[path] = posix.join(real, name);
    }
  }
  return links;
}
