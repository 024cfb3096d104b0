import { type Command, Option } from 'commander';
import type { DialectOptions } from '../../checkers/importers/dialects.js';
import { FORMATS, type HistoryFormat } from '../../checkers/importers/formats.js';
import { ISOLATION_LEVELS, type IsolationLevel } from '../../core/contracts/isolation.js';
import type { Value } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { requireReportPath, writeReport } from '../../results/report/history-file.js';
import type { JudgedHistory } from '../../results/report/run-view/build-history-view.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';
import { checkWithSource } from '../../run/recordings/check-history.js';
import { MODELS, type ModelName, modelNamed } from '../../run/recordings/history-models.js';
import { exitCodeOfRun } from '../exit-codes.js';
import { filesOrRuns } from '../flags/file-or-run.js';
import { resultsFlag } from '../flags/results-flag.js';
import { choiceFlag, durationFlag } from '../flags/typed-flags.js';
import { printChecks, verdictWord } from '../output/print-checks.js';
import { withProgressIfSlow } from '../output/with-progress.js';
import type { Session } from '../session.js';

interface CheckFlags {
  readonly model?: ModelName;
  /** Wrapped in an object, because Commander turns null into an empty string. */
  readonly initial?: { readonly value: Value };
  readonly timeout: number;
  readonly format?: HistoryFormat;
  readonly isolation?: IsolationLevel;
  readonly failedCas?: DialectOptions['failedCas'];
  readonly nilRead?: DialectOptions['nilRead'];
  readonly independent?: 'yes' | 'no';
  readonly orderBy?: DialectOptions['orderBy'];
  readonly quotedNumbers?: DialectOptions['quotedNumbers'];
  readonly report?: string;
}

/** `assay check <history>`: gives a verdict on a recorded history, also on that of a run whose harness was killed. */
export function addCheckCommand(program: Command, session: Session): void {
  program
    .command('check <history...>')
    .addOption(modelFlag())
    .addOption(
      new Option('--initial <value>', 'initial value of each key, as JSON or a plain word').argParser(initialValue),
    )
    .addOption(durationFlag('timeout', 'time limit for each checker', RUN_DEFAULTS.checkBudgetMs))
    .addOption(
      choiceFlag('format', 'format of the file (default: recognized by its first lines)', Object.keys(FORMATS)),
    )
    .addOption(choiceFlag('isolation', 'isolation level that the transactions must satisfy', ISOLATION_LEVELS))
    .addOption(
      choiceFlag(
        'failed-cas',
        "what a failed compare-and-set proves in another tool's history. mismatch: the key had a different value; nothing: the operation may have failed for any reason (default: as the file says, or else both)",
        ['mismatch', 'nothing'],
      ),
    )
    .addOption(
      choiceFlag(
        'nil-read',
        "what a read of nil means in another tool's history. nothing: the object was empty; anything: the value is not known (default: as the file says, or else both)",
        ['nothing', 'anything'],
      ),
    )
    .addOption(
      choiceFlag(
        'independent',
        "whether each value in another tool's history is a pair [key value] (default: recognized by the first records)",
        ['yes', 'no'],
      ),
    )
    .addOption(
      choiceFlag(
        'order-by',
        "which has the true order if the times in another tool's history go backwards (default: as the file says, or else both)",
        ['time', 'lines'],
      ),
    )
    .addOption(
      choiceFlag('quoted-numbers', `whether "1" and 1 are the same in another tool's history (default: both)`, [
        'same',
        'different',
      ]),
    )
    .addOption(
      new Option(
        '--report <file>',
        'also write an HTML page with the verdict and a timeline of the operations',
      ).argParser(reportPath),
    )
    .addOption(resultsFlag())
    .option('--json', 'print the verdict and all details as JSON')
    .action(async (history: readonly string[], flags: CheckFlags, command: Command) => {
      const { model, initial, format, isolation, report } = flags;
      const { targets, unused } = await filesOrRuns(history, command);
      const { source, ...judged } = await withProgressIfSlow(session, 'checking the history', () =>
        checkWithSource(targets, {
          ...(model && { model }),
          ...(initial && { initial: initial.value }),
          ...(format && { format }),
          ...(isolation && { isolation }),
          dialect: dialectOf(flags),
          budgetMs: flags.timeout,
          catalogue: async () => (await import('../../run/catalogue/catalogue.js')).loadCatalogue(session.folder),
        }),
      );
      const checked = { ...judged, notes: [...judged.notes, ...unused] };
      for (const note of checked.notes) session.note(note);
      const as = checked.model === undefined ? '' : `, checked as ${checked.model}`;
      session.print(
        `${verdictWord(checked.verdict)}: ${count(checked.operations, 'operation')} of ${checked.file}${as}`,
      );
      printChecks(checked.checks, session);
      if (report !== undefined) {
        writeReport(
          report,
          await withProgressIfSlow(session, 'writing the report', () => pageOf({ ...checked, source })),
        );
        session.print(`Report: ${report}`);
      }
      session.printJson({ ...checked, ...(report !== undefined && { report }) });
      session.exitCode = exitCodeOfRun(checked);
    });
}

/** Checked while the flags are parsed, so that `assay check --report history.edn` says what is wrong with it. */
function reportPath(path: string): string {
  requireReportPath(path);
  return path;
}

/** The report's code is imported lazily, because most checks draw nothing. */
async function pageOf(history: JudgedHistory): Promise<string> {
  const { buildHistoryView } = await import('../../results/report/run-view/build-history-view.js');
  const { renderView } = await import('../../results/report/run-html.js');
  return renderView(await buildHistoryView(history));
}

function modelFlag(): Option {
  const names = [...MODELS.keys()];
  return new Option(
    '--model <name>',
    `model that the operations must satisfy (default: the checkers of the run, or the only model that fits the operations): ${names.join(', ')}`,
  ).argParser((text) => {
    const model = modelNamed(text);
    if (model === undefined) {
      throw new AssayError('bad-argument', `--model cannot be "${text}"`, didYouMean(text, names));
    }
    return model;
  });
}

/** Parses JSON. Any other text is a string, except Clojure's nil, which is null. */
function initialValue(text: string): { readonly value: Value } {
  if (text === 'nil') return { value: null };
  return tryOrUndefined(() => ({ value: JSON.parse(text) as Value })) ?? { value: text };
}

function dialectOf({ failedCas, nilRead, independent, orderBy, quotedNumbers }: CheckFlags): DialectOptions {
  return {
    ...(failedCas && { failedCas }),
    ...(nilRead && { nilRead }),
    ...(orderBy && { orderBy }),
    ...(quotedNumbers && { quotedNumbers }),
    ...(independent && { independent: independent === 'yes' }),
  };
}
