import type { CodeFile } from '../code.js';
import { deepUnsupportedStub } from './refusals.js';
import type { SyscallClient } from './system.js';

/** Packages that search the disk for a native module, and throw because the simulated one has none. */
export const NATIVE_LOADER = /node_modules\/(bindings|node-gyp-build[\w-]*|(@mapbox\/)?node-pre-gyp)\//;

const PACKAGE = /^.*node_modules\/(@[^/]+\/)?[^/]+\//;
const MENTIONS_NATIVE = /\.node['"`]|\bprocess\.dlopen\b/;

/** Matches a `try` block that is still open. It may contain blocks nested one level deep. */
const OPEN_TRY = /\btry\s*\{(?:[^{}]|\{[^{}]*\})*(?:\{[^{}]*)?$/;
const TRY_CHARACTERS = 1000;

const nativeByProgram = new WeakMap<readonly CodeFile[], ReadonlySet<string>>();

/**
 * Lets a program import a package that needs a native module. If the package fails to load, it is replaced by a stub
 * that ends the run only when used. An import inside `try` fails as it would in Node, because that code handles the
 * failure.
 */
export class NativePackages {
  private readonly native: ReadonlySet<string>;
  private readonly standIns = new Map<CodeFile, object>();
  /** Whether one of the imports in progress is inside `try`. */
  private isTried = false;

  constructor(
    private readonly system: SyscallClient,
    files: readonly CodeFile[],
  ) {
    this.native = nativeByProgram.get(files) ?? nativePackagesIn(files);
    nativeByProgram.set(files, this.native);
  }

  /** Returns what `load` returns, or a stand-in for the file. */
  load(file: CodeFile | string, from: CodeFile, specifier: string, load: () => unknown): unknown {
    if (this.native.size === 0 || typeof file === 'string') return load();
    const { system, isTried } = this;
    const { throwsRefusals } = system;
    const name = packageOf(file);
    // Whether this import enters a package from outside. Every import by an ES module counts, even within one package,
    // because errors thrown by an ES module cannot be caught here.
    const isEntered = name !== packageOf(from) || from.format === 'module';
    const isNative = this.native.has(name) && isEntered;
    this.isTried ||= isInsideTry(from, specifier);
    system.throwsRefusals ||= isNative;
    try {
      if (!isNative || this.isTried) return load();
      if (NATIVE_LOADER.test(name))
        return packageOf(from) === '' || from.format === 'module' ? loaderOf(system, from) : load();
      return this.standIns.get(file) ?? this.loadOrStandIn(file, load);
    } finally {
      this.isTried = isTried;
      system.throwsRefusals = throwsRefusals;
    }
  }

  isStandIn(exports: unknown): boolean {
    return [...this.standIns.values()].includes(exports as object);
  }

  private loadOrStandIn(file: CodeFile, load: () => unknown): unknown {
    try {
      return load();
    } catch (error) {
      if (this.system.isOver) throw error;
      const name = packageOf(file).replace(/^.*node_modules\/|\/$/g, '');
      // With `__esModule`, transpiled imports use the object as it is instead of copying its members.
      const standIn = Object.assign(deepUnsupportedStub(this.system, `the native module of ${name}`), {
        __esModule: true,
      });
      this.standIns.set(file, standIn);
      return standIn;
    }
  }
}

/**
 * A stub for the native-module loader itself, used when the file that calls the loader cannot be replaced by a
 * stand-in.
 */
function loaderOf(system: SyscallClient, { name }: CodeFile): object {
  const refuse = deepUnsupportedStub(system, `the native module of ${name}`);
  return Object.assign(() => refuse, { find: refuse });
}

/** The folder of the file's package. Empty for the program's own files. */
function packageOf({ name }: CodeFile): string {
  return PACKAGE.exec(name)?.[0] ?? '';
}

function nativePackagesIn(files: readonly CodeFile[]): Set<string> {
  const isNative = (file: CodeFile | undefined) => file?.format === 'native' || NATIVE_LOADER.test(file?.name ?? '');
  const needsNative = (file: CodeFile) =>
    isNative(file) ||
    [...file.links.require.values()].some((index) => isNative(files[index ?? -1])) ||
    (file.format !== 'json' && MENTIONS_NATIVE.test(file.text));
  return new Set(files.filter((file) => packageOf(file) !== '' && needsNative(file)).map(packageOf));
}

function isInsideTry({ text }: CodeFile, specifier: string): boolean {
  const at = Math.max(...['"', "'", '`'].map((quote) => text.indexOf(`(${quote}${specifier}${quote}`)));
  return at >= 0 && OPEN_TRY.test(text.slice(Math.max(0, at - TRY_CHARACTERS), at));
}
