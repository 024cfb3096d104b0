import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { isBuiltin } from 'node:module';
import { basename, dirname, extname, join, relative, sep } from 'node:path';
import { compileFunction } from 'node:vm';
import enhancedResolve from 'enhanced-resolve';
import { messageOf } from '../../kernel/errors.js';
import type { Code, CodeFile, LinkKind } from './code.js';
import { mentionsIn } from './specifiers.js';

const PACKAGES = `${sep}node_modules${sep}`;
const SCRIPT = /(?<!\.d)\.[cm]?[jt]s$/;

/** Reads a main module, and all files that it may load. */
export async function readCode(main: string): Promise<Code> {
  const resolvers = { require: resolverOf('require'), import: resolverOf('import') };
  const paths = [fs.realpathSync(main)];
  const indexOf = (path: string) => (paths.includes(path) ? paths.indexOf(path) : paths.push(path) - 1);
  const unnamed: Omit<CodeFile, 'name'>[] = [];
  for (const path of paths) {
    const file = await readFile(path);
    const { specifiers, folders } = mentionsIn(file.format === 'json' ? '' : file.text);
    const linksOf = (kind: LinkKind) => {
      const links = new Map<string, number | null>();
      for (const specifier of specifiers[kind]) {
        if (isBuiltin(specifier)) continue;
        const found = resolvers[kind](dirname(path), specifier);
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
  return { hash: hash.digest('hex'), files };
}

/** Follows Node's rules, and TypeScript's: it writes `./log.js` or `./log` for `./log.ts`. */
function resolverOf(kind: LinkKind): (folder: string, specifier: string) => string | undefined {
  const resolve = enhancedResolve.create.sync({
    fileSystem: new enhancedResolve.CachedInputFileSystem(fs as never, 60_000),
    conditionNames: ['node', kind],
    extensions: ['.js', '.json', '.node', '.ts'],
    extensionAlias: { '.js': ['.js', '.ts', '.js.js'], '.mjs': ['.mjs', '.mts'], '.cjs': ['.cjs', '.cts'] },
  });
  return (folder, specifier) => {
    try {
      const found = resolve(folder, specifier) || '';
      // The resolver escapes a `#` in a path.
      const path = found.replaceAll('\0#', '#');
      return fs.statSync(path).isFile() ? path : undefined;
    } catch {
      // Perhaps it is optional. If not, the program gets Node's error when it loads it.
      return undefined;
    }
  };
}

function scriptsIn(folder: string): string[] {
  if (!fs.existsSync(folder) || !fs.statSync(folder).isDirectory()) return [];
  return fs
    .readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && SCRIPT.test(entry.name))
    .map(({ name }) => fs.realpathSync(join(folder, name)))
    .sort();
}

async function readFile(path: string): Promise<Pick<CodeFile, 'format' | 'text' | 'flaw'>> {
  if (path.endsWith('.node')) return { format: 'native', text: '' };
  const text = fs.readFileSync(path, 'utf8').replace(/^\uFEFF/, '');
  if (path.endsWith('.json')) return { format: 'json', text };
  if (!/\.[cm]?ts$/.test(path)) return { format: formatOf(path, text), text };
  const { toJavaScript } = await import('../../typescript/hooks.js');
  try {
    const code = toJavaScript(text, basename(path));
    const format = formatOf(path, code);
    return { format, text: format === 'module' ? code + standInsForTypes(text, code) : code };
  } catch (error) {
    return { format: 'commonjs', text: '', flaw: messageOf(error) };
  }
}

/** TypeScript lets a module import a type like a value. Such an import must find something. */
function standInsForTypes(source: string, code: string): string {
  const declared = source.matchAll(/^export\s+(?:declare\s+)?(?:type|interface)\s+(\w+)/gm);
  const isValue = (name: string) =>
    new RegExp(String.raw`^\s*export\s+(?:(?:async\s+)?\w+\*?\s+|\{[^}]*)\b${name}\b`, 'm').test(code);
  const types = [...new Set([...declared].map((match) => match[1] as string))].filter((name) => !isValue(name));
  return types.length === 0 ? '' : `\nlet $type; export { ${types.map((name) => `$type as ${name}`).join(', ')} };`;
}

function formatOf(path: string, code: string): 'commonjs' | 'module' {
  if (/^\.m[jt]s$/.test(extname(path))) return 'module';
  if (path.endsWith('.cjs')) return 'commonjs';
  if (!path.endsWith('.cts') && isInModulePackage(dirname(path))) return 'module';
  if (!/\b(import|export|await)\b/.test(code)) return 'commonjs';
  try {
    compileFunction(code);
    return 'commonjs';
  } catch {
    return 'module';
  }
}

function isInModulePackage(folder: string): boolean {
  const manifest = join(folder, 'package.json');
  if (fs.existsSync(manifest)) return /"type"\s*:\s*"module"/.test(fs.readFileSync(manifest, 'utf8'));
  return dirname(folder) !== folder && isInModulePackage(dirname(folder));
}

/** Names that are the same wherever the program and its packages are installed. */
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
    // Two versions of a package.
    while (taken.has(name)) name = join('node_modules', name);
    taken.add(name);
    return name.replaceAll(sep, '/');
  });
}
