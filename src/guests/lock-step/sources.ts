import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import { isFile } from '../../core/reading/files.js';

/**
 * The files that a command names, plus their likely imports: files in the same folder with the same extension whose
 * names they mention, such as `log.py` for `import log`.
 */
export function sourcesOf(words: readonly string[]): string[] {
  const sources = new Set(words.filter(isFile).map((word) => resolve(word)));
  for (const path of sources) {
    const ending = extname(path);
    if (ending === '') continue;
    const mentioned = new Set(readFileSync(path, 'latin1').match(/[\w$-]+/g));
    for (const name of readdirSync(dirname(path)).sort()) {
      const other = join(dirname(path), name);
      if (extname(name) === ending && mentioned.has(basename(name, ending)) && isFile(other)) sources.add(other);
    }
  }
  return [...sources];
}
