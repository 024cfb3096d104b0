import { cachedDataVersionTag } from 'node:v8';
import vm from 'node:vm';
import type { CodeFile, ProgramFiles } from '../code.js';

export type Importer = (specifier: string, from: CodeFile) => Promise<vm.Module>;

type Wrapper = (exports: unknown, require: unknown, module: unknown, filename: string, dirname: string) => void;

/** A program's code, compiled once for all processes of a worker. */
export class CompiledProgram {
  /** The importer of the current process. */
  importer: Importer | undefined;
  readonly byName: ReadonlyMap<string, CodeFile>;
  private readonly wrappers = new Map<CodeFile, Wrapper>();
  private readonly bytecode = new Map<CodeFile, Buffer>();
  private bytecodeTag: number | undefined;

  constructor(readonly code: ProgramFiles) {
    this.byName = new Map(code.files.map((file) => [file.name, file]));
  }

  /** @throws SyntaxError */
  commonJs(file: CodeFile, filename: string): Wrapper {
    if (file.flaw !== undefined) throw new SyntaxError(file.flaw);
    let wrapper = this.wrappers.get(file);
    wrapper ??= naming(file, () =>
      vm.compileFunction(file.text, ['exports', 'require', 'module', '__filename', '__dirname'], {
        filename,
        importModuleDynamically: this.importerOf(file),
      } as vm.CompileFunctionOptions),
    ) as Wrapper;
    this.wrappers.set(file, wrapper);
    return wrapper;
  }

  /**
   * Creates a new instance of an ES module from cached bytecode. Each process needs its own, because a module can be
   * evaluated only once.
   *
   * @throws SyntaxError
   */
  module(file: CodeFile, identifier: string, meta: () => object): vm.Module {
    // V8 rejects bytecode once one of its flags has changed, and the first Linux program changes one.
    const tag = cachedDataVersionTag();
    if (tag !== this.bytecodeTag) this.bytecode.clear();
    this.bytecodeTag = tag;
    const cachedData = this.bytecode.get(file);
    const options = {
      identifier,
      ...(cachedData && { cachedData }),
      initializeImportMeta: (target: object) => Object.assign(target, meta()),
      importModuleDynamically: this.importerOf(file),
    };
    const module = naming(file, () => new vm.SourceTextModule(file.text, options as vm.SourceTextModuleOptions));
    if (!cachedData) this.bytecode.set(file, (module as unknown as vm.Script).createCachedData());
    return module;
  }

  private importerOf(file: CodeFile): unknown {
    return (specifier: string) => this.importer?.(specifier, file);
  }
}

/** Adds the file name and line to a syntax error, whose stack has no frame in that file. */
function naming<T>(file: CodeFile, compile: () => T): T {
  try {
    return compile();
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const line = /^\/.*(:\d+)\n/.exec(error.stack ?? '')?.[1] ?? '';
    throw new SyntaxError(`${file.name}${line}: ${error.message}`);
  }
}
