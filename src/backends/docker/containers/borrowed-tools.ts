import { shellQuoted } from './helpers.js';

/**
 * Where an image that Assay did not build finds the programs and libraries that faults need (see docker/lend-tools).
 * The folder is a volume that a sidecar's image fills, so it needs no files on the Docker host and is removed with the run.
 */
export const BORROWED_TOOLS_DIR = '/assay/borrowed';

/** The script line that sources the functions of docker/borrowed.bash. */
export const SOURCE_SHELL_FUNCTIONS = `. ${BORROWED_TOOLS_DIR}/borrowed.bash`;

/**
 * The command that runs a script in the shell under {@link BORROWED_TOOLS_DIR}. Append the script's arguments to it. The shell is
 * bash, because other shells drop variables with names such as `discovery.type`. `-p` makes bash ignore the image's
 * `BASH_ENV`.
 */
export function inBorrowedShell(script: string): string[] {
  return [...borrowedProgram('bash'), '-p', '-c', script, 'assay'];
}

export function borrowedProgram(name: string): string[] {
  return [
    `${BORROWED_TOOLS_DIR}/ld.so`,
    '--library-path',
    `${BORROWED_TOOLS_DIR}/lib`,
    `${BORROWED_TOOLS_DIR}/bin/${name}`,
  ];
}

/** Like {@link inBorrowedShell}, but the script also uses the borrowed commands. */
export function withBorrowedCommands(script: string): string[] {
  return inBorrowedShell(`${SOURCE_SHELL_FUNCTIONS}; borrow; ${script}`);
}

/**
 * The command that runs docker/own-disk with the borrowed tools.
 *
 * @param start only for the action `start`: the image's user, and whether the server's environment has a home
 */
export function ownDiskCommand(start?: { readonly user: string; readonly hasHome: boolean }): string[] {
  const home = start?.hasHome ? '' : '; export HOME=$home_of_server';
  const before = start ? `become ${shellQuoted(start.user)} "$2"${home}` : 'export LC_ALL=C';
  return withBorrowedCommands(`${before}; . ${BORROWED_TOOLS_DIR}/own-disk`);
}
