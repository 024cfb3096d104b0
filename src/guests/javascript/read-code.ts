import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, extname, join, relative, sep } from 'node:path';
import { compileFunction } from 'node:vm';
import enhancedResolve from 'enhanced-resolve';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { specifiersIn } from '../../core/modules/specifiers.js';
import { isFolder } from '../../core/reading/files.js';
import { hostAccess } from '../archive/host.js';
import type { CodeFile, ImportKind, ProgramFiles } from './code.js';

const PACKAGES = `${sep}node_modules${sep}`;
const TYPESCRIPT = /\.[cm]?ts$/;
const SCRIPT = /(?<!\.d)\.[cm]?[jt]s$/;

/**
 * Reads a main module, and all files that it may load.
 *
 * @returns the code, and the paths of the files that belong to no package
 */
export async function readCode(main: string): Promise<{ code: ProgramFiles; sources: string[] }> {
  const resolvers = { require: resolverOf('require'), import: resolverOf('import') };
  const tsconfig = TYPESCRIPT.test(main) ? nearest('tsconfig.json', dirname(fs.realpathSync(main))) : undefined;
  const aliased = tsconfig === undefined ? undefined : resolverOf('import', tsconfig);
  const paths = [fs.realpathSync(main)];
  const indexOf = (path: string) => (paths.includes(path) ? paths.indexOf(path) : paths.push(path) - 1);
  const unnamed: Omit<CodeFile, 'name'>[] = [];
  for (const path of paths) {
    hostAccess.observer?.onProgram?.(path);
    const file = await readFile(path);
    const { specifiers, folders } = specifiersIn(file.format === 'json' ? '' : file.text);
    const linksOf = (kind: ImportKind) => {
      const links = new Map<string, number | null>();
      for (const specifier of specifiers[kind]) {
        if (isBuiltin(specifier)) continue;
        const found =
          resolvers[kind](dirname(path), specifier) ??
          (TYPESCRIPT.test(path) ? aliased?.(dirname(path), specifier) : undefined);
        links.set(specifier, found === undefined ? null : indexOf(found));
      }
      return links;
    };
    unnamed.push({ ...file, links: { require: linksOf('require'), import: linksOf('import') } });
    for (const folder of folders) scriptsIn(join(dirname(path), folder)).forEach(indexOf);
  }
  const names = namesOf(paths);
  const files = unnamed.map((file, index) => ({ ...file, name: names[index] as string }));
  const hash = createHash('sha256');
  for (const { name, format, text } of files) hash.update(JSON.stringify([name, format, text]));
  return { code: { hash: hash.digest('hex'), files }, sources: paths.filter((path) => !path.includes(PACKAGES)) };
}

/**
 * Makes a resolver that follows Node's rules and TypeScript's, in which `./log.js` or `./log` means `./log.ts`.
 *
 * @param tsconfig a file whose `paths` and `baseUrl` count too
 */
function resolverOf(kind: ImportKind, tsconfig?: string): (folder: string, specifier: string) => string | undefined {
  const resolve = enhancedResolve.create.sync({
    fileSystem: new enhancedResolve.CachedInputFileSystem(fs as never, 60_000),
    conditionNames: ['node', kind],
    extensions: ['.js', '.json', '.node', '.ts', '.d.ts'],
    ...(tsconfig && { tsconfig }),
    extensionAlias: { '.js': ['.js', '.ts', '.d.ts', '.js.js'], '.mjs': ['.mjs', '.mts'], '.cjs': ['.cjs', '.cts'] },
  });
  return (folder, specifier) => {
    try {
      const found = resolve(folder, specifier) || '';
      // Undo the resolver's escaping of `#` in a path.
      const path = found.replaceAll('\0#', '#');
      return fs.statSync(path).isFile() ? path : undefined;
    } catch {
      // Do not fail yet, because the module may be optional. If it is not, the program gets Node's error when it tries
      // to load it.
      return undefined;
    }
  };
}

function scriptsIn(folder: string): string[] {
  if (!isFolder(folder)) return [];
  return fs
    .readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && SCRIPT.test(entry.name))
    .map(({ name }) => fs.realpathSync(join(folder, name)))
    .sort();
}

async function readFile(path: string): Promise<Omit<CodeFile, 'name' | 'links'>> {
  if (path.endsWith('.node')) return { format: 'native', text: '' };
  const text = fs.readFileSync(path, 'utf8').replace(/^\uFEFF/, '');
  if (path.endsWith('.json')) return { format: 'json', text };
  if (!TYPESCRIPT.test(path)) return { format: formatOf(path, text), text };
  return (await import('./type-script.js')).readTypeScript(path, text, (code) => formatOf(path, code));
}

function formatOf(path: string, code: string): 'commonjs' | 'module' {
  if (/^\.m[jt]s$/.test(extname(path))) return 'module';
  if (path.endsWith('.d.ts')) return 'module';
  if (path.endsWith('.cjs')) return 'commonjs';
  if (!path.endsWith('.cts') && isInModulePackage(dirname(path))) return 'module';
  if (!/\b(import|export|await)\b/.test(code)) return 'commonjs';
  return tryOrUndefined(() => compileFunction(code)) ? 'commonjs' : 'module';
}

function isInModulePackage(folder: string): boolean {
  const manifest = nearest('package.json', folder);
  return manifest !== undefined && /"type"\s*:\s*"module"/.test(fs.readFileSync(manifest, 'utf8'));
}

/** The file of this name in the folder, or in the nearest one above it. */
function nearest(name: string, folder: string): string | undefined {
  if (fs.existsSync(join(folder, name))) return join(folder, name);
  return dirname(folder) === folder ? undefined : nearest(name, dirname(folder));
}

/**
 * Names the files without host paths, so that the names are the same wherever the program and its packages are
 * installed.
 */
function namesOf(paths: readonly string[]): string[] {
  const main = paths[0] as string;
  let root = dirname(main);
  const packagesOfMain = main.slice(0, main.lastIndexOf(PACKAGES) + 1);
  const isOwn = (path: string) => path.slice(0, path.lastIndexOf(PACKAGES) + 1) === packagesOfMain;
  const packageOfMain = /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+[\\/]/.exec(main)?.[0] ?? '';
  const own = new Set(paths.filter((path) => isOwn(path) && path.startsWith(packageOfMain)));
  for (const path of own) while (relative(root, path).startsWith(`..${sep}`)) root = dirname(root);
  const taken = new Set<string>();
  return paths.map((path) => {
    let name = own.has(path) ? relative(root, path) : path.slice(path.lastIndexOf(PACKAGES) + 1);
    // Make the name unique: two versions of a package would otherwise get the same one.
    while (taken.has(name)) name = join('node_modules', name);
    taken.add(name);
    return name.replaceAll(sep, '/');
  });
}
