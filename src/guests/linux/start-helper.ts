import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { takePipes } from '../lock-step/pipes.js';

/** Our ends of a helper's pipes. The first two block. */
export interface HelperPipes {
  readonly stdin: number;
  readonly stdout: number;
  readonly stderr: number;
}

/** Starts a program that exits when its stdin closes, however Assay ends. If it cannot start, its pipes are closed. */
export function startHelper(file: string, args: readonly string[]): HelperPipes {
  const { ours, childs } = takePipes();
  // Reopen our ends through /proc to get blocking descriptors; the originals are non-blocking.
  const stdin = openSync(`/proc/self/fd/${ours[0]}`, 'w');
  const stdout = openSync(`/proc/self/fd/${ours[1]}`, 'r');
  spawn(file, args, { stdio: [...childs], env: {}, detached: true }).on('error', () => {});
  for (const descriptor of [...childs, ours[0], ours[1]]) closeSync(descriptor);
  return { stdin, stdout, stderr: ours[2] };
}
