import { classPathOf } from '../../../backends/build/java.js';
import type { NodeFileView } from './node-view.js';

/** The real paths of a class path's entries and of those that their manifests add, in the order of the JVM's search. */
export function expandClassPath(classPath: readonly string[], view: NodeFileView): string[] {
  const found = new Set<string>();
  const add = (entry: string): void => {
    const path = view.realPath(entry);
    if (found.has(path)) return;
    found.add(path);
    for (const next of classPathOf(view.onMachine(path), path)) add(next);
  };
  for (const entry of classPath) add(entry);
  return [...found];
}
