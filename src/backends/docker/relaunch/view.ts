import { posix, win32 } from 'node:path';
import type Docker from 'dockerode';
import { secretsIn } from '../../../core/secrets/plain-data.js';
import { isInFolder } from '../../start-and-volumes/volume-owners.js';

/** A Node command, and the machine on which it was issued. */
export interface HostCommand {
  readonly platform: NodeJS.Platform;
  readonly node: string;
  /** Node's arguments. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly folder: string;
  /** What the command reads: on Linux the folders and files in `/`, elsewhere the folder with Assay's code. */
  readonly readable: readonly string[];
  /** The folders into which it stores results, wherever they are. They exist. */
  readonly written: readonly string[];
  readonly temporary: string;
  isFolder(path: string): boolean;
  isFile(path: string): boolean;
  /** Resolves symbolic links. */
  realPath(folder: string): string;
}

/** A folder's path on this machine, and in the container. */
export interface SharedFolder {
  readonly outside: string;
  readonly inside: string;
}

/** An {@link HostCommand} translated for a container. */
export interface ContainerInvocation {
  readonly command: readonly string[];
  readonly env: readonly string[];
  readonly folder: string;
  readonly mounts: Docker.MountSettings[];
  /** The working folder, and the folders that the command writes or names. */
  readonly writable: readonly SharedFolder[];
}

/** Set inside the container, so that Assay does not start another container from there. */
export const IN_CONTAINER_VARIABLE = 'ASSAY_IN_CONTAINER';

/**
 * The only variables that a non-Linux host passes to the container. The others refer to the host's own programs and
 * folders.
 */
const PORTABLE = /^(ASSAY_.*|NO_COLOR|FORCE_COLOR|CI)$/;

/** Folders that are not mounted even if an argument names them: they belong to the container or hold its programs. */
const NEVER_NAMED = /^\/($|(bin|dev|etc|lib\w*|proc|run|sbin|sys|usr)(\/|$))/;

/** The container has these folders of its own, so it gets only the files that an argument names there. */
const FILES_ONLY = /^\/(run|dev\/shm)\//;

/** A volume that caches the compiled supervisor between commands. */
const CACHE: Docker.MountSettings = { Type: 'volume', Source: 'assay-cache', Target: '/var/tmp' };

/**
 * Translates an invocation for a container. Paths stay the same, except that `C:\work` becomes `/c/work`. Only the
 * working folder and the folders that the command writes or names are writable.
 */
export function toContainerInvocation(invocation: HostCommand): ContainerInvocation {
  const { platform, node, args, env, folder, written, temporary } = invocation;
  const isLinux = platform === 'linux';
  const inside = (word: string) => toContainerPath(platform, word);
  const variables = Object.entries(env).filter(
    (pair): pair is [string, string] =>
      pair[1] !== undefined && (isLinux || PORTABLE.test(pair[0]) || secretsIn({ [pair[0]]: pair[1] }).length > 0),
  );
  const words = [...args.slice(1), ...variables.filter(([name]) => PORTABLE.test(name)).map(([, value]) => value)];
  const paths = words.flatMap((word) => pathsIn(word, invocation));
  const named = paths.flatMap((path) => folderOf(path, invocation) ?? []);
  // A link may lead out of the writable folders. The root cannot be mounted.
  const own = [folder, ...written, ...written.map((path) => invocation.realPath(path)), ...named].filter(
    (path) => path !== '/',
  );
  const writable = outermost([...own, ...(isLinux ? [temporary] : [])], inside);
  const files = paths.filter((path) => isLinux && FILES_ONLY.test(path) && invocation.isFile(path));
  const readable = [...new Set([...invocation.readable, ...files])];
  const hidden = (path: string) => writable.some((above) => isInFolder(inside(path), inside(above)));
  const mount = (path: string, ReadOnly: boolean): Docker.MountSettings => {
    // On macOS, /tmp is a link into /private. A virtual machine may share only the latter, and has a /tmp of its own.
    return { Type: 'bind', Source: invocation.realPath(path), Target: inside(path), ReadOnly };
  };
  return {
    command: [isLinux ? node : 'node', ...args.map(inside)],
    env: [
      ...variables.map(([name, value]) => `${name}=${inside(value)}`),
      ...(isLinux ? [] : [`TMPDIR=${CACHE.Target}`]),
      `${IN_CONTAINER_VARIABLE}=1`,
    ],
    folder: inside(folder),
    mounts: [
      ...readable.filter((path) => !hidden(path)).map((path) => mount(path, true)),
      ...writable.map((path) => mount(path, false)),
      ...(isLinux ? [] : [CACHE]),
    ],
    writable: [...new Map(own.map((path) => [invocation.realPath(path), path])).values()].map((path) => ({
      outside: path,
      inside: inside(path),
    })),
  };
}

/** A path or an argument, as it must be written in the container. */
export function toContainerPath(platform: NodeJS.Platform, word: string): string {
  return platform === 'win32' ? fromWindows(word) : word;
}

/** The paths in an argument that may point outside the working folder. It may be a list: `upgrade:bin=/a/new,kill`. */
function pathsIn(word: string, { platform, folder }: HostCommand): string[] {
  const paths = platform === 'win32' ? win32 : posix;
  return [word.replace(/^--[\w-]+=/, ''), ...word.split(/[,=]/)]
    .filter((value) => paths.isAbsolute(value) || /(^|[\\/])\.\.($|[\\/])/.test(value))
    .map((value) => paths.resolve(folder, value));
}

/** The nearest existing folder on the path, if it may be mounted. */
function folderOf(named: string, { platform, isFolder }: HostCommand): string | undefined {
  const paths = platform === 'win32' ? win32 : posix;
  let path = named;
  while (!isFolder(path) && path !== paths.dirname(path)) path = paths.dirname(path);
  return NEVER_NAMED.test(path) || path === paths.dirname(path) ? undefined : path;
}

function fromWindows(word: string): string {
  const [, flag = '', drive, rest] = /^(--[\w-]+=)?(?:([a-z]):(?=[\\/]))?([^"{]*)$/i.exec(word) ?? [];
  if (rest === undefined) return word;
  return `${flag}${drive === undefined ? '' : `/${drive.toLowerCase()}`}${rest.replaceAll('\\', '/')}`;
}

function outermost(folders: readonly string[], inside: (path: string) => string): string[] {
  const all = [...new Set(folders)];
  return all.filter((path) => !all.some((other) => other !== path && isInFolder(inside(path), inside(other))));
}
