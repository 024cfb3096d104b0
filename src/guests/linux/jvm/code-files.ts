// Finds the jars and class files from which a JVM loads its program.
import { posix } from 'node:path';
import { filesIn } from '../../../backends/build/file-hashes.js';
import { isFile } from '../../../core/reading/files.js';
import type { FoundFile } from '../places/java/class-path.js';
import type { JavaCommand } from './command.js';
import { withManifests } from './manifests.js';
import type { NodeView } from './node-view.js';

const UNSEEN = 'Assay cannot see the methods of';
const CODE = /\.(jar|class)$/;

/** In the order of the module path and the class path. `limits` tells of those that Assay cannot replace. */
export function codeFilesOf(
  { classPath, modulePath, home }: JavaCommand,
  view: NodeView,
): { readonly files: FoundFile[]; readonly limits: string[] } {
  if (view.namesIn(`${home}/lib`).includes('j9vm'))
    return { files: [], limits: [`${UNSEEN} a program on OpenJ9. Use a JVM with HotSpot.`] };
  const modules = modulePath.flatMap((path) => modulesIn(path, view)).map((path) => view.realPath(path));
  const entries = [...new Set([...modules, ...withManifests(classPath, view)])];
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
  if (onDisk) return { files, limits: [`${UNSEEN} ${onDisk}, which is on the node's own disk.`] };
  const limit = `${UNSEEN} a Java program that is a source file, part of its runtime, or on the node's own disk.`;
  return { files, limits: files.length > 0 ? [] : [limit] };
}

/** An entry of the module path is a module, or a folder of them. */
function modulesIn(entry: string, view: NodeView): string[] {
  const isModule = (path: string): boolean => path.endsWith('.jar') || view.namesIn(path).includes('module-info.class');
  return isModule(entry)
    ? [entry]
    : view
        .namesIn(entry)
        .map((name) => `${entry}/${name}`)
        .filter(isModule);
}

function filesAt(entry: string, view: NodeView): FoundFile[] {
  const found = view.onMachine(entry);
  if (isFile(found)) return [{ path: entry, onMachine: found }];
  return filesIn(found, /\.class$/)
    .sort()
    .map((onMachine) => {
      const name = posix.relative(found, onMachine);
      return { path: posix.join(entry, name), onMachine, className: name.replace(CODE, '') };
    });
}
