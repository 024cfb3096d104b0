import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PACKAGE_ROOT, temporaryFolder } from './program.js';

/** A working folder with these files, which is removed after the test. */
export function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = temporaryFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

/**
 * The source of a plugin that is one of Assay's own with some members changed.
 *
 * @param original its path without the extension, such as `nemeses/kill`
 * @param members may use `own`, the original
 * @param isBuilt whether the built program loads it
 */
export function copyOf(original: string, members: string, isBuilt = false): string {
  const path = isBuilt ? join(PACKAGE_ROOT, 'dist', `${original}.js`) : join(PACKAGE_ROOT, `${original}.ts`);
  return `import own from '${path}';\nexport default { ...own, ${members} };\n`;
}
