import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import type { ResolvedCommand } from '../../backends/process/command.js';
import { isFile } from '../../core/reading/files.js';
import { localPathOf } from '../archive/host.js';
import type { GuestEnvironment } from '../guest.js';
import { GUEST_CACHE_PATH, javaCache } from './jvm/cache.js';

/** How the supervisor starts a program. */
export interface LaunchSpec {
  readonly file: string;
  /** The command line, with the program's name first. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /**
   * Host files and folders that the program may read. They must be listed because they lie under a folder, such as
   * /tmp, that the node's own version hides.
   */
  readonly shared: readonly string[];
  /** More host files and folders, keyed by the path at which the program sees them. */
  readonly mounted?: Readonly<Record<string, string>>;
  /** Symbolic links that the program sees, with their targets. */
  readonly links?: Readonly<Record<string, string>>;
  /** The folder that is mounted as the project. Its paths in arguments and variables are moved there. */
  readonly project?: string;
  /** Whether the program is Assay's own. An archive then has neither it nor its runtime. */
  readonly isOfHarness?: boolean;
  /** The folder of an unpacked image, whose files the program sees instead of the host's. */
  readonly image?: string | undefined;
  /** Texts in place of the usual system files, such as /etc/passwd. */
  readonly texts?: Readonly<Record<string, string>>;
  /** The working directory. Default: the machine's `folder`. */
  readonly folder?: string;
}

const USUAL_PATH = ['/usr/local/bin', '/usr/bin', '/bin'];
const SEARCH_PATH = /^((PYTHON|CLASS|NODE_|GEM_|LD_LIBRARY_)PATH|RUBYLIB|PERL5LIB)$/;

/** The files that a shell script names by absolute path, such as the program that it starts. */
export function filesNamedBy({ file, binary }: ResolvedCommand): string[] {
  if (file === binary || !isShell(binary)) return [];
  const paths = readFileSync(localPathOf(file), 'utf8').match(/(?<=[\s"'=])\/[\w.+@/-]+/g) ?? [];
  return paths.filter((path) => !/^\/(proc|sys)\//.test(path) && isFile(path));
}

/** The files and folders of this machine that a command line, its variables and its script name. */
export function pathsNamedBy(command: ResolvedCommand, machine: GuestEnvironment): string[] {
  const { file, binary, args } = command;
  const words = [file, binary, ...args, ...filesNamedBy(command), ...Object.values(machine.env)].flatMap((word) => [
    word,
    ...word.split(/[=:,]/),
  ]);
  const files = words.filter((word) => word.startsWith('/') && isFile(word));
  return [...files, ...searchedFolders(args, machine.env), ...(machine.kernel?.neededFolders ?? [])];
}

export function launchOf(
  command: ResolvedCommand,
  machine: GuestEnvironment,
  searchPath: string = searchPathFor(command.binary),
): LaunchSpec {
  const { file, args } = command;
  const [name = file] = machine.args;
  const env = { PATH: searchPath, LANG: 'C.UTF-8', TZ: 'UTC', USER: 'assay', ...machine.env };
  const shared = pathsNamedBy(command, machine)
    .flatMap((path) => [path, realpathSync(path)])
    .flatMap(surroundingsOf);
  // argv[0]: a plain file name becomes the full path, from which an interpreter finds its library. Any other name is
  // kept, since it may select the program's behaviour.
  return { file, args: [name === basename(file) ? file : name, ...args], env, shared: [...new Set(shared)].sort() };
}

/** Where this machine has a file that the program sees. */
export function hostPathOf({ mounted = {}, image = '' }: Pick<LaunchSpec, 'mounted' | 'image'>, path: string): string {
  if (path.startsWith(`${GUEST_CACHE_PATH}/`)) return javaCache() + path.slice(GUEST_CACHE_PATH.length);
  const mount = Object.keys(mounted).find((each) => path === each || path.startsWith(`${each}/`));
  return mount === undefined ? image + path : mounted[mount] + path.slice(mount.length);
}

/** The folders in which a runtime looks for code. Any other folder may be one that the program wants to write to. */
function searchedFolders(args: readonly string[], env: GuestEnvironment['env']): string[] {
  const lists = [
    ...args.filter((_, at) => /^(-cp|-classpath|--class-path|--module-path)$/.test(args[at - 1] ?? '')),
    ...Object.entries(env).flatMap(([name, value]) => (SEARCH_PATH.test(name) ? [value] : [])),
  ];
  const paths = lists.flatMap((list) => list.split(':')).map((path) => path.replace(/\/\*$/, ''));
  return paths.filter((path) => path.startsWith('/') && existsSync(path));
}

/**
 * The `PATH` of a program. Only shell scripts inherit the user's, because it varies between shells and would change a
 * seed's events.
 */
export function searchPathFor(binary: string): string {
  const own = isShell(binary) ? (process.env.PATH ?? '').split(':') : [dirname(binary)];
  const folders = own.filter((folder) => folder.startsWith('/') && !folder.includes('node_modules'));
  return [...new Set([...folders, ...USUAL_PATH])].join(':');
}

export function isShell(binary: string): boolean {
  return /^(ba|da|z)?sh$/.test(basename(binary));
}

/**
 * The paths to share so that a program can use a file under /tmp or /run. For /tmp/app/bin/server that is /tmp/app. For
 * a file directly in /tmp or /run, it is all files there with the same extension.
 */
function surroundingsOf(path: string): string[] {
  const top = /^\/(tmp|run)\/[^/]+/.exec(path)?.[0];
  if (top === undefined) return [];
  if (top !== path || extname(path) === '') return [top];
  const siblings = readdirSync(dirname(path)).filter((name) => extname(name) === extname(path));
  return siblings.map((name) => join(dirname(path), name));
}
