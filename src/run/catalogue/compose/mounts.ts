import { isUtf8 } from 'node:buffer';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { isAbsolute, join, posix, relative, sep } from 'node:path';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { folderContains } from '../../../guests/linux/project.js';
import { DATA_PATH_PATTERN, NON_DATA_PATH_PATTERN } from './data-folder.js';
import type { Project } from './project.js';
import type { Mount, Service } from './service.js';

/**
 * A file that exists in a node's container at startup. If it has a `path`, it is read from there each time the adapter
 * is loaded.
 */
export interface NodeFile {
  readonly text: string;
  readonly path?: string;
  /** Its permissions, if they are known. */
  readonly mode?: number | undefined;
}

/** A folder that starts empty, and that the service or another one writes to. */
export interface MountedVolume {
  /** The volume's name, or the absolute path of the host's folder. Undefined: no other container has it. */
  readonly source: string | undefined;
  readonly path: string;
  readonly isReadOnly: boolean;
}

/** What becomes of a service's volumes, configs and secrets. */
export interface Mounts {
  /** By path in the container. */
  readonly files: Readonly<Record<string, NodeFile>>;
  readonly volumes: readonly MountedVolume[];
  /** What is not carried over, and rarely matters to a test. */
  readonly leftOut: readonly string[];
  /** What is not carried over, although the service relies on it. */
  readonly lacks: readonly string[];
}

export const TEST_COMMANDS_PATH = /^\/opt\/antithesis\/test(\/|$)/;
const FOR_RESULTS = /report|result|output|artifact/i;
/** A file that only keeps its folder in Git. */
const PLACEHOLDER = /^(\.(git)?(keep|ignore)|\.?(placeholder|empty|keep[-_]?me|do[-_]?not[-_]?(remove|delete)))$/i;
const MOST = { files: 50, bytes: 1_000_000 } as const;

/** A path of the host as the compose file would name it. */
export function shownPath(path: string, { folder }: Project): string {
  return folderContains(folder, path) ? `./${relative(folder, path)}` : path;
}

export function mountsOf(service: Service, project: Project): Mounts {
  const files: Record<string, NodeFile> = {};
  const leftOut: string[] = [];
  const lacks: string[] = [];
  const volumes: MountedVolume[] = [];
  const copy = (source: string, target: string) => {
    const texts = textsAt(source, target);
    if (typeof texts === 'string') lacks.push(`${shownPath(source, project)} at ${target}: ${texts}`);
    else Object.assign(files, texts);
  };
  const written = writtenSources(project);
  for (const mount of Object.values(service.volumes ?? {})) {
    const { type, source = '', target, read_only: isReadOnly = false } = mount;
    if (mount.volume?.subpath) lacks.push(`the subpath of the volume at ${target}`);
    if (type === 'volume' && (!isReadOnly || written.includes(source)))
      volumes.push({ source: mount.source, path: target, isReadOnly });
    else if (type === 'volume') lacks.push(`the content of the volume ${source}`);
    else if (type !== 'bind') leftOut.push(`the ${type} at ${target}`);
    else {
      // A service that mounts a folder also sees the volumes inside it.
      const seen = written.filter((each) => isAbsolute(each) && folderContains(source, each));
      for (const each of seen)
        volumes.push({ source: each, path: posix.join(target, ...relative(source, each).split(sep)), isReadOnly });
      const hasContent = entriesOf(source).length > 0;
      if (seen.includes(source)) {
        if (hasContent) leftOut.push(`the content of ${shownPath(source, project)}: ${target} starts empty`);
      } else if (hasContent || seen.length === 0) copy(source, target);
      if (
        hasContent &&
        !seen.includes(source) &&
        !TEST_COMMANDS_PATH.test(target) &&
        isSharedForWriting(source, project)
      )
        leftOut.push(
          `sharing of writes to ${shownPath(source, project)} between services: each service gets its own copy`,
        );
    }
  }
  for (const [kind, folder] of [
    ['configs', '/'],
    ['secrets', '/run/secrets'],
  ] as const) {
    for (const { source, target = source, mode = 0o444, uid, gid } of service[kind] ?? []) {
      const { file, content } = project[kind][source] ?? {};
      const place = posix.resolve(folder, target);
      if (file !== undefined) copy(file, place);
      else if (content !== undefined) files[place] = { text: content, mode };
      else lacks.push(`${kind}.${source}: it has no file or content, or its variable has no value`);
      if (uid ?? gid) leftOut.push(`the owner of ${place}: the file will belong to the server's user`);
    }
  }
  return { files, volumes, leftOut, lacks };
}

/** The named volumes and the host's folders in which some service stores data, in order. */
function writtenSources({ services }: Project): string[] {
  const mounts = [...services.values()].flatMap(({ volumes = {} }) => Object.values(volumes));
  return [...new Set(mounts.flatMap((mount) => (isForData(mount) && mount.source) || []))].sort();
}

function isSharedForWriting(folder: string, { services }: Project): boolean {
  const mounts = [...services.values()].flatMap(({ volumes = {} }) => Object.values(volumes));
  const own = mounts.filter(({ source }) => source === folder);
  return own.length > 1 && own.some(({ read_only }) => !read_only);
}

/** Whether the server stores its data in this mount, rather than reads given files from it. */
function isForData({ type, source = '', target, read_only }: Mount): boolean {
  if (read_only || type !== 'bind') return !read_only && type === 'volume';
  const status = statSync(source, { throwIfNoEntry: false });
  if (TEST_COMMANDS_PATH.test(target)) return false;
  if (status === undefined)
    return DATA_PATH_PATTERN.test(posix.basename(target).replace(/\.[^.]*$/, ''))
      ? !isConfig(target)
      : !/\.\w+$/.test(target);
  const isNamedForData =
    (DATA_PATH_PATTERN.test(target) || FOR_RESULTS.test(target)) && !NON_DATA_PATH_PATTERN.test(target);
  return status.isDirectory() && (entriesOf(source).length === 0 || isNamedForData);
}

function isConfig(path: string): boolean {
  return /\.(conf|cfg|cnf|ini|ya?ml|json|toml|xml|properties|sh|sql|js|env)$/.test(path);
}

function entriesOf(folder: string): string[] {
  return tryOrUndefined(() => readdirSync(folder).filter((name) => !PLACEHOLDER.test(name))) ?? [];
}

/** The contents of a file or of a folder's files, or the reason why they cannot be given to a node. */
function textsAt(source: string, target: string): Record<string, NodeFile> | string {
  const texts: Record<string, NodeFile> = {};
  const open = [[source, target] as const];
  for (const [path, place] of open) {
    const status = statSync(path, { throwIfNoEntry: false });
    if (status === undefined) return 'it does not exist';
    if (status.isDirectory())
      for (const name of entriesOf(path).sort()) open.push([join(path, name), posix.join(place, name)]);
    if (open.length > MOST.files) return `it has more than ${MOST.files} files; put them into the image`;
    if (status.isDirectory()) continue;
    if (!status.isFile()) return 'it is a socket or a device';
    const bytes = status.size > MOST.bytes ? undefined : tryOrUndefined(() => readFileSync(path));
    if (!bytes || !isUtf8(bytes) || bytes.includes(0))
      return 'only readable text files below 1 MB are copied; put it into the image';
    texts[place] = {
      text: bytes.toString(),
      path,
      mode: process.platform === 'win32' ? undefined : status.mode & 0o777,
    };
  }
  return texts;
}
