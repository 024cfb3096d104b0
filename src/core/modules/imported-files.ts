import { readdirSync, readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { tryOrUndefined } from '../kernel/thrown.js';
import { isFile, isFolder } from '../reading/files.js';
import { specifiersIn } from './specifiers.js';

export const MODULE_EXTENSION = /\.[cm]?[jt]s$/;
const ENDINGS = ['', '.ts', '.js', '.json', '/index.ts', '/index.js'];

interface FileTree {
  /** Returns the path without links. Undefined if it is missing, or is not to be followed. */
  add(path: string, use: 'read', isOfHarness: true): string | undefined;
}

/** Adds modules to a tree, with all that they may import. A package is taken whole, with its dependencies. */
export class ImportedFiles {
  private readonly met = new Set<string>();

  constructor(private readonly tree: FileTree) {}

  addModule(path: string): void {
    const file = this.take(path);
    if (file === undefined) return;
    const text = readFileSync(file, 'utf8');
    if (!MODULE_EXTENSION.test(file) && !text.startsWith('#!')) return;
    const folder = dirname(file);
    const { specifiers, folders } = specifiersIn(text);
    const manifest = this.addManifestAbove(folder);
    for (const name of new Set([...specifiers.import, ...specifiers.require])) {
      if (/^\.\.?(\/|$)/.test(name)) this.addRelative(resolve(folder, name));
      else if (name.startsWith('#') && manifest)
        this.addRelative(tryOrUndefined(() => createRequire(file).resolve(name)));
      else this.addPackage(/^(@[\w.-]+\/)?\w[\w.-]*/.exec(name)?.[0], folder);
    }
    for (const each of [...folders].map((name) => join(folder, name)).filter(isFolder))
      for (const name of readdirSync(each)) this.addRelative(join(each, name), MODULE_EXTENSION);
  }

  /** Only code is taken: any string may look like an import. */
  private addRelative(path: string | undefined, kind = /\.([cm]?[jt]s|json|node)$/): void {
    if (path === undefined) return;
    const file = [...ENDINGS.map((ending) => path + ending), path.replace(/js$/, 'ts')].find(isFile);
    if (file !== undefined && kind.test(file)) this.addModule(file);
  }

  private addManifestAbove(folder: string): boolean {
    if (this.tree.add(join(folder, 'package.json'), 'read', true)) return true;
    return folder !== dirname(folder) && this.addManifestAbove(dirname(folder));
  }

  /** Assay is the one that opens the archive. */
  private addPackage(name: string | undefined, from: string): void {
    if (name === undefined || name === 'assay' || isBuiltin(name)) return;
    const found = createRequire(join(from, '/'))
      .resolve.paths(name)
      ?.map((folder) => join(folder, name))
      .find(isFolder);
    const folder = found && this.take(found);
    if (!folder) return;
    this.addFolder(folder);
    const manifest = tryOrUndefined(() => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')));
    const { dependencies, optionalDependencies, peerDependencies } = Object(manifest);
    for (const each of Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies }))
      this.addPackage(each, folder);
  }

  private addFolder(folder: string): void {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      if (/^\.|^node_modules$|\.(d\.[cm]?ts|map|md)$/.test(entry.name)) continue;
      if (entry.isDirectory()) this.addFolder(join(folder, entry.name));
      else this.tree.add(join(folder, entry.name), 'read', true);
    }
  }

  /** Returns the path without links, unless it was taken before. */
  private take(path: string): string | undefined {
    const real = this.tree.add(path, 'read', true);
    if (real === undefined || this.met.has(real)) return undefined;
    this.met.add(real);
    return real;
  }
}
