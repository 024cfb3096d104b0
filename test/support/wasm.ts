import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import { compile } from './compile.js';
import { lack } from './requirements.js';

export type Language = 'go' | 'c' | 'rust';

/** A command that compiles for WASI with these flags. */
interface Compiler {
  readonly command: string;
  readonly flags: readonly string[];
}

/** A newer compiler may have new warnings, so they are errors only in CI. */
const strict = (flag: string) => (process.env.CI ? [flag] : []);

const FINDERS: Record<Language, () => Promise<Compiler | undefined>> = {
  async go() {
    if ((await outputOf('go', 'version')) === undefined) return undefined;
    return { command: 'go', flags: ['-trimpath'] };
  },
  async c() {
    const library = await outputOf('clang', '--target=wasm32-wasi', '-print-file-name=libc.a');
    if (library === undefined || !existsSync(library)) return undefined;
    const flags = ['--target=wasm32-wasi', '-O1', '-Wall', '-Wextra', ...strict('-Werror'), '-Wno-unused-value'];
    return { command: 'clang', flags };
  },
  // Also try /usr/bin/rustc: the first rustc in PATH may be rustup's, while only the system's has the WASI library.
  async rust() {
    for (const command of ['rustc', '/usr/bin/rustc'])
      for (const target of ['wasm32-wasip1', 'wasm32-wasi']) {
        const library = await outputOf(command, '--print', 'target-libdir', '--target', target);
        if (library === undefined || !existsSync(library)) continue;
        const flags = ['--edition=2021', `--target=${target}`, ...strict('-Dwarnings'), '-Cstrip=debuginfo'];
        return { command, flags };
      }
    return undefined;
  },
};

const MISSING: Record<Language, [requirement: string, reason: string]> = {
  go: ['go', 'there is no command `go`'],
  c: ['wasi-c', 'clang cannot compile for WASI (Debian: clang lld wasi-libc libclang-rt-dev-wasm32)'],
  rust: [
    'wasi-rust',
    'rustc cannot compile for WASI (rustup target add wasm32-wasip1; Debian: libstd-rust-dev-wasm32)',
  ],
};

const compilers: Partial<Record<Language, Promise<Compiler | undefined>>> = {};

/** Whether this machine cannot compile the language for WASI. Prints the reason. */
export async function lacksWasi(language: Language): Promise<boolean> {
  const [requirement, reason] = MISSING[language];
  return lack(requirement, (await compilerOf(language)) ? undefined : reason);
}

/**
 * Compiles one file, unless that was done before.
 *
 * @param file its path below `test/guests/LANGUAGE/`
 * @returns the path of the module
 */
export async function compileWasi(language: Language, file: string): Promise<string> {
  const { command, flags } = (await compilerOf(language)) as Compiler;
  return compile('node.wasm', {
    compiler: command,
    args: [...flags, basename(file)],
    folder: join(language, dirname(file)),
    env: { GOOS: 'wasip1', GOARCH: 'wasm' },
  });
}

/** Relabels a Go module as built by a much later version of Go. Its code stays the same. */
export function fromFutureGo(module: Uint8Array): Uint8Array {
  const bytes = Buffer.from(module);
  bytes.write('go1.99', bytes.indexOf('go1.', bytes.lastIndexOf('\x09producers')));
  return bytes;
}

function compilerOf(language: Language): Promise<Compiler | undefined> {
  compilers[language] ??= FINDERS[language]();
  return compilers[language];
}

async function outputOf(command: string, ...args: string[]): Promise<string | undefined> {
  const { exitCode, stdout } = await execa(command, args, { reject: false });
  return exitCode === 0 ? stdout : undefined;
}
