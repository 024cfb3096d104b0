import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { lack } from './requirements.js';

export type Language = 'go' | 'c' | 'rust';

const GUESTS = fileURLToPath(new URL('../guests/', import.meta.url));
const CACHE = join(tmpdir(), `assay-test-wasm-${process.getuid?.()}`);

/** A command that compiles for WASI, and a text that identifies its version. */
interface Compiler {
  readonly command: string;
  readonly version: string;
  args(source: string, output: string): string[];
}

/** A newer compiler may have new warnings, so they are errors only in CI. */
const strict = (flag: string) => (process.env.CI ? [flag] : []);

const FINDERS: Record<Language, () => Promise<Compiler | undefined>> = {
  async go() {
    const version = await outputOf('go', 'version');
    if (version === undefined) return undefined;
    return { command: 'go', version, args: (source, output) => ['build', '-trimpath', '-o', output, source] };
  },
  async c() {
    const library = await outputOf('clang', '--target=wasm32-wasi', '-print-file-name=libc.a');
    if (library === undefined || !existsSync(library)) return undefined;
    const flags = ['--target=wasm32-wasi', '-O1', '-Wall', '-Wextra', ...strict('-Werror'), '-Wno-unused-value'];
    return { command: 'clang', version: library, args: (source, output) => [...flags, source, '-o', output] };
  },
  // Also try /usr/bin/rustc: the first rustc in PATH may be rustup's, while only the system's has the WASI library.
  async rust() {
    for (const command of ['rustc', '/usr/bin/rustc'])
      for (const target of ['wasm32-wasip1', 'wasm32-wasi']) {
        const library = await outputOf(command, '--print', 'target-libdir', '--target', target);
        if (library === undefined || !existsSync(library)) continue;
        const flags = ['--edition=2021', `--target=${target}`, ...strict('-Dwarnings'), '-Cstrip=debuginfo'];
        return { command, version: library, args: (source, output) => [...flags, source, '-o', output] };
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
  const { command, version, args } = (await compilerOf(language)) as Compiler;
  const source = join(GUESTS, language, file);
  const hash = createHash('sha256')
    .update(`${version} ${args('', '')}`)
    .update(readFileSync(source))
    .digest('hex');
  const module = join(CACHE, hash.slice(0, 16), 'node.wasm');
  if (existsSync(module)) return module;
  // Compile to a unique name first, because other test files may compile the same module concurrently.
  const unfinished = join(dirname(module), `${randomUUID()}.wasm`);
  mkdirSync(dirname(module), { recursive: true });
  const env = { GOOS: 'wasip1', GOARCH: 'wasm' };
  await execa(command, args(basename(source), unfinished), { cwd: dirname(source), env });
  renameSync(unfinished, module);
  return module;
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
