import { existsSync } from 'node:fs';
import { type Command, Option } from 'commander';
import { count } from '../../core/kernel/count.js';
import { RUN_RECORD_FILE } from '../../core/reading/recorded-file.js';
import { RunFolder } from '../../results/store/results.js';
import { loadCatalogue } from '../../run/catalogue/catalogue.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';
import { checkTrace } from '../../run/recordings/check-trace.js';
import type { CheckedTrace } from '../../run/recordings/check-trace-steps.js';
import { exitCodeOfRun } from '../exit-codes.js';
import { filesOrRuns } from '../flags/file-or-run.js';
import { addTraceFlags, languageOf, specLanguageOptions } from '../flags/language-flags.js';
import { resultsFlag } from '../flags/results-flag.js';
import { integerFlag } from '../flags/typed-flags.js';
import { verdictWord } from '../output/print-checks.js';
import { printTraceChecks } from '../output/print-trace-checks.js';
import { withProgressIfSlow } from '../output/with-progress.js';
import type { Session } from '../session.js';

interface TraceFlags {
  readonly spec?: string;
  readonly system?: string;
  readonly nodes?: number;
}

/** The checks of specifications in other languages. They are loaded only when needed. */
const CHECKS = {
  quint: async () => (await import('../../conformance/quint/check-quint-trace.js')).checkQuintTrace,
  tla: async () => (await import('../../conformance/tla/check-tla-trace.js')).checkTlaTrace,
};

async function isRunOnRealClocks([target, another]: readonly string[]): Promise<boolean> {
  const folder = target !== undefined && another === undefined ? new RunFolder(target) : undefined;
  return folder !== undefined && existsSync(folder.file(RUN_RECORD_FILE)) && !(await folder.readRecord()).virtualTime;
}

/** `assay spec trace <trace...>`: checks that the specification allows every step of every node. */
export function addTraceCommand(spec: Command, session: Session): void {
  const trace = spec
    .command('trace <trace...>')
    .description(
      'check every step that nodes recorded against the specification. Name a run (its id, its folder or latest) or trace files (format: `assay docs traces`)',
    )
    .option(
      '--spec <protocol>',
      'protocol whose specification the trace must satisfy, or your own file in TypeScript, JavaScript, Quint or TLA+ (default: the protocol of the run, or raft for trace files)',
    )
    .addOption(
      new Option(
        '--system <name>',
        'check trace files with the checkers of this system and its default options',
      ).conflicts('spec'),
    )
    .addOption(
      integerFlag('nodes', 'number of nodes in the cluster (default: the number that the trace mentions)', {
        min: 1,
        max: 99,
      }),
    )
    .addOption(resultsFlag())
    .option('--json', 'print the verdict and all details as JSON')
    .action(async (traces: string[], { spec: protocol, system, nodes }: TraceFlags, command: Command) => {
      const catalogue = await loadCatalogue(session.folder);
      const { targets, unused } = await filesOrRuns(traces, command);
      const language = languageOf(protocol);
      const options = { ...specLanguageOptions(language, command), spec: protocol ?? '' };
      const { parts, ...found }: CheckedTrace = await withProgressIfSlow<CheckedTrace>(
        session,
        'checking the trace',
        async () =>
          language
            ? await (await CHECKS[language]())(targets, { ...options, isUnordered: await isRunOnRealClocks(targets) })
            : await checkTrace(targets, {
                spec: protocol,
                system,
                budgetMs: RUN_DEFAULTS.checkBudgetMs,
                catalogue,
                ...(nodes !== undefined && { nodes }),
              }),
      );
      const checked = { ...found, notes: [...unused, ...found.notes] };
      for (const note of checked.notes) session.note(note);
      const ofNodes = language && checked.nodes.length === 0 ? '' : ` of ${count(checked.nodes.length, 'node')}`;
      session.print(
        `${verdictWord(checked.verdict)}: ${count(checked.events, 'trace event')}${ofNodes} in ${checked.file}`,
      );
      printTraceChecks(checked.checks, parts, session);
      session.printJson(checked);
      session.exitCode = exitCodeOfRun(checked);
    });
  addTraceFlags(trace);
}
