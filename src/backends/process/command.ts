import { accessSync, constants, statSync } from 'node:fs';
import { basename, delimiter, isAbsolute, resolve } from 'node:path';
import type { Program } from '../../core/contracts/program.js';
import { AssayError } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { isFile, readPart, statOf } from '../../core/reading/files.js';

/** A program that can be started from any folder. */
export interface ResolvedCommand {
  /** The program's name as the user wrote it. */
  readonly name: string;
  readonly file: string;
  readonly args: readonly string[];
  /** The binary that actually runs: a script's interpreter, or else the file itself. */
  readonly binary: string;
}

/** The interpreter to suggest for a script without a `#!` line, by the script's extension. */
const INTERPRETERS: Readonly<Record<string, string>> = {
  py: 'python3',
  js: 'node',
  mjs: 'node',
  cjs: 'node',
  rb: 'ruby',
  sh: 'bash',
  pl: 'perl',
};

/** @throws AssayError `bad-file` that says why the program cannot start */
export function resolveCommand({ file: name, args }: Program): ResolvedCommand {
  const inPath = name.includes('/') || isFile(name) ? undefined : findInPath(name);
  const file = inPath ?? resolve(name);
  const stat = statOf(file);
  if (!stat) {
    const where = name.includes('/') ? `there is no file ${file}` : `it is neither in ${process.cwd()} nor in PATH`;
    const wayOut = /\s/.test(name)
      ? 'Name only the program here, and give its arguments separately.'
      : 'Check the path, and build the program if you have not built it yet.';
    throw cannotStart(name, where, wayOut);
  }
  if (stat.isDirectory()) {
    const wayOut =
      'Name the executable file in that folder. With --backend sim, you can also name a folder of Go code, which Assay compiles.';
    throw cannotStart(name, 'it is a folder', wayOut);
  }
  if (!stat.isFile()) throw cannotStart(name, 'it is not a regular file', 'Name an executable file.');
  const binary = binaryOf(name, file);
  if (!isExecutable(file)) throw cannotStart(name, 'it is not executable', `Run: chmod +x ${name}`);
  return { name, file, binary, args: args.map((arg) => fromAnywhere(arg, inPath !== undefined)) };
}

/**
 * Makes the relative path of an existing file absolute, also in `--option=path`. A bare word such as `raft` may not be
 * meant as a path. So it is converted only if `takesWords` is set: the command was found on `PATH`, and is most likely
 * an interpreter.
 */
function fromAnywhere(arg: string, takesWords: boolean): string {
  const [, option = '', path = ''] = /^(--?[\w-]+=)?(.*)$/s.exec(arg) ?? [];
  const isPath = (takesWords || /[./]/.test(path)) && !isAbsolute(path) && isFile(path);
  return isPath ? `${option}${resolve(path)}` : arg;
}

function binaryOf(name: string, file: string): string {
  // A binary can be executable without being readable.
  const head = tryOrUndefined(() => readPart(file, 0, 512).toString());
  if (head === undefined) return file;
  if (/^\uFEFF#!/.test(head)) {
    throw cannotStart(name, 'a byte order mark precedes its `#!`', 'Save the script as UTF-8 without BOM.');
  }
  if (!head.startsWith('#!')) {
    if (head.startsWith('PK\x03\x04')) {
      throw cannotStart(name, 'it is an archive', `Start it from a script, such as: exec java -jar ${file}`);
    }
    if (head.includes('\0')) return file;
    throw cannotStart(
      name,
      head === '' ? 'it is empty' : 'its first line does not begin with `#!`',
      firstLineFor(name),
    );
  }
  const [line = ''] = head.slice(2).split('\n');
  if (line.endsWith('\r')) {
    throw cannotStart(name, 'its `#!` line ends in CRLF, as on Windows', 'Save the script with LF line endings.');
  }
  const [interpreter = '', ...words] = line.trim().split(/[ \t]+/);
  if (interpreter === '') throw cannotStart(name, 'its `#!` line names no interpreter', firstLineFor(name));
  const missing = (what: string) =>
    cannotStart(name, `its \`#!\` line names ${what}`, `Install the interpreter, or change the line \`#!${line}\`.`);
  if (!isExecutable(interpreter)) throw missing(`${interpreter}, which is not an executable file on this machine`);
  if (basename(interpreter) !== 'env') return interpreter;
  const [first = '', second = ''] = words;
  const wanted = first === '-S' ? second : first;
  // Stop checking here: other options or variables given to `env` may change where it looks.
  if (!/^[\w.+][\w.+-]*$/.test(wanted)) return interpreter;
  const found = findInPath(wanted);
  if (found === undefined) throw missing(`${wanted}, which is not in PATH`);
  if (process.platform === 'linux' && first !== '-S' && second !== '') {
    const wayOut = `Write: #!${interpreter} -S ${words.join(' ')}`;
    throw cannotStart(name, `Linux treats \`${words.join(' ')}\` in its \`#!\` line as a single name`, wayOut);
  }
  return found;
}

function firstLineFor(name: string): string {
  const interpreter = INTERPRETERS[name.slice(name.lastIndexOf('.') + 1)];
  return interpreter === undefined
    ? 'Compile the program and pass the executable. If it is a script, begin it with a line such as: #!/usr/bin/env python3'
    : `Begin the script with the line: #!/usr/bin/env ${interpreter}`;
}

/** The absolute path of a command. */
export function findInPath(
  name: string,
  folders: readonly string[] = (process.env.PATH ?? '').split(delimiter),
): string | undefined {
  return folders.map((folder) => resolve(folder, name)).find(isExecutable);
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

function cannotStart(name: string, why: string, wayOut: string): AssayError {
  return new AssayError('bad-file', `cannot start ${name}: ${why}`, wayOut);
}
