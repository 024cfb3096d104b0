import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runRecordSchema } from '../../src/results/store/run-record.js';
import { readScheduleFile } from '../../src/results/store/schedule-file.js';
import { lacksSupervisor } from '../support/native.js';
import { assay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';

const FINDS = join(PACKAGE_ROOT, 'src/systems/finds');

describe.skipIf((await lacksDocker()) || (await lacksSupervisor()))("the stored schedule of Debian's server", () => {
  it.each(readdirSync(FINDS))('%s shows its violation', async (name) => {
    const [file, folder] = [join(FINDS, name), temporaryFolder()];
    const { all } = await assay(folder, ['replay', file]);
    const { checks } = runRecordSchema.parse(JSON.parse(readFileSync(join(folder, 'results/latest/run.json'), 'utf8')));
    const seen = checks.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));
    expect(seen, all).toContain((await readScheduleFile(file)).schedule.shows?.rule);
  });
});
