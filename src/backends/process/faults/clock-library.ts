import { createHash, randomUUID } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { messageOf } from '../../../core/kernel/errors.js';
import { cacheFolder } from '../../../core/modules/cache-folder.js';
import { packageFolder } from '../../package-files.js';
import { findInPath, type ResolvedCommand } from '../command.js';
import { whyPreloadFails } from './binary-kind.js';

/** `docker/wall-clock.c`, compiled for this machine, or why it cannot be used. */
export type ClockLibrary = { readonly path: string } | { readonly reason: string };

/**
 * Compiler flags. Optimisation is off because `dlsym` must see this library as its caller, and a tail call could hide
 * it.
 */
const FLAGS = ['-shared', '-fPIC', '-O0', '-std=gnu11', '-fno-builtin', '-w', '-DFILES_FROM_ENVIRONMENT'];
const TRIAL_SECONDS = 1_000_000;

/**
 * The lookup in progress, shared by clusters that start together. Later clusters look again, because temporary files
 * may have been removed.
 */
let lookUp: Promise<ClockLibrary> | undefined;

/**
 * Compiles the library on first use, and caches it for later runs.
 *
 * @param command the program that is to load it, if that is known
 */
export async function clockLibraryFor(command: ResolvedCommand | undefined): Promise<ClockLibrary> {
  const deaf = command && whyPreloadFails(command.binary);
  if (deaf) return { reason: `${command.binary === command.file ? command.name : command.binary} is ${deaf}` };
  lookUp ??= compiled()
    .catch((error) => ({ reason: `the library that changes clocks cannot be built here (${messageOf(error)})` }))
    .finally(() => {
      lookUp = undefined;
    });
  return await lookUp;
}

async function compiled(): Promise<ClockLibrary> {
  if (process.platform !== 'linux' || !process.arch.endsWith('64')) {
    return { reason: 'the library that changes clocks works only on 64-bit Linux' };
  }
  const source = join(packageFolder(), 'docker', 'wall-clock.c');
  const hash = createHash('sha256').update(readFileSync(source)).update(`${FLAGS} ${process.arch}`).digest('hex');
  const path = join(cacheFolder(), `wall-clock-${hash.slice(0, 16)}.so`);
  if (existsSync(path)) return { path };
  const compiler = findInPath('cc');
  if (compiler === undefined) {
    return { reason: 'there is no C compiler `cc` to build the library that changes clocks. Install gcc or clang' };
  }
  // Build under a temporary name and rename, because other runs may be building it concurrently.
  const draft = `${path}.${randomUUID()}`;
  try {
    const built = await execa(compiler, [...FLAGS, '-o', draft, source, '-ldl'], { reject: false, cleanup: false });
    if (built.failed) throw new Error(`cc: ${built.stderr.split('\n')[0] || built.shortMessage}`);
    await tryOut(draft);
    renameSync(draft, path);
    return { path };
  } finally {
    for (const file of [draft, `${draft}.offset`]) rmSync(file, { force: true });
  }
}

/** Throws unless the library moves the clock of `date`. */
async function tryOut(path: string): Promise<void> {
  writeFileSync(`${path}.offset`, `+${TRIAL_SECONDS}\n`);
  const env = { LD_PRELOAD: path, ASSAY_CLOCK_OFFSET: `${path}.offset` };
  const { stdout, stderr } = await execa('date', ['+%s'], { env, reject: false, cleanup: false });
  if (Number(stdout) - Date.now() / 1000 > TRIAL_SECONDS / 2) return;
  throw new Error(stderr.split('\n')[0] || 'it does not move the clock of `date`');
}
