import { writeFileSync } from 'node:fs';
import type { Command } from 'commander';
import { AssayError } from '../../core/kernel/errors.js';
import { showTime, usFromMs } from '../../core/kernel/units.js';
import { isFile, readPart } from '../../core/reading/files.js';
import { explainWriteErrors, requireNewFile } from '../../core/reading/output-file.js';
import { runJunit } from '../../results/report/junit.js';
import { renderHtml } from '../../results/report/run-html.js';
import { REPORT_FILE, ResultsStore, type RunFolder } from '../../results/store/results.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';
import { exitCodeOfRun } from '../exit-codes.js';
import { resultsFlag } from '../flags/results-flag.js';
import { durationFlag } from '../flags/typed-flags.js';
import { verboseFlag } from '../flags/verbose-flag.js';
import { namedCampaign } from '../named-campaign.js';
import { printRun } from '../output/print-run.js';
import { withProgressIfSlow } from '../output/with-progress.js';
import type { Session } from '../session.js';

interface ReportFlags {
  readonly junit?: string;
  readonly around?: number;
  readonly results: string;
}

/** `assay report <run>`: prints the verdict of a recorded run and writes its report again. */
export function addReportCommand(program: Command, session: Session): void {
  program
    .command('report <run>')
    .option('--junit <file>', 'also write JUnit XML to this file')
    .addOption(durationFlag('around', 'also show all operations, messages and logs around this time, such as 12.5s'))
    .addOption(resultsFlag())
    .addOption(verboseFlag('run'))
    .option('--json', "print the run's record as JSON")
    .action(async (run: string, flags: ReportFlags) => {
      const store = new ResultsStore(flags.results);
      const folder = openRun(store, run);
      const record = await folder.readRecord();
      folder.write(
        REPORT_FILE,
        await withProgressIfSlow(session, 'writing the report', () => renderHtml(folder.path, limitsOf(flags))),
      );
      if (flags.junit !== undefined) writeJunit(flags.junit, runJunit(record, RUN_DEFAULTS));
      printRun(record, folder, session);
      if (flags.around !== undefined && usFromMs(flags.around) > record.durationUs) {
        session.noteUnused('--around', `the run ended at ${showTime(record.durationUs)}`);
      }
      session.printJson(record);
      session.exitCode = exitCodeOfRun(record);
    });
}

/** @throws AssayError `not-found`. If the name is a campaign's, the error says where its page is. */
function openRun(store: ResultsStore, name: string): RunFolder {
  try {
    return store.open(name);
  } catch (error) {
    const campaign = store.named(name).length === 0 ? namedCampaign(store, name) : undefined;
    if (campaign === undefined) throw error;
    throw new AssayError(
      'not-found',
      `${campaign.folder.id} is ${campaign.what}, not a run`,
      `${campaign.where} That file lists the runs that have reports.`,
    );
  }
}

function limitsOf({ around }: ReportFlags): { aroundUs?: number } {
  return around === undefined ? {} : { aroundUs: usFromMs(around) };
}

/** Replaces only an earlier JUnit report, as a job in CI expects. */
function writeJunit(path: string, text: string): void {
  explainWriteErrors('--junit', path, () => {
    if (isFile(path) && !path.startsWith('/dev/') && !readPart(path, 0, 200).includes('<testsuite'))
      requireNewFile('--junit', path);
    writeFileSync(path, text);
  });
}
