import { copyFileSync, existsSync, mkdtempSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { inject } from 'vitest';
import { PACKAGE_ROOT } from './program.js';

/** Puts the file that `npm pack` makes into a folder. Packing takes seconds, so the tests share one. */
export async function packInto(folder: string): Promise<void> {
  const shared = join(inject('sharedFolder'), 'package');
  if (!existsSync(shared)) {
    const aside = mkdtempSync(`${shared}-`);
    // Skip the scripts, because the global set-up has already built the program.
    await execa('npm', ['pack', '--ignore-scripts', '--pack-destination', aside], { cwd: PACKAGE_ROOT });
    try {
      renameSync(aside, shared);
    } catch (error) {
      // Ignore the error if another test created the shared folder first.
      if (!existsSync(shared)) throw error;
    }
  }
  for (const name of readdirSync(shared)) copyFileSync(join(shared, name), join(folder, name));
}
