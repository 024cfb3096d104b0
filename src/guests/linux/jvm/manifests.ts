import { readFileSync } from 'node:fs';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { byFile } from '../../../backends/build/file-hashes.js';
import { orUndefined } from '../../../core/kernel/thrown.js';
import { cachedByFiles } from '../../../core/modules/disk-cache.js';
import { manifestValue, readJar } from '../places/java/jar.js';
import type { NodeView } from './node-view.js';

const urlsIn = byFile((jar): string[] => {
  const read = () => manifestValue(readJar(readFileSync(jar)), 'Class-Path')?.match(/\S+/g) ?? [];
  return orUndefined(() => cachedByFiles(['Class-Path', jar], [jar], read)) ?? [];
});

/** The real paths of a class path's entries and of those that their manifests add, in the order of the JVM's search. */
export function withManifests(classPath: readonly string[], view: NodeView): string[] {
  const found = new Set<string>();
  const add = (entry: string | undefined): void => {
    const path = entry && view.realPath(entry);
    if (!path || found.has(path)) return;
    found.add(path);
    for (const url of urlsIn(view.onMachine(path)))
      add(orUndefined(() => fileURLToPath(new URL(url, pathToFileURL(path)))));
  };
  for (const entry of classPath) add(entry);
  return [...found];
}
