import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { AssayError } from '../../kernel/errors.js';
import { findLibraries, type Lookup } from './libraries.js';
import { Toolchain } from './toolchain.js';

/** The module then depends neither on where its sources lie nor on their repository. */
const FLAGS = ['-trimpath', '-buildvcs=false'];

const filesIn = (list: string) => `{{range .${list}}}{{$.ImportPath}}\t{{$.Dir}}\t{{.}}\n{{end}}`;
/** A template of `go list`: a line for each source file outside the standard library, and for each `go.mod`. */
const SOURCES = `{{if not .Standard}}${['GoFiles', 'SFiles', 'EmbedFiles'].map(filesIn).join('')}{{with .Module}}{{if .GoMod}}{{.Path}} {{.GoVersion}}\n{{end}}{{end}}{{end}}`;

/**
 * Compiles the main package in a folder for WASI, unless the cache has a module of the same sources, libraries and toolchain.
 * Several threads and processes may do so at once.
 *
 * @returns the path of the module
 * @throws AssayError `unsupported` without Go, `bad-file` if a library is missing or the program does not compile
 */
export async function compileGo(path: string): Promise<string> {
  const folder = resolve(path);
  const toolchain = await Toolchain.find(`${folder} is a program in Go`);
  const scratch = mkdtempSync(join(tmpdir(), 'assay-go-'));
  try {
    const lookup = await findLibraries(folder, scratch);
    const go = async (...args: string[]) => {
      const { failed, stdout, stderr } = await toolchain.run([...args, ...lookup.args], { cwd: folder, ...lookup });
      if (failed) throw failureOf(folder, stderr, lookup);
      return stdout;
    };
    const module = join(cacheFolder(), `${hashOf(toolchain, await go('list', ...FLAGS, '-deps', '-f', SOURCES))}.wasm`);
    if (existsSync(module)) return module;
    const unfinished = `${module}.${randomUUID()}`;
    mkdirSync(dirname(module), { recursive: true });
    await go('build', ...FLAGS, '-o', unfinished);
    renameSync(unfinished, module);
    return module;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

function cacheFolder(): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'assay', 'go');
}

function hashOf({ version }: Toolchain, sources: string): string {
  const hash = createHash('sha256').update(`${version} ${FLAGS} ${process.env.GOFLAGS ?? ''}`);
  for (const line of sources.split('\n')) {
    const [name, folder = '', file] = line.split('\t');
    hash.update(`\0${name}\0${file}\0`);
    if (file !== undefined) hash.update(readFileSync(join(folder, file)));
  }
  return hash.digest('hex').slice(0, 32);
}

function failureOf(folder: string, stderr: string, { missing }: Lookup): AssayError {
  const said = stderr.trim().split('\n').slice(0, 20).join('\n');
  const names = missing.map((each) => each.split(' ')[0]).join(' ');
  return new AssayError(
    'bad-file',
    `Go cannot compile ${folder} for WASI:\n${said}`,
    missing.length > 0
      ? `It needs Debian's ${missing.join(' and ')} (\`apt-get install ${names}\`), or a module proxy (GOPROXY).`
      : 'The same happens with `GOOS=wasip1 GOARCH=wasm go build` in that folder.',
  );
}
