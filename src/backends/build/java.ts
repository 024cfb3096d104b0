import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Entry } from 'yauzl';
import { orUndefined } from '../../core/kernel/thrown.js';
import { byFile } from './file-hashes.js';

/** The command `java` is only a launcher. These files tell one runtime from another. */
export function runtimeOf(java: string): string[] {
  return ['release', 'lib/server/libjvm.so'].map((name) => join(realpathSync(java), '../..', name));
}

/** The jars and folders that a jar's manifest adds to the class path. */
export const classPathOf: (jar: string) => Promise<string[]> = byFile(async (jar) => {
  const manifest = (await manifestOf(jar).catch(() => '')).replace(/\r?\n /g, '');
  const urls = /^Class-Path:(.*)/im.exec(manifest)?.[1]?.match(/\S+/g) ?? [];
  return urls.flatMap((url) => orUndefined(() => fileURLToPath(new URL(url, pathToFileURL(realpathSync(jar))))) ?? []);
});

async function manifestOf(jar: string): Promise<string> {
  const { open } = await import('yauzl');
  return await new Promise((resolve, reject) =>
    open(jar, { lazyEntries: true }, (error, zip) => {
      if (error) return reject(error);
      zip.on('error', reject).on('end', () => resolve(''));
      zip.on('entry', (entry: Entry) => {
        if (entry.fileName !== 'META-INF/MANIFEST.MF') return zip.readEntry();
        zip.openReadStream(entry, (failure, stream) => {
          zip.close();
          if (failure) reject(failure);
          else resolve(text(stream));
        });
      });
      zip.readEntry();
    }),
  );
}
