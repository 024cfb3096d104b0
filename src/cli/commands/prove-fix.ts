import { dirname } from 'node:path';
import { type Command, Option } from 'commander';
import { percent } from '../../campaign/changed/clean-runs.js';
import { cleanTriesNeeded, ratesOf } from '../../campaign/changed/measurement.js';
import { conclusionOf, rateAfterFix, rateBeforeFix } from '../../campaign/strategies/prove-fix/conclude-tries.js';
import { type ProofPlan, planProof, proveFix, resumeProof } from '../../campaign/strategies/prove-fix/prove-fix.js';
import { findFailure, seenFailureOf } from '../../campaign/strategies/prove-fix/seen-failure.js';
import { count, grouped } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { cannotResume, openCampaign } from '../../results/store/open-campaign.js';
import { ResultsStore, type RunFolder } from '../../results/store/results.js';
import { findPlugin, loadCatalogue } from '../../run/catalogue/catalogue.js';
import { catalogueFor } from '../../run/catalogue/overridden-plugins.js';
import {
  addCampaignFlags,
  type CampaignFlags,
  confirmFixFlag,
  refuseOtherFlags,
  requireSameShards,
} from '../flags/campaign-flags.js';
import { randomSeed } from '../flags/load-flags.js';
import { flagsOfStoredSystem, givenSystemOptions } from '../flags/system-flags.js';
import { badValueError, integerFlag } from '../flags/typed-flags.js';
import { loadPlugins } from '../load-plugins.js';
import { performCampaign } from '../perform-campaign.js';
import type { Session } from '../session.js';

interface ProveFixFlags extends CampaignFlags {
  readonly failureRate?: number;
  readonly confirmFix?: boolean;
  readonly runs?: number;
}

/** `assay prove-fix <failed>`: repeats a failure with other timings or new seeds until it is most likely gone. */
export function addProveFixCommand(program: Command, session: Session): void {
  const command = program
    .command('prove-fix [failed]')
    // Show the failure as required in the usage line: it is optional only with `--resume`.
    .usage('[options] <failed>')
    .optionsGroup('Runs:')
    .addOption(failureRateFlag())
    .addOption(confirmFixFlag())
    .addOption(
      integerFlag('runs', 'run this many times without stopping at a failure, to measure how often it occurs', {
        min: 1,
        max: 100_000,
      }),
    );
  addCampaignFlags(command, 'proof')
    .addHelpText(
      'after',
      `
The failure is a schedule file, a run, or a campaign with all its failures. Name a run or
a campaign by its id, the beginning of an id, or its folder.`,
    )
    .action(async (name: string | undefined, flags: ProveFixFlags) => {
      const store = new ResultsStore(flags.results);
      // Unlike other arguments, the failure may be given with `--resume`: a resumed proof finds it by itself only if
      // both are in the same results folder.
      if (flags.resume !== undefined) refuseOtherFlags(command, undefined);
      const earlier = flags.resume === undefined ? undefined : await openCampaign(store, flags.resume, 'prove-fix');
      const stored = earlier ? await earlierPlan(earlier, name) : await newPlan(store, name, flags, session);
      const { id, failed, population } = stored.failure;
      const used = [...failed, ...population].flatMap(({ usersPlugins = [] }) => usersPlugins);
      const catalogue = await loadPlugins(session, (all) => catalogueFor(id, used, all));
      const systemOptions = givenSystemOptions(
        command,
        findPlugin('system', failed[0]?.system ?? '', catalogue.systems),
      );
      const systemFlags = flagsOfStoredSystem(command, systemOptions);
      const plan = systemFlags.length > 0 ? { ...stored, systemOptions, systemFlags } : stored;
      if (!plan.failure.nearby) session.note(explain(plan));
      const documentOf = (campaign: CampaignRecord) => {
        const failures = campaign.proof?.tried?.map((each) => ({
          failure: each.failure,
          before: rateBeforeFix(each),
          after: { ...rateAfterFix(each), conclusion: conclusionOf(each, campaign.proof?.isConfirmed).conclusion },
        }));
        const [first] = failures ?? [];
        const rate = first ? ratesOf(first.before).reached : plan.rate;
        const needed = first ? cleanTriesNeeded(first.before).reached : plan.needed;
        return { rate, needed, ...(failures && { failures }), campaign };
      };
      await performCampaign({ session, command, catalogue, earlier: earlier?.record, documentOf }, (environment) =>
        earlier ? resumeProof(earlier, plan, environment) : proveFix(plan, environment),
      );
    });
}

async function newPlan(
  store: ResultsStore,
  name: string | undefined,
  flags: ProveFixFlags,
  session: Session,
): Promise<ProofPlan> {
  if (name === undefined) {
    throw new AssayError(
      'bad-argument',
      'prove-fix needs an argument: the run, campaign or schedule file that failed',
      'For the newest result: npx --no assay prove-fix latest',
    );
  }
  requireSameShards(flags);
  const { failureRate: rate, runs, seed = randomSeed() } = flags;
  const failure = await findFailure(store, name, false, await loadCatalogue(session.folder));
  return { ...planProof(failure, { rate, runs, seed }), isConfirmed: flags.confirmFix };
}

async function earlierPlan(
  { folder, record }: { folder: RunFolder; record: CampaignRecord },
  name: string | undefined,
): Promise<ProofPlan> {
  const { proof, seed } = record;
  if (proof === undefined) throw cannotResume(record, 'prove-fix');
  if (proof.tried) return { ...proof, failure: seenFailureOf(proof.failed, proof.tried), seed };
  const failure = await findFailure(new ResultsStore(dirname(folder.path)), name ?? proof.failed, true).catch(
    (error: unknown) => {
      if (!(error instanceof AssayError) || error.code !== 'not-found') throw error;
      throw new AssayError(
        error.code,
        error.message,
        `Name the folder of ${proof.failed}: npx --no assay prove-fix FOLDER --resume ${folder.path}`,
      );
    },
  );
  if (failure.id === proof.failed) return { ...proof, failure, seed };
  throw new AssayError(
    'bad-argument',
    `${record.id} repeats ${proof.failed}, not ${failure.id}`,
    'With --resume, leave out the argument that names the failure.',
  );
}

/**
 * Explains the proof's plan to the user: the measured or assumed failure rate, and how many clean runs are therefore
 * needed.
 */
function explain({ failure, rate, needed }: ProofPlan): string {
  const what = failure.causes.join(', ');
  const conclusion = `${count(needed, 'clean run')} in a row would then have a probability of less than 1 %.`;
  if (!('assumed' in rate)) {
    return (
      `${what}: seen in ${grouped(rate.failed)} of ${count(rate.runs, 'run')}. If it still occurs that often, ` +
      `${count(needed, 'clean run')} in a row have a probability of less than 1 %. This figure includes the uncertainty of the measured failure rate.`
    );
  }
  const assumption = `${what}: assumed to occur in at least ${percent(rate.assumed)} of all runs. ${conclusion}`;
  if (failure.seen !== undefined) return assumption;
  return (
    `${assumption}\nOne failed run does not show how often the failure occurs. To measure the rate, run this on the unfixed version: ` +
    `npx --no assay prove-fix ${failure.id} --runs 50. After the fix, pass the resulting campaign to prove-fix.`
  );
}

function failureRateFlag(): Option {
  return new Option(
    '--failure-rate <share>',
    'fraction of runs that failed before the fix, such as 5% or 0.05 (default: measured if possible, or else 10%)',
  ).argParser((text) => {
    const [, number, sign] = /^(\d+(?:\.\d+)?|\.\d+) ?(%?)$/.exec(text) ?? [];
    const share = Number(number) / (sign === '%' ? 100 : 1);
    if (!(share >= 0.0001 && share < 1))
      throw badValueError('failure-rate', text, 'Pass a rate of at least 0.01% and less than 100%.');
    return share;
  });
}
