import { basename, dirname, extname, isAbsolute, join, resolve } from 'node:path';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { MODULE_EXTENSION } from '../../core/modules/imported-files.js';
import { isFile, isFolder, readPart } from '../../core/reading/files.js';
import { findInPath } from '../process/command.js';
import { buildPartsOf, type CodeHashes, SCRIPT_EXTENSION, SYSTEM_LIBRARY_PATH } from './build.js';
import { filesIn, fileTextOrEmpty, memoizeByFile } from './file-hashes.js';
import { classPathOf, javaRuntimeOf } from './java.js';
import { importedModulesOf } from './modules.js';
import { importedBy, type PythonProgram } from './python.js';
import { librariesNamedIn, librariesOf } from './shared-libraries.js';
import { commandsIn } from './shell.js';

export interface CommandLine {
  /** The program first: a path from the current folder, or a command in `PATH`. */
  readonly words: readonly string[];
  readonly env?: Readonly<Record<string, string>> | undefined;
}

/** Variables that tell a runtime where to find code. */
const CODE_VARIABLE = /^((PYTHON|CLASS|NODE_|GEM_|LD_LIBRARY_)PATH|RUBYLIB|PERL5LIB|ERL_LIBS|LD_PRELOAD)$/;

const COMPILED = /\.(so(\.\d+)*|dylib|[jw]ar|jmod|class|dll|beam|wasm|node|py[cz]|pex|whl|egg)$/i;
const SHELL = /^(ba|da|z|k|a)?sh$/;
const PYTHON = /^(python|pypy)[\d.]*$/;
/** `kv.server:app`, as servers of WSGI and ASGI take it. */
const PYTHON_APP = /^[a-z_][\w.]*:[a-z_][\w.]*(\(\))?$/i;
/** A command follows these words. */
const WRAPPER = /^(exec|env|nice|nohup|setsid|stdbuf|taskset|timeout|then|else|do)$/;
const OF_DISTRIBUTION = /^(\/usr)?\/s?bin\//;

/** The code in a folder, by the flag or the variable that names the folder. */
const FOLDERS: readonly (readonly [named: RegExp, files: RegExp])[] = [
  [/^(-cp|-classpath|--class-path|CLASSPATH|-Djava\.class\.path)$/, /\.(class|cljc?|groovy)$/],
  [/^--module-path$/, /\.(class|jar|jmod)$/],
  [/^(-I|RUBYLIB|GEM_PATH|PERL5LIB|ERL_LIBS|NODE_PATH)$/, /\.(rb|pm|so|beam|[cm]?js|node)$/],
];

/** The code that these commands load on this machine. It is found by reading, and none of the commands runs. */
export async function buildOfCommands(commands: readonly CommandLine[]): Promise<CodeHashes> {
  const search = new CodeSearch();
  for (const command of commands) search.addCommand(command);
  return buildPartsOf(await search.follow());
}

/** Those of Assay's own variables by which a child process finds code. */
export function inheritedVariables(): Record<string, string> {
  return Object.fromEntries(
    Object.entries(process.env).flatMap(([name, value = '']) => (CODE_VARIABLE.test(name) ? [[name, value]] : [])),
  );
}

const headOf = memoizeByFile((file): string => tryOrUndefined(() => readPart(file, 0, 256).toString('latin1')) ?? '');

function isCode(file: string): boolean {
  if (/^\/(proc|sys|dev)\//.test(file) || !isFile(file)) return false;
  return (
    COMPILED.test(file) || SCRIPT_EXTENSION.test(file) || /\.(ba)?sh$/.test(file) || /^(#!|\x7fELF)/.test(headOf(file))
  );
}

class CodeSearch {
  /** The files of each part, by its path. */
  private readonly parts = new Map<string, readonly string[]>();
  /** The files that may lead to more code. */
  private readonly leads = new Set<string>();
  private readonly env: Record<string, string> = {};
  private readonly libraryFolders = new Set<string>();
  private readonly argumentFiles = new Set<string>();
  /** They are followed together, because they share most of their imports. */
  private readonly modules: string[] = [];
  private readonly python: PythonProgram = { interpreters: [], scripts: [], modules: [], folders: [] };

  addCommand({ words: [program = '', ...args], env = {} }: CommandLine): void {
    Object.assign(this.env, env);
    const file = isFile(program) ? resolve(program) : (findInPath(program) ?? program);
    if (isFile(file)) this.addFile(file);
    for (const [name, value] of Object.entries(env)) this.addWord(`${name}=${value}`, '', []);
    this.addWords([file, ...args], []);
  }

  async follow(): Promise<ReadonlyMap<string, readonly string[]>> {
    for (const file of this.leads) {
      const name = basename(file);
      if (PYTHON.test(name)) this.python.interpreters.push(file);
      if (name === 'java') for (const part of javaRuntimeOf(file).filter(isFile)) this.parts.set(part, [part]);
      if (headOf(file).startsWith('\x7fELF')) await this.followBinary(file);
      else if (/\.jar$/i.test(name)) for (const path of classPathOf(file)) this.addPath(resolve(path), '-cp');
      else if (name.endsWith('.dll')) this.addFolder(dirname(file), /\.(dll|so)$/, 0);
      else if (!headOf(file).includes('\0')) this.followScript(file);
    }
    return new Map([...this.parts, ...importedModulesOf(this.modules, 'whole'), ...(await importedBy(this.python))]);
  }

  /** @param bases the folders from which a script's relative paths may start. A node's own folder is empty. */
  private addWords(words: readonly string[], bases: readonly string[]): void {
    let program: string | undefined;
    for (const [at, word] of words.entries()) {
      const before = words[at - 1] ?? '';
      if (program === undefined && !/^(-|\d|\w+=)/.test(word) && !WRAPPER.test(basename(word))) {
        program = basename(word);
        // In `$JAVA_HOME/bin/java`, the variable may be unknown.
        const found = word.includes('/') && !word.includes('$') ? undefined : this.findCommand(program);
        if (found) this.addFile(found);
      }
      if (/^-\w*c$/.test(before) && SHELL.test(program ?? '')) this.addShellCode(word, '', bases);
      else if ((/^-\w*m$/.test(before) && PYTHON.test(program ?? '')) || PYTHON_APP.test(word)) {
        this.python.modules.push(word);
        this.python.folders.push(...bases);
      }
      this.addWord(word, before, bases);
    }
  }

  private findCommand(name: string): string | undefined {
    return findInPath(name, this.env.PATH?.split(':') ?? []) ?? findInPath(name);
  }

  private addWord(word: string, before: string, bases: readonly string[]): void {
    if (word.startsWith('@') && isFile(word.slice(1)) && !this.argumentFiles.has(word)) {
      this.argumentFiles.add(word);
      this.addWords(['', ...commandsIn(fileTextOrEmpty(word.slice(1)), '', {}).flat()], bases);
    }
    const [, key = before, value = word] = /^([\w.-]+)=(.*)$/s.exec(word) ?? /^(-I)(.+)$/.exec(word) ?? [];
    for (const path of new Set([value, ...value.split(':'), ...value.split(/[=:,;\s]/)])) {
      if (isAbsolute(path)) this.addPath(resolve(path), key);
      // A variable that is not known most likely holds a folder near the script.
      else if (path !== '') for (const base of bases) this.addPath(join(base, path.replace(/^\$[^/]*\//, '')), key);
    }
  }

  private addPath(path: string, key: string): void {
    if (basename(path).includes('*')) {
      const pattern = basename(path)
        .replace(/[^\w*]/g, '\\$&')
        .replaceAll('*', '.*');
      const files = filesIn(dirname(path), new RegExp(`^${pattern}$`), 0).filter((file) => COMPILED.test(file));
      if (files.length > 0) this.parts.set(path, files);
      for (const file of files) this.leads.add(file);
    } else if (isCode(path) || (CODE_VARIABLE.test(key) && isFile(path))) this.addFile(path);
    else if (!isFolder(path)) return;
    else if (/^(PYTHONPATH|--pythonpath|--app-dir|--chdir)$/.test(key)) this.python.folders.push(path);
    else if (key === 'LD_LIBRARY_PATH') this.libraryFolders.add(path);
    else {
      const [, files] = FOLDERS.find(([named]) => named.test(key)) ?? [];
      if (files) this.addFolder(path, files);
      else if (/plugin|module|extension|lib|^-p[az]?$/i.test(key) && !SYSTEM_LIBRARY_PATH.test(`${path}/.so`))
        this.addFolder(path, COMPILED, 0);
    }
  }

  private addFile(file: string): void {
    this.parts.set(file, [file]);
    this.leads.add(file);
  }

  private addFolder(folder: string, name: RegExp, depth?: number): void {
    const files = filesIn(folder, name, depth);
    if (files.length > 0) this.parts.set(join(folder, depth === 0 ? '*' : '**'), files);
  }

  private async followBinary(file: string): Promise<void> {
    const searched = [...this.libraryFolders];
    for (const library of await librariesOf(file, searched.join(':')))
      this.parts.set(resolve(library), [resolve(library)]);
    if (OF_DISTRIBUTION.test(file) || SYSTEM_LIBRARY_PATH.test(file)) return;
    const folders = [...searched, dirname(file), join(file, '../../lib')];
    for (const name of librariesNamedIn(file)) {
      const found = folders.map((folder) => resolve(folder, name)).find(isCode);
      if (found && !this.parts.has(found)) this.addFile(found);
    }
  }

  private followScript(file: string): void {
    const first = /^#!(.*)/.exec(headOf(file))?.[1]?.trim().split(/\s+/) ?? [];
    this.addWords(first, []);
    const runs = (name: RegExp): boolean => first.some((word) => name.test(basename(word)));
    const folder = dirname(file);
    if (runs(SHELL) || /\.(ba)?sh$/.test(file)) {
      // The shim of a version manager leads only to that manager.
      if (basename(folder) !== 'shims')
        this.addShellCode(fileTextOrEmpty(file), file, OF_DISTRIBUTION.test(file) ? [] : [folder, dirname(folder)]);
      return;
    }
    const strings = [...fileTextOrEmpty(file).matchAll(/['"]([\w./@+-]+)['"]/g)].map(([, name]) => name as string);
    if (runs(/^(node|nodejs|tsx|bun|deno)$/) || MODULE_EXTENSION.test(file)) this.modules.push(file);
    else if (runs(PYTHON) || file.endsWith('.py')) this.python.scripts.push(file);
    else {
      // Ruby, Perl and Lua name a module without its ending.
      const ending = runs(/^perl/) || file.endsWith('.pl') ? '.pm' : extname(file) || '.rb';
      const used = fileTextOrEmpty(file).match(/(?<=^\s*use )[\w:]+/gm) ?? [];
      for (const name of [...strings, ...used])
        for (const base of ['.', 'lib', '../lib'])
          this.addPath(resolve(folder, base, name.replace(/::|\b\.\b/g, '/') + ending), '');
    }
    for (const name of strings.filter((each) => /[./]/.test(each))) this.addPath(resolve(folder, name), '');
  }

  private addShellCode(text: string, script: string, bases: readonly string[]): void {
    const folders = [...bases];
    for (const words of commandsIn(text, script, this.env)) {
      if (words[0] === 'cd' && isAbsolute(words[1] ?? '')) folders.splice(0, folders.length, words[1] as string);
      // Only a path after an unknown variable can start above the script's folder.
      else this.addWords(words, words.some((word) => /\$\{?\w+\}?\//.test(word)) ? folders : folders.slice(0, 1));
    }
  }
}
