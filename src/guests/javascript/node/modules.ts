import { isBuiltin } from 'node:module';
import { posix } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import vm from 'node:vm';
import type { CodeFile, ImportKind } from '../code.js';
import type { CompiledProgram } from './compiled.js';
import { withErrorCode } from './errors.js';
import { NativePackages } from './native-packages.js';
import { deepUnsupportedStub } from './refusals.js';
import type { SyscallClient } from './system.js';

interface CommonJs {
  exports: unknown;
  loaded: boolean;
  [other: string]: unknown;
}

const ENDINGS = ['', '.js', '.json', '.ts', '/index.js', '/index.ts'];

/** The modules of one process. To the guest, they appear to be in its data folder. */
export class ModuleLoader {
  private readonly files: readonly CodeFile[];
  private readonly cache: Record<string, CommonJs> = Object.create(null);
  private readonly modules = new Map<CodeFile, vm.Module>();
  /** Keeps the wrapper modules referenced, because Node crashes if one is garbage-collected before it is evaluated. */
  private readonly wrapped: vm.Module[] = [];
  private readonly linkErrors = new Map<CodeFile, unknown>();
  /** Serializes linking: Node cannot concurrently link two graphs that share a module. */
  private linking: Promise<unknown> = Promise.resolve();
  private main: CommonJs | undefined;
  private readonly natives: NativePackages;

  constructor(
    private readonly system: SyscallClient,
    private readonly compiled: CompiledProgram,
    private readonly builtin: (name: string) => unknown,
  ) {
    this.files = compiled.code.files;
    this.natives = new NativePackages(system, this.files);
    compiled.importer = (specifier, from) => this.import(this.resolve(specifier, from, 'import'));
  }

  get mainPath(): string {
    return this.pathOf(this.files[0] as CodeFile);
  }

  /** Links the required ES modules in advance, because linking is asynchronous and `require` cannot wait. */
  async linkRequiredModules(): Promise<void> {
    const required = new Set(this.files.flatMap(({ links }) => [...links.require.values()]));
    for (const [index, file] of this.files.entries())
      if (file.format === 'module' && index > 0 && required.has(index))
        await this.link(file).catch((error: unknown) => this.linkErrors.set(file, error));
  }

  /** @returns a promise if it is an ES module */
  runMain(): Promise<unknown> | undefined {
    const main = this.files[0] as CodeFile;
    if (main.format === 'module') return this.import(main);
    this.require(main);
    return undefined;
  }

  /** The program's file at this path. */
  at(path: string): CodeFile | undefined {
    const { folder } = this.system.start;
    return path.startsWith(`${folder}/`) ? this.compiled.byName.get(path.slice(folder.length + 1)) : undefined;
  }

  createRequire(path: string | URL): unknown {
    const file = this.at(String(path).startsWith('file:') ? fileURLToPath(path) : String(path));
    return this.requireOf(file ?? (this.files[0] as CodeFile));
  }

  private pathOf({ name }: CodeFile): string {
    return `${this.system.start.folder}/${name}`;
  }

  /** @returns a file, or the name of a built-in module */
  private resolve(specifier: string, from: CodeFile, kind: ImportKind): CodeFile | string {
    if (isBuiltin(specifier)) return specifier.replace(/^node:/, '');
    const index = from.links[kind].get(specifier);
    if (index === null) {
      const code = kind === 'import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND';
      throw withErrorCode(new Error(`Cannot find module '${specifier}' from ${from.name}`), code);
    }
    if (index !== undefined) return this.files[index] as CodeFile;
    const isUrl = specifier.startsWith('file:');
    const path = isUrl ? fileURLToPath(specifier) : posix.resolve(this.pathOf(from), '..', specifier);
    const paths = [...ENDINGS.map((ending) => path + ending), path.replace(/js$/, 'ts')];
    const found = isUrl || /^[./]/.test(specifier) ? paths.map((each) => this.at(each)).find(Boolean) : undefined;
    const wayOut = `The simulator reads all code before the run. In ${from.name}, call ${kind}('…') with a string literal.`;
    return found ?? this.system.refuse(`loads '${specifier}', a module whose name it computes at run time`, wayOut);
  }

  private requireOf(from: CodeFile): object {
    const resolve = (specifier: string) => {
      const found = this.resolve(specifier, from, 'require');
      return typeof found === 'string' ? specifier : this.pathOf(found);
    };
    const require = (specifier: string) => {
      const file = this.resolve(specifier, from, 'require');
      return this.natives.load(file, from, specifier, () => this.require(file));
    };
    return Object.assign(require, { resolve, cache: this.cache, main: this.main, extensions: {} });
  }

  private require(file: CodeFile | string): unknown {
    if (typeof file === 'string') return this.builtin(file);
    if (file.format === 'module') return this.requireModule(file);
    const filename = this.pathOf(file);
    const known = this.cache[filename];
    if (known) return known.exports;
    const path = posix.dirname(filename);
    const module: CommonJs = { id: filename, filename, path, exports: {}, loaded: false, children: [], paths: [] };
    if (file === this.files[0]) this.main ??= Object.assign(module, { id: '.' });
    module.parent = module === this.main ? null : (this.main ?? {});
    module.require = this.requireOf(file);
    this.cache[filename] = module;
    try {
      if (file.format === 'json') module.exports = JSON.parse(file.text);
      else if (file.format === 'native')
        module.exports = deepUnsupportedStub(this.system, `the native module ${file.name}`);
      else
        this.compiled
          .commonJs(file, filename)
          .call(module.exports, module.exports, module.require, module, filename, path);
      module.loaded = true;
    } finally {
      if (!module.loaded) delete this.cache[filename];
    }
    return module.exports;
  }

  private requireModule(file: CodeFile): unknown {
    if (this.linkErrors.has(file)) throw this.linkErrors.get(file);
    const module = this.modules.get(file);
    // Unless the module has a top-level await, it is fully evaluated when `evaluate` returns.
    if (module?.status === 'linked') module.evaluate().catch(() => {});
    if (module?.status === 'errored') throw module.error;
    if (module?.status === 'evaluated') return module.namespace;
    return this.system.refuse(
      `requires the ES module ${file.name} in a dependency cycle or by a computed name`,
      'Load that module with `import` instead of `require`.',
    );
  }

  private async import(file: CodeFile | string): Promise<vm.Module> {
    const module = await this.link(file);
    await module.evaluate();
    return module;
  }

  private link(file: CodeFile | string): Promise<vm.Module> {
    const linked = this.linking.then(async () => {
      const module = this.moduleOf(file);
      if (module.status === 'unlinked') await module.link((specifier, from) => this.dependency(specifier, from));
      return module;
    });
    this.linking = linked.catch(() => {});
    return linked;
  }

  private dependency(specifier: string, { identifier }: vm.Module): vm.Module {
    const from = this.at(fileURLToPath(identifier)) as CodeFile;
    const file = this.resolve(specifier, from, 'import');
    if (typeof file !== 'string' && file.format === 'module') return this.moduleOf(file);
    const { names = [], members = [], isExported } = importedNames(from).get(specifier) ?? {};
    // Load the real module for `export * from`: a stand-in for a native package would need export names that are
    // unknown.
    if (isExported) return this.moduleOf(file);
    const load = () => this.natives.load(file, from, specifier, () => this.require(file));
    return this.wrap(load, names.includes('*') && this.natives.isStandIn(load()) ? [...names, ...members] : names);
  }

  private moduleOf(file: CodeFile | string): vm.Module {
    if (typeof file === 'string' || file.format !== 'module') return this.wrap(() => this.require(file), ['*']);
    const filename = this.pathOf(file);
    const url = pathToFileURL(filename).href;
    const resolve = (specifier: string) => {
      if (/^[./]/.test(specifier)) return new URL(specifier, url).href;
      const found = this.resolve(specifier, file, 'import');
      return typeof found === 'string' ? `node:${found}` : pathToFileURL(this.pathOf(found)).href;
    };
    const meta = () => {
      const [dirname, main] = [posix.dirname(filename), file === this.files[0]];
      const module = { filename, exports: {} };
      const require = Object.assign(this.requireOf(file), main && { main: module });
      // TypeScript files get their CommonJS variables from this object; see `withCommonJs`.
      const commonJs = { require, module, __filename: filename, __dirname: dirname };
      return { url, filename, dirname, main, resolve, commonJs };
    };
    const module = this.modules.get(file) ?? this.compiled.module(file, url, meta);
    this.modules.set(file, module);
    return module;
  }

  /**
   * Wraps a module of another format as an ES module. To learn all its export names, it must be run now, ahead of its
   * place in the evaluation order.
   *
   * @param names what is imported from it; '*' for all
   */
  private wrap(load: () => unknown, names: readonly string[]): vm.Module {
    const all = names.includes('*') ? Object.keys(Object(load())) : [];
    const exported = [...new Set(['default', ...names, ...all])].filter((name) => name !== '*');
    const module: vm.SyntheticModule = new vm.SyntheticModule(exported, () => {
      const exports = load();
      for (const name of exported) module.setExport(name, name === 'default' ? exports : Object(exports)[name]);
    });
    this.wrapped.push(module);
    return module;
  }
}

const NAMED = /(?:\{([^{}]*)\}|\*\s*(?:as\s+([\w$]+))?)\s*from\s*['"]([^'"]+)['"]/g;

interface Imported {
  /** All words in the braces of the imports, or '*'. Extra words do no harm. */
  readonly names: string[];
  /** The members that the code accesses on a namespace import (`* as name`). */
  readonly members: string[];
  /** Whether the file re-exports it with `export * from`. */
  isExported?: boolean;
}

const importedByFile = new WeakMap<CodeFile, Map<string, Imported>>();

/** What a file imports from each specifier. */
function importedNames(file: CodeFile): Map<string, Imported> {
  let all = importedByFile.get(file);
  if (all) return all;
  all = new Map();
  for (const [, list, alias, specifier = ''] of file.text.matchAll(NAMED)) {
    const imported = all.get(specifier) ?? { names: [], members: [] };
    imported.names.push(...(list === undefined ? ['*'] : (list.match(/[\p{ID_Continue}$]+/gu) ?? [])));
    if (list === undefined && alias === undefined) imported.isExported = true;
    const members = alias && file.text.match(new RegExp(`(?<=${alias.replaceAll('$', '\\$')}\\.)[\\w$]+`, 'g'));
    if (members) imported.members.push(...new Set(members));
    all.set(specifier, imported);
  }
  importedByFile.set(file, all);
  return all;
}
