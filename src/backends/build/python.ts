import { realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { getOrAdd } from '../../core/kernel/maps.js';
import { isFolder } from '../../core/reading/files.js';
import { filesIn, fileTextOrEmpty, memoizeByFile } from './file-hashes.js';

export interface PythonProgram {
  readonly interpreters: string[];
  readonly scripts: string[];
  /** The modules that the command line names. */
  readonly modules: string[];
  /** `PYTHONPATH`. */
  readonly folders: string[];
}

const MODULE = /\.(pyc?|so)$/;

/**
 * The files of each module and package that the program may import, by its path. A package is taken whole. The interpreter
 * stands for the standard library.
 */
export async function importedBy({
  interpreters,
  scripts,
  modules,
  folders,
}: PythonProgram): Promise<Map<string, string[]>> {
  const sites = (await Promise.all(interpreters.map(sitesOf))).flat();
  const own = scripts.flatMap((script) => [dirname(realpathSync(script)), ...addedToPath(script)]);
  const searched = [...new Set([...own, ...folders, ...sites, ...sites.flatMap(editableIn)])];
  const listed = new Map<string, string[]>();
  const found = new Map<string, string[]>();
  const names = new Set([...modules.map(topOf), ...scripts.flatMap((script) => importsOf(script).all)]);
  for (const name of names) {
    for (const folder of searched) {
      const single = getOrAdd(listed, folder, () => filesIn(folder, MODULE, 0)).find(
        (file) => topOf(basename(file)) === name,
      );
      const path = single ?? join(folder, name);
      const files = single ? [single] : isFolder(path) ? filesIn(path, MODULE) : [];
      if (files.length === 0) continue;
      found.set(path, files);
      // The tests and the optional imports of installed packages would lead to nearly all others.
      const reach = /(site|dist)-packages$/.test(folder) ? 'eager' : 'all';
      for (const file of files.filter((each) => each.endsWith('.py') && !/\/tests?\//.test(each.slice(path.length))))
        for (const imported of importsOf(file)[reach]) names.add(imported);
      if (single || files.includes(join(path, '__init__.py'))) break;
    }
  }
  return found;
}

function topOf(module: string): string {
  return module.trim().replace(/\W.*/s, '');
}

const IMPORT =
  /(?:^|[;:])([ \t]*)(?:from[ \t]+([\w.]+)[ \t]+import|import[ \t]+([\w., ]+))|(?:import_module|__import__)\(f?['"](\w+)/gm;

const importsOf = memoizeByFile((file): Record<'all' | 'eager', string[]> => {
  const matches = [...fileTextOrEmpty(file).matchAll(IMPORT)];
  const namesIn = ([, , from, list, called]: RegExpMatchArray): string[] =>
    (from ?? list ?? called ?? '').split(',').map(topOf).filter(Boolean);
  return {
    all: matches.flatMap(namesIn),
    eager: matches.filter(([, indent = '']) => indent.length <= 4).flatMap(namesIn),
  };
});

/** The folders that a script may put into `sys.path`. */
function addedToPath(script: string): string[] {
  return [...fileTextOrEmpty(script).matchAll(/sys\.path\b.*/g)].flatMap(([line]) => {
    const parts = [...line.matchAll(/['"]([^'"]+)['"]/g)].map(([, part]) => part as string);
    return [resolve(script, '..', ...parts), resolve(script, '../..', ...parts)];
  });
}

const PRINT_SITES = `import os, sys
top = os.path.dirname(os.__file__)
print("\\n".join(p for p in sys.path if p.endswith("-packages") or not p.startswith(top)))`;

/** The folders of installed packages. Only the interpreter knows them. */
const sitesOf = memoizeByFile(async (interpreter): Promise<string[]> => {
  const { stdout = '' } = await execa(interpreter, ['-Ec', PRINT_SITES], {
    reject: false,
    cleanup: false,
    stdin: 'ignore',
    timeout: 60_000,
  });
  return stdout.split('\n').filter(isFolder);
});

/** The folders with the packages of `pip install -e`, if `sys.path` lacks them. */
function editableIn(site: string): string[] {
  return filesIn(site, /^__editable__.*\.py$/, 0)
    .flatMap((finder) => /^MAPPING.*/m.exec(fileTextOrEmpty(finder))?.[0].match(/(?<=')\/[^']+/g) ?? [])
    .map(dirname);
}
