import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { posix } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { AssayError, invariant } from '../../core/kernel/errors.js';
import { hash53 } from '../../core/kernel/hash.js';
import { applyPatch } from './apply.js';

/** The modules that a patch may change in a built package, together with everything they import. */
const ENTRIES: readonly string[] = [
  'src/consensus/raft/index.ts',
  'src/consensus/pbft/index.ts',
  'src/consensus/parallel-raft/index.ts',
  'src/consensus/multiraft/index.ts',
  'src/consensus/node/host.ts',
  'src/systems/pbft/client.ts',
];

/** Returns a module's code as CommonJS, given its source path relative to the package root. */
export type ModuleCodeLookup = (file: string) => string;

/** The compiled code that the build stores, because a package or container has neither the sources nor a compiler. */
export interface Precompiled {
  /** The code of the correct modules. */
  readonly correct: Readonly<Record<string, string>>;
  /** How each patch changes that code, keyed by the patch's hash and then by file. */
  readonly changes: Readonly<Record<string, Readonly<Record<string, Change>>>>;
}

/** Keeps `head` characters at the start of a text and `tail` at its end, and puts `middle` between them. */
type Change = readonly [head: number, middle: string, tail: number];

/** {@link Precompiled} as JSON, in gzip and base64. The bundler defines it for the node process, which must be one file. */
declare const PRECOMPILED: string | undefined;

let precompiled: Precompiled | undefined;
/** Compiled code by source text. Patches share the files that they do not change. */
const compiled = new Map<string, string>();

/**
 * Returns the modules with this patch applied. They are compiled now if Assay runs from its sources, and otherwise
 * taken from the build.
 */
export function compiledModules(patch: string): ModuleCodeLookup {
  const here = new URL(import.meta.url);
  if (here.pathname.endsWith('.ts')) return fromSources(new URL('../../../', here), patch);
  if (precompiled === undefined) {
    const bytes =
      typeof PRECOMPILED === 'string'
        ? Buffer.from(PRECOMPILED, 'base64')
        : readFileSync(new URL('precompiled.json.gz', here));
    precompiled = JSON.parse(gunzipSync(bytes).toString()) as Precompiled;
  }
  return fromPrecompiled(precompiled, patch);
}

/** @param root the folder that has `src` */
export function fromSources(root: URL, patch?: string): ModuleCodeLookup {
  const read = (file: string): string => readFileSync(new URL(file, root), 'utf8');
  const patched = patch === undefined ? undefined : applyPatch(patch, read);
  return (file) => compile(patched?.get(file) ?? read(file), file);
}

export function fromPrecompiled({ correct, changes }: Precompiled, patch: string): ModuleCodeLookup {
  const changed = changes[hash53(patch)];
  if (changed === undefined) {
    throw new AssayError('harness', 'this build of Assay does not contain the patch', 'Run `npm run build`.');
  }
  return (file) => {
    const code = correct[file];
    invariant(code !== undefined, () => `${file} was not precompiled`);
    const change = changed[file];
    if (change === undefined) return code;
    const [head, middle, tail] = change;
    return code.slice(0, head) + middle + code.slice(code.length - tail);
  };
}

/** Compiles {@link ENTRIES} and their imports, once unpatched and once with each of `patches`. */
export function precompile(root: URL, patches: readonly string[]): Precompiled {
  const correctCode = fromSources(root);
  const correct: Record<string, string> = {};
  const add = (file: string): void => {
    if (file in correct) return;
    correct[file] = correctCode(file);
    addImports(file, correct[file]);
  };
  const addImports = (file: string, code: string): void => {
    for (const [, specifier = ''] of code.matchAll(/\brequire\("(\.[^"]+)"\)/g)) add(importedFile(file, specifier));
  };
  for (const entry of ENTRIES) add(entry);
  const changes = patches.map((patch) => {
    const texts = applyPatch(patch, (file) => readFileSync(new URL(file, root), 'utf8'));
    const changed = [...texts].map(([file, text]) => {
      invariant(file in correct, () => `a patch changes ${file}, which no entry point imports`);
      const code = compile(text, file);
      addImports(file, code);
      return [file, changeOf(correctCode(file), code)];
    });
    return [hash53(patch), Object.fromEntries(changed)];
  });
  return { correct, changes: Object.fromEntries(changes) };
}

/** Resolves a relative import in `file` to the path of a source file. */
export function importedFile(file: string, specifier: string): string {
  return posix.join(posix.dirname(file), specifier).replace(/\.js$/, '.ts');
}

function compile(source: string, file: string): string {
  let code = compiled.get(source);
  if (code === undefined) {
    // Load esbuild lazily: it is a development dependency, and this code runs only in a checkout.
    const esbuild = createRequire(import.meta.url)('esbuild') as {
      transformSync(source: string, options: object): { readonly code: string };
    };
    code = esbuild.transformSync(source, { loader: 'ts', format: 'cjs', target: 'es2023', sourcefile: file }).code;
    compiled.set(source, code);
  }
  return code;
}

function changeOf(before: string, after: string): Change {
  const most = Math.min(before.length, after.length);
  let head = 0;
  while (head < most && before[head] === after[head]) head++;
  let tail = 0;
  while (head + tail < most && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  return [head, after.slice(head, after.length - tail), tail];
}
