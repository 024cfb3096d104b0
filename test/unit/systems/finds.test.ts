import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readScheduleFile } from '../../../src/results/store/schedule-file.js';
import { PACKAGE_ROOT } from '../../support/program.js';

const page = readFileSync(join(PACKAGE_ROOT, 'src/systems/finds.md'), 'utf8');
const stored = ['src/systems/finds', 'src/systems/libraries/finds', 'test/libraries/finds'].flatMap((folder) =>
  readdirSync(join(PACKAGE_ROOT, folder))
    .filter((name) => name.endsWith('.json'))
    .map((name) => `${folder}/${name}`),
);

describe('the schedule of a find', () => {
  it.each(stored)('%s opens, names its violation, and has a row in the catalogue', async (file) => {
    expect((await readScheduleFile(join(PACKAGE_ROOT, file))).schedule.shows).toBeDefined();
    expect(page).toContain(`[schedule](${posix.relative('src/systems', file)})`);
  });
});
