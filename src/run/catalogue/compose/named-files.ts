import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

/** The items of a flag's value, which commas separate. */
export function splitAtCommas(text: string): string[] {
  return text.split(',').flatMap((word) => word.trim() || []);
}

/** The absolute paths that a value of `--compose` names. Without any, it is the folder itself. */
export function namedFiles(value: string, folder: string): string[] {
  const paths = existsSync(resolve(folder, value)) ? [value] : splitAtCommas(value);
  return paths.length > 0 ? paths.map((path) => resolve(folder, path)) : [folder];
}
