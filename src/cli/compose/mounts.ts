import { isUtf8 } from 'node:buffer';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { orUndefined } from '../../core/kernel/thrown.js';
import { FOR_DATA, NOT_FOR_DATA } from './data-folder.js';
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

/** What becomes of a service's volumes, configs and secrets. */
export interface Mounts {
  /** By path in the container. */
  readonly files: Readonly<Record<string, NodeFile>>;
  /** The folders that the server may store its data in. */
  readonly volumes: readonly string[];
  readonly leftOut: readonly string[];
}

const MOST = { files: 50, bytes: 1_000_000 } as const;

export function mountsOf(service: Service, project: Project): Mounts {
  const files: Record<string, NodeFile> = {};
  const leftOut: string[] = [];
  const writable: string[] = [];
  const shown = (path: string) => (path.startsWith(project.folder) ? `./${relative(project.folder, path)}` : path);
  const copy = (source: string, target: string) => {
    const texts = textsAt(source, target);
    if (typeof texts === 'string') leftOut.push(`${shown(source)} at ${target}: ${texts}`);
    else Object.assign(files, texts);
  };
  for (const mount of Object.values(service.volumes ?? {})) {
    const { type, source = '', target } = mount;
    if (mount.volume?.subpath) leftOut.push(`the subpath of the volume at ${target}`);
    if (type !== 'bind' && type !== 'volume') leftOut.push(`the ${type} at ${target}`);
    else if (!isForData(mount))
      type === 'bind' ? copy(source, target) : leftOut.push(`the content of the volume ${source}`);
    else {
      writable.push(target);
      if (type === 'bind' && entriesOf(source).length > 0)
        leftOut.push(`the content of ${shown(source)}: ${target} starts empty`);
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
      else leftOut.push(`${kind}.${source}: it has no file or content, or its variable has no value`);
      if (uid ?? gid) leftOut.push(`the owner of ${place}: it belongs to the server's user`);
    }
  }
  return { files, volumes: writable, leftOut };
}

/** Whether the server stores its data in this mount, rather than reads given files from it. */
function isForData({ type, source = '', target, read_only }: Mount): boolean {
  if (read_only) return false;
  if (type === 'volume') return true;
  const status = statSync(source, { throwIfNoEntry: false });
  if (status === undefined)
    return FOR_DATA.test(posix.basename(target).replace(/\.[^.]*$/, '')) ? !isConfig(target) : !/\.\w+$/.test(target);
  return (
    status.isDirectory() && (entriesOf(source).length === 0 || (FOR_DATA.test(target) && !NOT_FOR_DATA.test(target)))
  );
}

function isConfig(path: string): boolean {
  return /\.(conf|cfg|cnf|ini|ya?ml|json|toml|xml|properties|sh|sql|js|env)$/.test(path);
}

function entriesOf(folder: string): string[] {
  return orUndefined(() => readdirSync(folder).filter((name) => !/^\.(git)?(keep|ignore)$/.test(name))) ?? [];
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
    const bytes = status.size > MOST.bytes ? undefined : orUndefined(() => readFileSync(path));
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
