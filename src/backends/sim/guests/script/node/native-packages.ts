import type { CodeFile } from '../code.js';
import { anyRefusal } from './refusals.js';
import type { System } from './system.js';

/** Packages that search the disk for a native module, and throw because the simulated one has none. */
export const NATIVE_LOADER = /node_modules\/(bindings|node-gyp-build[\w-]*|(@mapbox\/)?node-pre-gyp)\//;

const PACKAGE = /^.*node_modules\/(@[^/]+\/)?[^/]+\//;
const MENTIONS_NATIVE = /\.node['"`]|\bprocess\.dlopen\b/;

/** A `try` that is still open, with blocks of one level in it. */
const OPEN_TRY = /\btry\s*\{(?:[^{}]|\{[^{}]*\})*(?:\{[^{}]*)?$/;
const TRY_CHARACTERS = 1000;

const nativeByProgram = new WeakMap<readonly CodeFile[], ReadonlySet<string>>();

/**
 * Lets a program import a package that needs a native module. If such a package fails to load, a refusal stands in for it, so the
 * run ends only when it is used. An import inside `try` fails as it would in Node, because its code knows what to do then.
 */
export class NativePackages {
  private readonly native: ReadonlySet<string>;
  private readonly standIns = new Map<CodeFile, object>();
  /** Whether one of the imports that are under way is inside `try`. */
  private isTried = false;

  constructor(
    private readonly system: System,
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
    // What an ES module throws cannot be caught here, so the files that it loads count like packages.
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
      // With this mark, compiled imports take it as it is, and do not copy its members.
      const standIn = Object.assign(anyRefusal(this.system, `the native module of ${name}`), { __esModule: true });
      this.standIns.set(file, standIn);
      return standIn;
    }
  }
}

/** For a file that no stand-in can replace. */
function loaderOf(system: System, { name }: CodeFile): object {
  const refuse = anyRefusal(system, `the native module of ${name}`);
  return Object.assign(() => refuse, { find: refuse });
}

/** Its folder. Empty for the program's own files. */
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
