// A shell makes a call for each folder of its `PATH`. So a script's `PATH` depends only on the commands that it names.
import { realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { findInPath } from '../../backends/process/command.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { isFile, isFolder, readPart, statOf } from '../../core/reading/files.js';

const USUAL = ['/usr/local/bin', '/usr/bin', '/bin', '/usr/local/sbin', '/usr/sbin', '/sbin'];

/**
 * The user's other folders become links, for a command whose name is computed. `PATH` is padded to this many before and
 * after the usual folders, so that its length is fixed.
 */
const SPARE = { before: 12, after: 6 } as const;

const MOST_SCRIPT_BYTES = 2 ** 16;

export interface ShellPath {
  readonly path: string;
  /** Symbolic links with their targets. */
  readonly links: Readonly<Record<string, string>>;
}

/** Each start of a process asks again. */
const known = new Map<string, ShellPath>();

/**
 * @param words the script, its arguments, and the values of its variables
 * @param users the folders of the user's `PATH`, with /usr/bin among them
 */
export function shellPath(words: readonly string[], users: readonly string[]): ShellPath {
  return getOrAdd(known, JSON.stringify([words, users, words.map((word) => statOf(word)?.mtimeMs)]), () => {
    const needed = new Set(commandsIn(words, users).map(dirname));
    const links: Record<string, string> = {};
    const side = (name: keyof typeof SPARE, folders: readonly string[]): string[] => {
      const others = folders.filter((folder) => !needed.has(folder) && !USUAL.includes(folder) && isFolder(folder));
      const spare = Array.from({ length: Math.max(SPARE[name], others.length) }, (_, at) => `/assay/path/${name}${at}`);
      for (const [at, folder] of others.entries()) {
        // A virtual environment's python looks for its settings above `bin`.
        if (basename(folder) === 'bin') links[`${spare[at]}`] = dirname(folder);
        else links[`${spare[at]}/bin`] = folder;
      }
      return [...folders.filter((folder) => needed.has(folder)), ...spare.map((folder) => `${folder}/bin`)];
    };
    const usualAt = users.findIndex((folder) => folder === '/usr/bin' || folder === '/bin');
    const path = [...side('before', users.slice(0, usualAt)), ...USUAL, ...side('after', users.slice(usualAt))];
    return { path: [...new Set(path)].join(':'), links };
  });
}

/** The commands that these words name, also through scripts. None if the usual `PATH` finds the same ones. */
function commandsIn(words: readonly string[], users: readonly string[]): string[] {
  const commands = new Map<string, string | undefined>();
  const files = new Set(words.filter((word) => word.startsWith('/') && isFile(word)));
  const scan = (text: string, folder: string): void => {
    for (const word of new Set(text.match(/[\w./][\w.+@/-]*/g))) {
      // In `$HERE/bin/server`, the variable most likely holds the script's folder.
      const paths = [resolve(folder, word), join(folder, word.replace(/^\w*\//, ''))];
      const command = word.includes('/') ? undefined : getOrAdd(commands, word, () => findInPath(word, users));
      for (const path of [...paths, command ?? '']) if (isFile(path) && !/^\/(proc|sys)\//.test(path)) files.add(path);
    }
  };
  scan(words.join(' '), process.cwd());
  for (const file of files) scan(shellCodeOf(file), dirname(file));
  const found = [...commands.values()].filter((file) => file !== undefined);
  // A virtual environment's python is a link to the usual one, so only the folders are resolved.
  const folderOf = (file: string | undefined) => file && realpathSync(dirname(file));
  return found.every((file) => folderOf(file) === folderOf(findInPath(basename(file), USUAL))) ? [] : found;
}

/** A shell script without its comments. Of another script, or one of the distribution, only the `#!` line. */
function shellCodeOf(file: string): string {
  const text = tryOrUndefined(() => readPart(file, 0, MOST_SCRIPT_BYTES).toString('latin1')) ?? '';
  const first = /^#!.*/.exec(text)?.[0] ?? '';
  const isFollowed = (/\b(ba|da|z)?sh\b/.test(first) || file.endsWith('.sh')) && !/^(\/usr)?\/s?bin\//.test(file);
  return isFollowed ? `${first} ${text.replace(/^\s*#.*/gm, '')}` : first;
}
