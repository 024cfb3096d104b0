import { type Command, Option } from 'commander';
import { type ProofPlan, percent, planProof, proveFix } from '../../campaign/strategies/repeat/prove-fix.js';
import { findFailure } from '../../campaign/strategies/repeat/seen-failure.js';
import { catalogueFor } from '../../catalogue/namesakes.js';
import { count, grouped } from '../../kernel/count.js';
import { ResultsStore } from '../../store/results.js';
import { exitCodeOfRun } from '../exit-codes.js';
import { randomSeed, seedFlag } from '../flags/load-flags.js';
import { resultsFlag } from '../flags/results-flag.js';
import { badValue, integerFlag } from '../flags/typed-flags.js';
import { loadPlugins } from '../load-plugins.js';
import { printCampaign } from '../output/print-campaign.js';
import { withProgress } from '../output/with-progress.js';
import type { Session } from '../session.js';

interface ProveFixFlags {
  readonly failureRate?: number;
  readonly runs?: number;
  readonly seed?: number;
  readonly results: string;
}

/** `assay prove-fix <failed>`: repeats a failure with new seeds until it is most likely gone. */
export function addProveFix(program: Command, session: Session): void {
  program
    .command('prove-fix <failed>')
    .description(
      'after a fix: repeat a failed run or campaign with new seeds, until the failure is gone with 99 % confidence',
    )
    .addOption(failureRateFlag())
    .addOption(
      integerFlag('runs', 'make this many runs, and do not stop at a failure: measures how often it occurs', {
        min: 1,
        max: 100_000,
      }),
    )
    .addOption(seedFlag())
    .addOption(resultsFlag())
    .option('--json', "print the statistics and the campaign's record as JSON")
    .addHelpText(
      'after',
      `
The failed run or campaign is given by its id, the beginning of an id, or its folder.

Examples:
  npx assay prove-fix 20261221T123553     after the fix: as many runs as needed
  npx assay prove-fix latest --runs 50    before the fix: how often does the failure occur?`,
    )
    .action(async (name: string, flags: ProveFixFlags) => {
      const store = new ResultsStore(flags.results);
      const failure = await findFailure(store, name);
      const used = [...failure.failed, ...failure.population].flatMap(({ usersPlugins = [] }) => usersPlugins);
      const catalogue = await loadPlugins(session, (all) => catalogueFor(failure.id, used, all));
      const { failureRate: rate, runs, seed = randomSeed() } = flags;
      const plan = planProof(failure, { rate, runs, seed });
      session.note(explain(plan));
      const errors: unknown[] = [];
      const campaign = await withProgress(session, (signal, view) =>
        proveFix(plan, {
          catalogue,
          store,
          signal,
          onProgress: (progress, { number, of, title }) => view.update(progress, `${number} of ${of} ${title} · `),
          onRun: (run) => {
            if (run.error) errors.push(run.error);
          },
        }),
      );
      printCampaign(campaign, session);
      const { record } = campaign;
      session.printJson({ rate: plan.rate, needed: plan.needed, campaign: record });
      session.exitCode = exitCodeOfRun({
        verdict: record.verdict,
        error: errors[0] ?? (record.finished ? undefined : 'stopped'),
      });
    });
}

/** What is known about the failure's rate, what is assumed, and what follows. */
function explain({ failure, rate, needed }: ProofPlan): string {
  const what = failure.causes.join(', ');
  const conclusion = `${count(needed, 'clean run')} in a row would then be luck in less than 1 % of all cases.`;
  if (!('assumed' in rate)) {
    return (
      `${what}: seen in ${grouped(rate.failed)} of ${count(rate.runs, 'run')}. If it is still there, ` +
      `${count(needed, 'clean run')} in a row are luck in less than 1 % of all cases. This allows for the error of a rate that was measured in so few runs.`
    );
  }
  const assumption = `${what}: assumed to occur in at least ${percent(rate.assumed)} of all runs. ${conclusion}`;
  if (failure.seen !== undefined) return assumption;
  return (
    `${assumption}\nOne failed run does not show how often the failure occurs. To measure it, use the version that still has it: ` +
    `npx assay prove-fix ${failure.id} --runs 50. After the fix, name the campaign that this writes.`
  );
}

function failureRateFlag(): Option {
  return new Option(
    '--failure-rate <share>',
    'share of runs that failed before the fix, such as 5% or 0.05 (default: as measured by the campaign; 10% for a single run)',
  ).argParser((text) => {
    const [, number, sign] = /^(\d+(?:\.\d+)?|\.\d+) ?(%?)$/.exec(text) ?? [];
    const share = Number(number) / (sign === '%' ? 100 : 1);
    if (!(share >= 0.0001 && share < 1)) throw badValue('failure-rate', text, 'Give a share from 0.01% to below 100%.');
    return share;
  });
}
