import { existsSync, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { isFolder } from '../../core/reading/files.js';

/** What is needed to start TLC. */
export interface TlcInstallation {
  readonly java: string;
  /** TLC's jar, and then others with modules. */
  readonly jars: readonly string[];
  /** Folders with more modules. */
  readonly libraries: readonly string[];
}

const JAR = 'tla2tools.jar';
const RELEASE = `https://github.com/tlaplus/tlaplus/releases/download/v1.7.4/${JAR}`;
export const INSTALL_TLC_ADVICE = `Download ${RELEASE} to ~/.tlaplus/${JAR}, or set TLA2TOOLS to the path of that file. A module that reads JSON needs release 1.8.0.`;
export const INSTALL_JAVA_ADVICE = 'Install Java 11 or newer, or set JAVA_HOME. A JRE is enough.';

const EDITORS = ['.vscode', '.vscode-server', '.vscode-insiders', '.vscode-oss', '.cursor'];
const EXTENSION = /^(tlaplus\.vscode-ide|alygin\.vscode-tlaplus)/;

/**
 * Finds TLC's jar: in `TLA2TOOLS`, which may list more jars and folders of modules, or else in the usual places.
 *
 * @throws AssayError `not-found`, which says how to get it
 */
export function findTlc(env: NodeJS.ProcessEnv = process.env, home = homedir()): TlcInstallation {
  const [given, ...more] = (env.TLA2TOOLS ?? '').split(delimiter).flatMap((path) => (path ? resolve(path) : []));
  const named = given !== undefined && isFolder(given) ? join(given, JAR) : given;
  const missing = [named ?? [], more].flat().find((path) => !existsSync(path));
  if (missing)
    throw new AssayError('not-found', `TLA2TOOLS names ${missing}, which does not exist`, INSTALL_TLC_ADVICE);
  const jar =
    named ??
    usualFolders(env, home)
      .map((folder) => join(folder, JAR))
      .find(existsSync);
  if (jar === undefined)
    throw new AssayError('not-found', 'TLC, the TLA+ model checker, was not found', INSTALL_TLC_ADVICE);
  const beside = entriesOf(dirname(jar)).filter((path) => /^CommunityModules.*\.jar$/.test(basename(path)));
  return {
    java: env.JAVA_HOME ? join(env.JAVA_HOME, 'bin', 'java') : 'java',
    jars: [jar, ...more.filter((path) => !isFolder(path)), ...beside],
    libraries: more.filter(isFolder),
  };
}

function usualFolders(env: NodeJS.ProcessEnv, home: string): string[] {
  const extensions = EDITORS.flatMap((editor) =>
    entriesOf(join(home, editor, 'extensions'))
      .filter((path) => EXTENSION.test(basename(path)))
      .sort((one, other) => other.localeCompare(one, 'en', { numeric: true })),
  );
  const programs = [home, '/opt', '/usr/local', env.ProgramFiles ?? []].flat();
  return [
    join(home, '.tlaplus'),
    ...extensions.map((folder) => join(folder, 'tools')),
    ...['/', home].map((root) => join(root, 'Applications/TLA+ Toolbox.app/Contents/Eclipse')),
    ...programs.flatMap((folder) => [join(folder, 'toolbox'), join(folder, 'TLA+Toolbox')]),
  ];
}

function entriesOf(folder: string): string[] {
  return isFolder(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
}
