import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import type { Command } from '../../../process/command.js';
import type { Machine } from '../guest.js';
import { isFile } from '../lock-step/sources.js';

/** How the supervisor starts a program. */
export interface Launch {
  readonly file: string;
  /** With its own name first. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Files and folders of the machine that it may read, although they lie where the node has folders of its own. */
  readonly shared: readonly string[];
  /** Further ones, each by the path at which it finds them. */
  readonly mounted?: Readonly<Record<string, string>>;
  /** The folder with an image, whose files it has in place of the machine's. */
  readonly image?: string | undefined;
  /** Where it starts. Default: the machine's `folder`. */
  readonly folder?: string;
}

const USUAL_PATH = ['/usr/local/bin', '/usr/bin', '/bin'];

/** The files that a script of a shell names by absolute paths, such as the program that it starts. */
export function filesNamedBy({ file, binary }: Command): string[] {
  if (file === binary || !isShell(binary)) return [];
  const paths = readFileSync(file, 'utf8').match(/(?<=[\s"'=])\/[\w.+@/-]+/g) ?? [];
  return paths.filter((path) => !/^\/(proc|sys)\//.test(path) && isFile(path));
}

export function launchOf(command: Command, machine: Machine): Launch {
  const { file, binary, args } = command;
  const [name = file] = machine.args;
  const env = { PATH: pathFor(binary), LANG: 'C.UTF-8', TZ: 'UTC', USER: 'assay', ...machine.env };
  const words = [file, binary, ...args, ...filesNamedBy(command), ...Object.values(machine.env)].flatMap((word) => [
    word,
    ...word.split(/[=:,]/),
  ]);
  const files = words.filter((word) => word.startsWith('/') && isFile(word));
  const shared = files.flatMap((path) => [path, realpathSync(path)]).flatMap(surroundingsOf);
  // An interpreter finds its library from its own path. Any other name may choose what the program does.
  return { file, args: [name === basename(file) ? file : name, ...args], env, shared: [...new Set(shared)].sort() };
}

/** The user's own `PATH` differs from shell to shell, and a seed's events with it. So only scripts of a shell get it. */
function pathFor(binary: string): string {
  const own = isShell(binary) ? (process.env.PATH ?? '').split(':') : [dirname(binary)];
  const folders = own.filter((folder) => folder.startsWith('/') && !folder.includes('node_modules'));
  return [...new Set([...folders, ...USUAL_PATH])].join(':');
}

function isShell(binary: string): boolean {
  return /^(ba|da|z)?sh$/.test(basename(binary));
}

/** The top folder of a file below /tmp, or a file in /tmp itself with the others of its kind. */
function surroundingsOf(path: string): string[] {
  const top = /^\/(tmp|run)\/[^/]+/.exec(path)?.[0];
  if (top === undefined) return [];
  if (top !== path || extname(path) === '') return [top];
  const siblings = readdirSync(dirname(path)).filter((name) => extname(name) === extname(path));
  return siblings.map((name) => join(dirname(path), name));
}
