import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { LINUX_TARGET_ENV, REPRODUCIBLE_FLAGS } from '../../backends/releases/go.js';
import type { Program } from '../../core/contracts/program.js';
import { announcingBuild } from '../../core/modules/builds.js';
import { lastingCacheFolder } from '../../core/modules/cache-folder.js';
import { makeFolder } from '../../core/reading/files.js';
import { stageWithCheckout } from './checkout.js';
import { failureOf, notMainPackageError } from './failures.js';
import { findLibraries } from './libraries.js';
import { deriveOverlay, GO_LIST_ARGUMENTS, writeOverlay } from './overlay.js';
import { stageWithRelease } from './release.js';
import { Toolchain } from './toolchain.js';

const filesIn = (list: string) => `{{range .${list}}}{{$.ImportPath}}\t{{$.Dir}}\t{{.}}\n{{end}}`;
/** A template of `go list`: a line for each source file outside the standard library, for each `go.mod`, and for each package. */
const SOURCES = `{{if not .Standard}}${['GoFiles', 'SFiles', 'EmbedFiles'].map(filesIn).join('')}{{with .Module}}{{if .GoMod}}{{.Path}} {{.GoVersion}}\n{{end}}{{end}}package {{.Name}}\n{{end}}`;

export interface CompileOptions extends Pick<Program, 'checkout' | 'library'> {
  /** Further flags of `go build`. */
  readonly flags?: readonly string[];
  /** The path of the module. Default: one in the cache. */
  readonly out?: string;
  /** Whether to build a Linux program for this machine, instead of a module. Default: false. */
  readonly native?: boolean | undefined;
  readonly signal?: AbortSignal;
}

/**
 * Compiles the main package in a folder for the simulator, unless the cache has a module of the same sources, libraries and
 * toolchain. Several threads and processes may do so at once. A failure leaves the module's path as it was.
 *
 * @returns the path of the module
 * @throws AssayError `unsupported` without a suitable Go version, `bad-file` if a library is missing or the program
 * does not compile
 */
export async function compileGo(path: string, options: CompileOptions = {}): Promise<string> {
  const { out, checkout, library, native, signal } = options;
  const scratch = mkdtempSync(join(tmpdir(), 'assay-go-'));
  try {
    const staged = checkout
      ? stageWithCheckout(resolve(path), checkout, scratch)
      : library && (await stageWithRelease(resolve(path), library, scratch));
    const folder = staged?.folder ?? resolve(path);
    const flags = [...(options.flags ?? []), ...(staged?.flags ?? [])];
    // A staged folder is temporary, and means nothing to the user.
    const over = checkout ? resolve(checkout.folder) : library && `${library.module} ${library.release}`;
    const name = over ? `the node over ${over}` : folder;
    const toolchain = await Toolchain.find(folder, scratch, name);
    const lookup = staged?.lookup ?? (await findLibraries(folder, scratch));
    const env = native ? { ...lookup.env, ...LINUX_TARGET_ENV } : lookup.env;
    const go = async (args: readonly string[]) => {
      const { failed, stdout, stderr } = await toolchain.run(args, { cwd: folder, env, signal });
      signal?.throwIfAborted();
      if (failed) throw failureOf(name, stderr, lookup, toolchain);
      return stdout;
    };
    const program = [...REPRODUCIBLE_FLAGS, ...flags, ...lookup.args];
    const [files, sources] = await Promise.all([
      go(['list', ...lookup.args.slice(0, -1), ...GO_LIST_ARGUMENTS]),
      go(['list', '-deps', '-f', SOURCES, ...program]),
    ]);
    if (!sources.trimEnd().endsWith('package main')) throw notMainPackageError(resolve(path));
    const overlay = native ? new Map<string, string>() : deriveOverlay(toolchain, files.trim().split('\n'));
    const module =
      out ??
      lastingCacheFolder(
        'go',
        `${hashOf([toolchain.version, ...toolchain.settings, ...flags, ...overlay.values()], sources)}.${native ? `linux-${process.arch}` : 'wasm'}`,
      );
    if (out === undefined && existsSync(module)) return module;
    const unfinished = `${module}.${randomUUID()}`;
    makeFolder(dirname(module));
    try {
      const build = () =>
        go(['build', `-overlay=${writeOverlay(overlay, toolchain.root, scratch)}`, '-o', unfinished, ...program]);
      await (out === undefined ? announcingBuild(`compiling the Go code in ${over ?? folder}`, build) : build());
      renameSync(unfinished, module);
    } finally {
      rmSync(unfinished, { force: true });
    }
    return module;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

function hashOf(settings: readonly string[], sources: string): string {
  const hash = createHash('sha256').update(`${settings.join('\0')} ${REPRODUCIBLE_FLAGS}`);
  for (const line of sources.split('\n')) {
    const [name, folder = '', file] = line.split('\t');
    hash.update(`\0${name}\0${file}\0`);
    if (file !== undefined) hash.update(readFileSync(join(folder, file)));
  }
  return hash.digest('hex').slice(0, 32);
}
