import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../../core/kernel/errors.js';
import type { ResultsStore } from '../../../results/store/results.js';
import type { RunRecord } from '../../../results/store/run-record.js';
import type { StepResult } from './step.js';

/** A temporary folder for the doctor's clusters. Only the files of one that went wrong move to the results. */
export class ScratchFolder implements Disposable {
  readonly path = mkdtempSync(join(tmpdir(), 'assay-doctor-'));

  /** @param isReplayable whether the backend repeats a cluster exactly */
  constructor(
    private readonly results: ResultsStore | undefined,
    private readonly isReplayable: boolean,
  ) {}

  /**
   * Copies the folder `name` to the results, and adds the place of its logs to the finding.
   *
   * @param hasRun false if the cluster never ran, so that there is nothing to debug
   */
  keep(name: string, finding: StepResult, hasRun: boolean): StepResult {
    const from = join(this.path, name);
    if (!this.results || !existsSync(from) || readdirSync(from).length === 0) return finding;
    try {
      const folder = this.results.create(name);
      cpSync(from, folder.path, { recursive: true });
      const logs = existsSync(folder.file('nodes')) ? folder.file('nodes') : folder.path;
      return { ...finding, logs, ...(hasRun && this.isReplayable && { debug: folder.path }) };
    } catch (error) {
      return { ...finding, detail: `${finding.detail}\nThe logs were not kept: ${messageOf(error)}` };
    }
  }

  keepRun({ id, durationUs }: RunRecord, finding: StepResult): StepResult {
    return this.keep(id, finding, durationUs > 0);
  }

  [Symbol.dispose](): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}
