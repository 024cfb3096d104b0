import { createHash } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { canonicalJson } from '../../core/kernel/canonical-json.js';
import { cacheFolder } from '../../core/modules/cache-folder.js';
import { makeFolder } from '../../core/reading/files.js';
import { type Calibration, calibrationSchema } from '../../results/store/calibration.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { type Catalogue, findPlugin } from '../../run/catalogue/catalogue.js';
import { fileOf } from '../../run/catalogue/plugin-files.js';
import { harnessFacts } from '../../run/record/versions.js';

/**
 * What a simulated measuring run has measured earlier on this machine. The run is deterministic, so the figures are
 * those that it would measure again. The cache only saves time: if it cannot be read or written, it is empty.
 */
export class CalibrationCache {
  private readonly file: string | undefined;

  constructor(measuring: RunOptions, programHash: string | undefined, { systems }: Catalogue) {
    const adapter = fileOf(findPlugin('system', measuring.system, systems));
    if (adapter === undefined || programHash === undefined) return;
    try {
      const key = createHash('sha256')
        .update(canonicalJson({ measuring, programHash, harness: harnessFacts() }))
        .update(readFileSync(adapter));
      this.file = join(cacheFolder(), 'calibrations', `${key.digest('hex')}.json`);
    } catch {}
  }

  read(): Calibration | undefined {
    try {
      return this.file === undefined ? undefined : calibrationSchema.parse(JSON.parse(readFileSync(this.file, 'utf8')));
    } catch {
      return undefined;
    }
  }

  write(calibration: Calibration): void {
    const { file } = this;
    if (file === undefined) return;
    try {
      makeFolder(dirname(file));
      writeFileSync(`${file}.${process.pid}`, JSON.stringify(calibration));
      renameSync(`${file}.${process.pid}`, file);
    } catch {}
  }
}
