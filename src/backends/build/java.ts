import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { cachedByFiles } from '../../core/modules/disk-cache.js';
import { memoizeByFile } from './file-hashes.js';
import { manifestValue, readJar } from './jar.js';

/** The command `java` is only a launcher. These files tell one runtime from another. */
export function javaRuntimeOf(java: string): string[] {
  return ['release', 'lib/server/libjvm.so'].map((name) => join(realpathSync(java), '../..', name));
}

const urlsIn = memoizeByFile((jar): string[] => {
  const read = () => manifestValue(readJar(readFileSync(jar)), 'Class-Path')?.match(/\S+/g) ?? [];
  return tryOrUndefined(() => cachedByFiles(['Class-Path', jar], [jar], read)) ?? [];
});

/**
 * The jars and folders that a jar's manifest adds to the class path.
 *
 * @param seenAt the jar's real path as the JVM sees it, if that differs from the one on this machine
 */
export function classPathOf(jar: string, seenAt?: string): string[] {
  const pathOf = (url: string): string => fileURLToPath(new URL(url, pathToFileURL(seenAt ?? realpathSync(jar))));
  return urlsIn(jar).flatMap((url) => tryOrUndefined(() => pathOf(url)) ?? []);
}
