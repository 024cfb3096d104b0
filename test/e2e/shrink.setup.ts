import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

export function replayed(content: string | Buffer) {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'bug.json'), content);
  return quickAssay(folder, ['replay', 'bug.json']);
}
