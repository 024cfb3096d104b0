import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { compileTo } from './compile.js';
import { NATIVE_GUESTS } from './linux-guests.js';
import { assay, installAssay, temporaryFolder } from './program.js';
import { quickAssay } from './quick-assay.js';

export interface FollowersRun {
  /** Default: `cc`. */
  readonly build?: keyof typeof BUILDS;
  /** A shell script that starts the server, which it finds in `$SERVER`. */
  readonly script?: string;
  readonly flags?: readonly string[];
}

const BUILDS = {
  cc: { compiler: 'cc', args: ['-g', '-Wall', '-Werror', '-pthread', 'followers.c'], folder: 'native/followers' },
  go: { compiler: 'go', args: [], folder: 'native/followers/go' },
  strippedGo: { compiler: 'go', args: ['-ldflags=-s -w'], folder: 'native/followers/go' },
} as const;

/** Stores a short run of the system `followers` in a new folder, and returns that. */
export async function runFollowers({ build = 'cc', script, flags = [] }: FollowersRun = {}): Promise<string> {
  const folder = temporaryFolder();
  installAssay(folder);
  mkdirSync(join(folder, 'systems'));
  cpSync(join(NATIVE_GUESTS, 'systems/followers.ts'), join(folder, 'systems/followers.mts'));
  const server = await compileTo(join(folder, 'followers'), BUILDS[build]);
  const wrapper = join(folder, 'start.sh');
  if (script) writeFileSync(wrapper, `#!/bin/sh\nSERVER=${server}\n${script}\n`, { mode: 0o755 });
  const { stdout } = await quickAssay(folder, [
    ...['run', 'followers', '--backend', 'sim', '--bin', script ? wrapper : server, '--seed', '1', '--rate', '50'],
    ...['--workload', 'register:keys=1,reads=0', '--time-limit', '500ms'],
    ...(flags.includes('--nemesis') ? flags : ['--nemesis', 'none', ...flags]),
  ]);
  expect(stdout).toContain('Report:');
  return folder;
}

/** gdb's arguments for these commands, without the user's own settings, and without libc's slow debug information. */
export function batchOf(commands: readonly string[]): string[] {
  return [
    '-nx',
    '-batch',
    '-iex',
    'set debug-file-directory /nowhere',
    ...commands.flatMap((command) => ['-ex', command]),
  ];
}

/** gdb stops at the end of the run, and perhaps at a crash before that. Only then does Assay compare the hashes. */
export const TO_THE_END = ['delete', 'continue', 'continue', 'continue', 'continue'];

/** Everything that Assay and gdb print, for the folder's latest run, which goes on to its end after the commands. */
export async function gdbOn(folder: string, flags: readonly string[], commands: readonly string[]): Promise<string> {
  const { all, exitCode } = await assay(folder, [
    'debug',
    'latest',
    ...flags,
    '--',
    ...batchOf([...commands, ...TO_THE_END]),
  ]);
  expect(exitCode, all).toBe(0);
  return all;
}

/** What gdb's `print` has shown. */
export function printedIn(output: string): string[] {
  return [...output.matchAll(/\$\d+ = (.*)/g)].map(([, value]) => value as string);
}
