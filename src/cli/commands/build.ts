import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, relative, resolve } from 'node:path';
import type { Command } from 'commander';
import { AssayError } from '../../core/kernel/errors.js';
import { isFolder, makeFolder } from '../../core/reading/files.js';
import { explainWriteErrors } from '../../core/reading/output-file.js';
import { compileGo } from '../../guests/go/compile.js';
import { showingProgress } from '../output/with-progress.js';
import type { Session } from '../session.js';

/**
 * Flags of `go build` that the user may not pass: Assay sets them itself, or they would keep Go from writing a module.
 */
const TAKEN = /^--?(o|overlay|C|n)(=|$)/;

/** `assay build go FOLDER`: a server as a module whose `net` uses the simulator's streams. */
export function addBuildCommand(program: Command, session: Session): void {
  program
    .command('build')
    .command('go')
    .description('compile a Go program to WebAssembly, so that it runs in the simulator and uses simulated TCP')
    .argument('<folder>', 'the folder of the main package, such as ./cmd/server')
    .argument('[flags...]', 'extra flags for `go build`, such as -tags sim; put them after --')
    .option('-o, --out <file>', "the WebAssembly file to write (default: the folder's name plus .wasm)")
    .option('--json', 'print the path of the written file as JSON')
    .action(async (path: string, flags: string[], options: { readonly out?: string }) => {
      const folder = resolve(session.folder, path);
      const out = resolve(session.folder, options.out ?? `${basename(folder)}.wasm`);
      requireSources(path, folder);
      requireFlags(flags);
      requireModuleName(out);
      explainWriteErrors('--out', out, () => makeFolder(dirname(out)));
      await showingProgress(session, `building ${path}`, () =>
        compileGo(folder, { flags, out, signal: session.signal }),
      );
      const written = relative(session.folder, out);
      session.print(
        `Wrote ${written} (${(statSync(out).size / 1e6).toFixed(1)} MB). Set your adapter's \`program\` to this file.`,
      );
      session.printJson({ written: [written] });
    });
}

function requireSources(path: string, folder: string): void {
  const refuse = (message: string, example = './cmd/server') =>
    new AssayError('bad-argument', message, `Name the folder of one main package: assay build go ${example}`);
  if (!existsSync(folder)) throw refuse(`there is no folder ${path}`);
  if (!statSync(folder).isDirectory()) throw refuse(`${path} is a file`, dirname(path));
  if (!readdirSync(folder).some((name) => name.endsWith('.go'))) throw refuse(`${path} has no Go files`);
}

function requireFlags(flags: readonly string[]): void {
  const [first = '-'] = flags;
  if (!first.startsWith('-')) {
    throw new AssayError('bad-argument', `"${first}" is not a flag of \`go build\``, 'Build one folder at a time.');
  }
  const taken = flags.find((flag) => TAKEN.test(flag));
  if (taken !== undefined) {
    throw new AssayError(
      'bad-argument',
      `${taken} cannot be passed to \`go build\``,
      'Remove that flag. To name the output file, use --out.',
    );
  }
}

function requireModuleName(out: string): void {
  if (out.endsWith('.wasm') && !isFolder(out)) return;
  throw new AssayError(
    'bad-argument',
    `--out must name a file that ends in .wasm, not ${out}`,
    'The simulator recognizes a WebAssembly module by that extension.',
  );
}
