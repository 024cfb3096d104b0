import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

export const FILE = 'specs/vote.mts';

export async function project() {
  const folder = temporaryFolder();
  const created = await quickAssay(folder, ['new', 'spec', 'vote']);
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  const spec = (...args: string[]) => quickAssay(folder, ['spec', ...args]);
  return { folder, created, write, spec, source: readFileSync(join(folder, FILE), 'utf8') };
}
