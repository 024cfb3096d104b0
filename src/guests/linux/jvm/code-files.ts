// Finds the jars and class files from which a JVM loads its program.
import { lstatSync } from 'node:fs';
import { posix } from 'node:path';
import { filesIn } from '../../../backends/build/file-hashes.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { isFile } from '../../../core/reading/files.js';
import type { FoundFile } from '../places/java/class-path.js';
import type { JavaCommand } from './command.js';
import { expandClassPath } from './manifests.js';
import type { NodeFileView } from './node-view.js';

export const UNSEEN_METHODS_NOTE = 'Assay cannot see the methods of';
const CLASS = /\.class$/;
const OF_SYSTEM = /^\/(assay|s?bin|etc|lib\w*|opt|proc|sys|usr|var)$|\/(\.[^/]*|node_modules)$/;
const CODE = /\.(jar|class)$/;

/** With probes, such a JVM refuses to start: it insists on an archive of the original classes, or it writes an archive. */
const REFUSES_PROBES =
  /^-Xshare:(on|dump)|^-XX:(AOTMode=(on|record|create)|AOTCacheOutput|ArchiveClassesAtExit|\+(RequireSharedSpaces|AutoCreateSharedArchive|RecordDynamicDumpInfo))/;

/** In the order of the module path and the class path. `limits` tells of those that Assay cannot replace. */
export function codeFilesOf(
  command: JavaCommand,
  view: NodeFileView,
): { readonly files: FoundFile[]; readonly limits: string[] } {
  const { classPath, modulePath } = command;
  const refusal = whyNoProbes(command);
  if (refusal) return { files: [], limits: [refusal] };
  const modules = modulePath.flatMap((path) => modulesIn(path, view)).map((path) => view.realPath(path));
  const entries = [...new Set([...modules, ...expandClassPath(classPath, view)])];
  const files = entries
    .flatMap((entry) =>
      filesAt(entry, view).map((file) => ({ ...file, ...(modules.includes(entry) && { module: entry }) })),
    )
    .filter(({ path }) => !view.isOnDisk(path));
  const onDisk = entries
    .flatMap((entry) => [
      entry,
      ...view.namesIn(entry).flatMap((name) => (name.endsWith('.class') ? posix.join(entry, name) : [])),
    ])
    .find((path) => CODE.test(path) && view.isOnDisk(path));
  if (onDisk) return { files, limits: [`${UNSEEN_METHODS_NOTE} ${onDisk}, which is on the node's own disk.`] };
  const limit = `${UNSEEN_METHODS_NOTE} a Java program that is a source file, part of its runtime, or on the node's own disk.`;
  return { files, limits: files.length > 0 ? [] : [limit] };
}

function whyNoProbes({ isOpenJ9, options }: JavaCommand): string | undefined {
  if (isOpenJ9) return `${UNSEEN_METHODS_NOTE} a program on OpenJ9. Use a JVM with HotSpot.`;
  const strict = options.find((option) => REFUSES_PROBES.test(option));
  return strict && `${UNSEEN_METHODS_NOTE} a JVM with ${strict}. Leave out that option.`;
}

/** An entry of the module path is a module, or a folder of them. */
function modulesIn(entry: string, view: NodeFileView): string[] {
  const isModule = (path: string): boolean => path.endsWith('.jar') || view.namesIn(path).includes('module-info.class');
  return isModule(entry)
    ? [entry]
    : view
        .namesIn(entry)
        .map((name) => `${entry}/${name}`)
        .filter(isModule);
}

function filesAt(entry: string, view: NodeFileView): FoundFile[] {
  const found = view.onMachine(entry);
  if (isFile(found)) return [{ path: entry, onMachine: found }];
  // An empty entry means the working folder, such as / or /tmp. The machine's folder of that name is not the program's.
  if (found === entry && view.isOnDisk(entry)) return [];
  const packages = view.namesIn(entry).filter((name) => !OF_SYSTEM.test(posix.join(entry, name)));
  const folders = packages
    .map((name) => posix.join(found, name))
    .filter((path) => tryOrUndefined(() => lstatSync(path))?.isDirectory());
  return [...filesIn(found, CLASS, 0), ...folders.flatMap((folder) => filesIn(folder, CLASS))]
    .sort()
    .map((onMachine) => {
      const name = posix.relative(found, onMachine);
      return { path: posix.join(entry, name), onMachine, className: name.replace(CODE, '') };
    });
}
