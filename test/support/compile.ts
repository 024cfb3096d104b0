import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { execa } from 'execa';
import { findInPath } from '../../src/backends/process/command.js';
import { cacheFolder } from '../../src/core/modules/cache-folder.js';

const GUESTS = resolve('test/guests');

/** A call of a compiler whose sources are all in test/guests. */
export interface Compilation {
  /** `cc`, `c++`, `clang`, `rustc` or `go`. */
  readonly compiler: string;
  /** Flags and sources, without `-o` and Go's `build`. */
  readonly args: readonly string[];
  /** Where it runs, below test/guests. */
  readonly folder: string;
  readonly env?: Readonly<Record<string, string>>;
}

const versions = new Map<string, string>();

/**
 * Compiles a guest, unless the cache has it from the same sources, flags and compiler. Several processes may ask at once.
 *
 * @returns the path of a file with this name in the cache, which must stay as it is
 */
export async function compile(name: string, compilation: Compilation): Promise<string> {
  const { compiler, args, folder, env = {} } = compilation;
  const entry = join(cacheFolder(), 'test-guests', await keyOf(compilation));
  const file = join(entry, name);
  if (existsSync(file)) return file;
  mkdirSync(entry, { recursive: true });
  // The draft has the final name, by which the stand-ins of test/arm/inside find what to deliver.
  const drafts = mkdtempSync(join(entry, 'draft-'));
  try {
    const words = [...(compiler === 'go' ? ['build', '-buildvcs=false'] : []), '-o', join(drafts, name), ...args];
    await execa(compiler, words, { cwd: join(GUESTS, folder), env });
    renameSync(join(drafts, name), file);
    return file;
  } finally {
    rmSync(drafts, { recursive: true, force: true });
  }
}

/** Copies a compiled guest to this path, and returns the path. */
export async function compileTo(path: string, compilation: Compilation): Promise<string> {
  cpSync(await compile(basename(path), compilation), path);
  return path;
}

async function keyOf({ compiler, args, folder, env }: Compilation): Promise<string> {
  const variables = Object.entries({ ...process.env, ...env }).filter(([name]) => /^(C?GO|RUST)/.test(name));
  // The checkout's path counts, because debug information has it.
  const settings = [await identify(compiler), args, join(GUESTS, folder), variables.sort()];
  const hash = createHash('sha256').update(JSON.stringify(settings));
  // All guests count, so that nobody has to list what a source includes.
  for (const file of readdirSync(GUESTS, { recursive: true, encoding: 'utf8' }).sort()) {
    if (statSync(join(GUESTS, file)).isFile()) hash.update(`\0${file}\0`).update(readFileSync(join(GUESTS, file)));
  }
  return hash.digest('hex').slice(0, 16);
}

/** The file behind a command, which may be a cross-compiler, and its version. */
async function identify(compiler: string): Promise<string> {
  const found = findInPath(compiler);
  if (found === undefined) throw new Error(`there is no command \`${compiler}\``);
  if (!versions.has(found)) {
    const { stdout } = await execa(found, [compiler === 'go' ? 'version' : '--version'], { reject: false });
    versions.set(found, `${realpathSync(found)} ${stdout}`);
  }
  return versions.get(found) as string;
}
