import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { NodeCommand, OwnOfNode } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { GuestProgram } from '../guest.js';
import { plainVariables, textOf } from './env-file.js';
import type { GuestNode, LaunchSpec } from './guest-node.js';

/** What a node or a companion runs if it has a program, and no image. */
export function launchOfProgram(
  { id, disk, clock }: GuestNode,
  program: GuestProgram,
  { command, env, envFile, files = {}, modes, beside = {} }: NodeCommand,
  { dataFolder, hostNames }: Pick<OwnOfNode, 'dataFolder' | 'hostNames'>,
): LaunchSpec {
  if (dataFolder !== undefined) disk.system.putFolder(dataFolder, Math.round(1000 * clock.wallMs()));
  const variables = envFile && plainVariables(textOf(disk.system, envFile) ?? files[envFile] ?? '');
  if (envFile && !variables) {
    throw new AssayError(
      'unsupported',
      `${envFile}, the \`envFile\` of ${id}, has syntax that only a shell can read`,
      'Write plain NAME=value lines, or use `env`.',
    );
  }
  return {
    program,
    args: command,
    env: { ...env, ...variables },
    files,
    modes,
    hostName: hostNames?.[0],
    beside: Object.fromEntries(Object.entries(beside).map(([name, args]) => [name, fromCurrentFolder(args)])),
  };
}

/** As in `program`, a relative path in the first word starts at the current folder. */
export function fromCurrentFolder(args: readonly string[]): string[] {
  return args.map((word, at) => (at === 0 && word.includes('/') && existsSync(word) ? resolve(word) : word));
}
