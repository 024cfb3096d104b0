import { existsSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { AssayError } from '../../../core/kernel/errors.js';
import { isFile, isFolder } from '../../../core/reading/files.js';
import { readEnvFile } from './env-file.js';
import type { Variables } from './interpolation.js';

/** The names that Compose looks for in a folder, in its order. */
const USUAL_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDES = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];

export interface ProjectFiles {
  readonly files: readonly string[];
  /** The files with the project's variables. Later ones override earlier ones. */
  readonly envFiles: readonly string[];
}

/**
 * The files that Compose reads: those that are named as with `-f`, or those that it finds in a folder.
 *
 * @throws AssayError `bad-file`
 */
export function projectFiles(places: readonly string[], shell: Variables): ProjectFiles {
  const start = places.find(isFolder);
  const given = shell.get('COMPOSE_ENV_FILES')?.split(',').filter(Boolean) ?? [];
  const isOff = /^(1|t|true)$/i.test(shell.get('COMPOSE_DISABLE_ENV_FILE') ?? '');
  const envFilesOf = (folders: readonly string[]) =>
    given.length > 0
      ? given.map((path) => resolve(start ?? '', path))
      : [...new Set(folders.map((folder) => resolve(folder, '.env')))].filter((path) => !isOff && isFile(path));
  const files = places.flatMap((place) =>
    isFolder(place) ? filesIn(place, withEnvFiles(shell, envFilesOf([place]))) : resolve(place),
  );
  const [first = ''] = files;
  const override = OVERRIDES.map((name) => join(dirname(first), name)).find(existsSync);
  if (override && places.length === 1 && start === undefined && USUAL_NAMES.includes(basename(first)))
    shell.onWarning(`${basename(override)}: to include this file, pass its folder to --compose`);
  return { files, envFiles: envFilesOf([dirname(first), ...(start === undefined ? [] : [start])]) };
}

/** The variables of `outer`, and then those of the files. A file may use the variables of the earlier ones. */
export function withEnvFiles(outer: Variables, files: readonly string[]): Variables {
  const own = new Map<string, string>();
  const all = { ...outer, get: (name: string) => outer.get(name) ?? own.get(name) };
  for (const path of files) for (const pair of Object.entries(readEnvFile(path, all))) own.set(...pair);
  return all;
}

function filesIn(folder: string, variables: Variables): string[] {
  const named = variables.get('COMPOSE_FILE');
  if (named)
    return named.split(variables.get('COMPOSE_PATH_SEPARATOR') || delimiter).map((path) => resolve(folder, path));
  const find = (names: readonly string[]) => names.map((name) => resolve(folder, name)).find(existsSync) ?? [];
  const file = find(USUAL_NAMES);
  if (typeof file === 'string') return [file, find(OVERRIDES)].flat();
  throw new AssayError(
    'bad-file',
    `the folder ${folder} has none of ${USUAL_NAMES.join(', ')}`,
    'Pass the path of the compose file.',
  );
}
