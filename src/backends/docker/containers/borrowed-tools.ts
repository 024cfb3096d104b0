import { quoted } from './helpers.js';

/**
 * The folder with the programs and libraries that faults need in an image that Assay did not build (docker/lend-tools). It is
 * a volume of the node's sidecar, so it needs no file of the engine's machine and ends with the run.
 */
export const BORROWED = '/assay/borrowed';

/** Makes the functions of docker/borrowed.bash known to a script. */
export const FUNCTIONS = `. ${BORROWED}/borrowed.bash`;

/**
 * The command that runs a script in the borrowed shell; further words are its arguments. It is bash, because other shells
 * drop variables with names such as `discovery.type`. With `-p` it ignores the image's `BASH_ENV`.
 */
export function inBorrowedShell(script: string): string[] {
  const bash = [`${BORROWED}/ld.so`, '--library-path', `${BORROWED}/lib`, `${BORROWED}/bin/bash`];
  return [...bash, '-p', '-c', script, 'assay'];
}

/** The same for a script whose commands are the borrowed ones. */
export function withBorrowedCommands(script: string): string[] {
  return inBorrowedShell(`${FUNCTIONS}; borrow; ${script}`);
}

/**
 * The command that stands for docker/own-disk.
 *
 * @param start only for the action `start`: the image's user, and whether the server's environment has a home
 */
export function borrowedOwnDisk(start?: { readonly user: string; readonly hasHome: boolean }): string[] {
  const home = start?.hasHome ? '' : '; export HOME=$home_of_server';
  const before = start ? `become ${quoted(start.user)} "$2"${home}` : 'export LC_ALL=C';
  return withBorrowedCommands(`${before}; . ${BORROWED}/own-disk`);
}
