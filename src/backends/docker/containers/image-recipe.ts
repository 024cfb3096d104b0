import { existsSync, readFileSync, statSync } from 'node:fs';
import type { ImageRecipe } from '../../../core/contracts/system.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { localPath } from '../../../core/reading/local-path.js';
import { filesBelow } from './build-context.js';
import { SERVER_UID } from './sidecar-contract.js';
import type { TarFile } from './tar.js';

/** Build argument with the image that contains Assay's tools. Every image that Assay builds for an adapter extends it. */
export const TOOLS_IMAGE_ARG = 'ASSAY_TOOLS';

/**
 * The instruction that gives the server's user a name and a home folder, unless earlier instructions did. It needs
 * root.
 */
const NAME_USER = 'RUN ["/assay/name-user"]';

/** An image in the form that the engine builds. */
export interface RecipeBuild {
  readonly dockerfile: string;
  /** What each instruction of the Dockerfile does, in the words of the recipe. */
  readonly steps: readonly string[];
  /** The files that the Dockerfile copies. */
  readonly files: readonly TarFile[];
}

/** Name of a Debian package, with an optional version or architecture: `redis-server=5:7.0.15-1`. */
const PACKAGE = /^[a-z0-9][a-z0-9.+-]*(:[a-z0-9]+)?(=[A-Za-z0-9.+:~-]+)?$/;

/**
 * The Dockerfile of a recipe: first the packages, then the files and copies, then the commands.
 *
 * @throws AssayError `plugin` if the recipe has a malformed package name, a relative path, or a copy of nothing
 */
export function recipeBuild(
  system: string,
  { packages = [], files = {}, copy = {}, run = [] }: ImageRecipe,
): RecipeBuild {
  const instructions: (readonly [instruction: string, does: string])[] = [
    [`ARG ${TOOLS_IMAGE_ARG}`, 'name the image with the tools'],
    [`FROM $${TOOLS_IMAGE_ARG}`, 'extend the image with the tools'],
  ];
  for (const name of packages) {
    if (!PACKAGE.test(name)) throw malformed(system, `"${name}" is not the name of a Debian package`);
  }
  if (packages.length > 0) instructions.push([shell(install(packages)), `install ${packages.join(' ')}`]);
  const context: TarFile[] = [];
  const add = (path: string, entriesAs: (name: string) => TarFile[]): void => {
    if (!/^\/.*[^/]$/.test(path)) throw malformed(system, `the file "${path}" has no absolute path`);
    const name = `files/${context.length}`;
    for (const entry of entriesAs(name)) context.push(entry);
    // Escaped, because Docker expands variables in paths.
    const paths = JSON.stringify([name, path.replace(/[\\$]/g, '\\$&')]);
    instructions.push([`COPY --chown=${SERVER_UID}:${SERVER_UID} ${paths}`, `write ${path}`]);
  };
  for (const [path, content] of Object.entries(files)) {
    add(path, (name) => [{ name, content, mode: content.startsWith('#!') ? 0o755 : 0o644 }]);
  }
  requireCopies(system, { copy });
  for (const [path, source] of Object.entries(copy)) add(path, (name) => copied(localPath(source), name));
  for (const command of run) instructions.push([shell(command), `run ${command}`]);
  instructions.push([NAME_USER, `name the user ${SERVER_UID}`]);
  instructions.push([`USER ${SERVER_UID}:${SERVER_UID}`, 'set the user'], ['WORKDIR /assay', 'set the folder']);
  return {
    dockerfile: instructions.map(([instruction]) => `${instruction}\n`).join(''),
    steps: instructions.map(([, does]) => does),
    files: context,
  };
}

/** A Dockerfile that finishes the image built from an adapter's own Dockerfile. It runs the commands in `run` first. */
export function finishingDockerfile(run: readonly string[]): string {
  const from = [`ARG ${TOOLS_IMAGE_ARG}`, `FROM $${TOOLS_IMAGE_ARG}`, 'USER 0:0'];
  return [...from, ...run.map(shell), NAME_USER, `USER ${SERVER_UID}:${SERVER_UID}`, ''].join('\n');
}

/** @throws AssayError `not-found` if the recipe copies something that does not exist */
export function requireCopies(system: string, { copy = {} }: ImageRecipe): void {
  const missing = Object.values(copy)
    .map(localPath)
    .find((path) => !existsSync(path));
  if (missing === undefined) return;
  throw new AssayError(
    'not-found',
    `The image of ${system} needs ${missing}, which does not exist`,
    'Correct the path.',
  );
}

/**
 * The build-context entries for a copied file or folder. A single file is made executable, because downloaded files
 * lose that permission.
 */
function copied(path: string, name: string): TarFile[] {
  if (!statSync(path).isDirectory()) return [{ name, content: readFileSync(path), mode: 0o755 }];
  const entries = filesBelow(path).map((entry) => ({ ...entry, name: `${name}/${entry.name}` }));
  return [{ name: `${name}/`, content: '', mode: 0o755 }, ...entries];
}

/**
 * A script that installs Debian packages. It does not contact the package mirror if the base image already has them.
 */
function install(packages: readonly string[]): string {
  const names = packages.join(' ');
  return [
    `dpkg -s ${names} >/dev/null 2>&1 && exit`,
    'export DEBIAN_FRONTEND=noninteractive',
    'apt-get update -q',
    `apt-get install -q -y --no-install-recommends ${names}`,
    'rm -rf /var/lib/apt/lists/*',
  ].join('\n');
}

/** Uses the JSON form of RUN, because a command may span several lines. */
function shell(command: string): string {
  return `RUN ${JSON.stringify(['/bin/sh', '-ec', command])}`;
}

function malformed(system: string, what: string): AssayError {
  return new AssayError('plugin', `The image of ${system}: ${what}`, "Correct `node.image` in the system's adapter.");
}
