import { dirname, resolve } from 'node:path';
import type { Command } from 'commander';
import { withBugsOfMainBranch } from '../campaign/bugs/for-change.js';
import { openBugFolder } from '../campaign/bugs/open-folder.js';
import type { CampaignEnvironment, StoredCampaign } from '../campaign/runs/environment.js';
import { defaultJobs } from '../campaign/runs/pool/default-jobs.js';
import type { RunRequest } from '../campaign/runs/run-request.js';
import type { EarlyViolation } from '../campaign/runs/run-summary.js';
import { seedShiftNote } from '../campaign/strategies/draw-seed.js';
import type { System } from '../core/contracts/system.js';
import { count, grouped } from '../core/kernel/count.js';
import { AssayError } from '../core/kernel/errors.js';
import { rewordForUsers } from '../core/kernel/plain-words.js';
import { formatDuration, usFromMs } from '../core/kernel/units.js';
import { renderAbridgedStory } from '../results/report/terminal.js';
import { colours } from '../results/report/terminal-colours.js';
import { type BugFolder, requireWritable } from '../results/store/bug-folder.js';
import type { CampaignRecord } from '../results/store/campaign-record.js';
import { ResultsStore } from '../results/store/results.js';
import { withViolationOnce } from '../results/story/told-once.js';
import { causeOf, haveSameCause } from '../results/verdict/causes.js';
import { nameInSentence, nameOf, sameFailure } from '../results/verdict/failure.js';
import { byCause } from '../results/verdict/occurrences.js';
import { countRuns } from '../results/verdict/tally.js';
import { splitHeadline } from '../results/words/headline.js';
import type { Catalogue } from '../run/catalogue/catalogue.js';
import { maxRealTimeRuns } from '../run/context/machine/admission-control.js';
import { EXIT, exitCodeOfCampaign } from './exit-codes.js';
import type { CampaignFlags } from './flags/campaign-flags.js';
import { limitsOf } from './flags/campaign-limits.js';
import { CampaignSummary } from './output/campaign-summary.js';
import { describeEstimate } from './output/describe-estimate.js';
import { printAmendment, printCampaign } from './output/print-campaign.js';
import { verdictWord } from './output/print-checks.js';
import { reportLine, shrinkCommand } from './output/run-commands.js';
import { suggestSimulator } from './output/suggest-simulator.js';
import { withProgress } from './output/with-progress.js';
import type { Session } from './session.js';

/**
 * Runs a campaign with a progress line. It announces each new cause of failure as it is found, then prints the result
 * and sets the exit code.
 */
export async function performCampaign(
  {
    session,
    command,
    catalogue,
    system,
    earlier,
    documentOf,
  }: {
    readonly session: Session;
    readonly command: Command;
    readonly catalogue: Catalogue;
    /** Its name, if the command takes `--bugs`. */
    readonly system?: string | undefined;
    /** The campaign that is resumed. */
    readonly earlier: CampaignRecord | undefined;
    /** What `--json` prints. */
    readonly documentOf: (record: CampaignRecord) => unknown;
  },
  perform: (environment: CampaignEnvironment) => Promise<StoredCampaign>,
): Promise<StoredCampaign> {
  const flags = command.opts<CampaignFlags>();
  const { results, shard, known } = flags;
  const { verbose } = session;
  const { budgetMs, failFast, jobs, kept: keptLimits } = limitsOf(flags, earlier);
  const bugs =
    system === undefined ? undefined : await bugsOf(flags, catalogue.systems.get(system) ?? { name: system }, earlier);
  const shifted = seedShiftNote();
  if (shifted) session.noteOnce(shifted);
  const summary = new CampaignSummary(session, {
    summary: (campaign) =>
      printCampaign(campaign, session, { system: catalogue.systems.get(campaign.record.system), verbose }),
    amendment: (campaign) => printAmendment(campaign, session),
  });
  const conclude = (campaign: StoredCampaign): void => {
    session.exitCode = exitCodeOfCampaign(campaign.record, campaign.error);
    summary.print(campaign);
    session.printJson(documentOf(campaign.record));
  };
  const campaign = await withProgress(session, (signal, view) => {
    const tell = (...lines: string[]): void => {
      view.clear();
      session.note(lines.join('\n'));
    };
    /** The violations with a story. One is printed only once its run is stored. */
    const stories: (EarlyViolation & Pick<RunRequest, 'number' | 'title'>)[] = [];
    let told = 0;
    let search: CampaignRecord | undefined;
    // The record's time advances only when a run is counted, and so stands still while a failure is shrunk.
    let beganMs = 0;
    const soFar = (record: CampaignRecord) => describeSearch(record, told, performance.now() - beganMs);
    return perform({
      catalogue,
      store: new ResultsStore(results),
      signal,
      shard,
      budgetMs,
      failFast,
      keptLimits,
      known,
      bugs,
      startedMs: session.startedMs,
      onPlan: tell,
      jobs: jobs ?? defaultJobs(),
      waitingJobs: jobs ?? maxRealTimeRuns(),
      onBegun(running) {
        summary.follow(running);
        session.lastWords = () => {
          conclude(running.soFar());
          if (!running.hasUncountedViolation()) return;
          session.exitCode = EXIT.invalid;
          session.note(
            'One more run found a violation. It is missing from the summary, because it was not stored in time.',
          );
        };
      },
      onProgress: (progress, { number, of, title }) =>
        view.update(
          progress,
          `${search ? `${soFar(search)} · ` : of > 0 ? `${number} of ${of} ` : ''}${rewordForUsers(title)} · `,
        ),
      onOutlook: view.expect,
      onEstimate: (estimate) => tell(describeEstimate(estimate, failFast)),
      onFound(violation, { number, title }) {
        if (violation.steps) stories.push({ ...violation, number, title });
      },
      onFailure(failure, cause) {
        const { firstRun, headline } = failure;
        const sign = cause ? `, perhaps another symptom of ${nameOf(cause)}` : '';
        const story = stories.find(
          ({ failures, number = firstRun }) =>
            number === firstRun && failures.some((each) => sameFailure(each, failure)),
        );
        const steps = story?.steps ?? [];
        const where = story && !story.number ? `with ${rewordForUsers(story.title)}` : `in run ${grouped(firstRun)}`;
        told++;
        tell(
          `${verdictWord('invalid')}: ${nameOf(failure)} ${where}${sign}`,
          // A story ends with its violation. The summary tells the circumstances.
          steps.length > 0 ? renderAbridgedStory(withViolationOnce(steps)) : `  ${splitHeadline(headline).headline}`,
        );
        const runId = failure.awaitsShrinking && !failFast && !cause && failure.smallest?.runId;
        if (!runId || signal.aborted) return;
        const command = shrinkCommand(failure, resolve(results), runId);
        tell(colours.dim(`  The search continues. To shrink ${nameOf(failure)} now: ${command}`));
      },
      onCounted(record, run) {
        search = record.search && record;
        beganMs = performance.now() - record.wallMs;
        if (search) return view.show(soFar(search));
        const { runId, verdict, failure, title, headline } = run;
        // Announce only the first run with each cause. The summary counts the others.
        if (
          runId === undefined ||
          verdict === 'valid' ||
          run.isKnown ||
          record.runs.find((each) => haveSameCause(each, run))?.runId !== runId
        )
          return;
        // With `--fail-fast` the summary follows at once.
        const details =
          verdict === 'invalid' && !failFast ? [`  ${headline}`, colours.dim(reportLine(results, runId))] : [];
        tell(
          `${verdict}: ${failure ? nameInSentence(nameOf(failure)) : causeOf(run)} in ${rewordForUsers(title)}`,
          ...details,
        );
      },
    });
  }).finally(() => summary.stop());
  const { record, folder } = campaign;
  conclude(campaign);
  suggestSimulator(catalogue.systems.get(record.system), record.backends, session);
  if (command.getOptionValueSource('results') === 'cli' && dirname(folder) !== resolve(results)) {
    session.noteUnused('--results', 'the runs of a resumed campaign are stored next to it');
  }
  if (campaign.error !== undefined) session.noteError(campaign.error);
  return campaign;
}

/** @throws AssayError before the campaign begins, if its folder of bugs is of no use */
async function bugsOf(
  flags: CampaignFlags,
  system: Pick<System, 'name' | 'formerNames'>,
  earlier: CampaignRecord | undefined,
): Promise<BugFolder | undefined> {
  const { bugs: path = earlier?.bugs?.folder, shard = earlier?.shard } = flags;
  if (path === undefined) return undefined;
  if (earlier && !earlier.bugs)
    throw new AssayError('bad-argument', `${earlier.id} was started without --bugs`, 'Leave out --bugs or --resume.');
  const folder = await openBugFolder(path, system);
  if (flags.changedSince !== undefined || earlier?.search?.change) return withBugsOfMainBranch(folder);
  if (!shard) requireWritable(path);
  return folder;
}

/** @param told the violations that have been told. The record lacks those of runs in progress. */
function describeSearch(record: CampaignRecord, told: number, wallMs: number): string {
  const { tally, hunt, known } = record;
  const failures = byCause(record).length || told;
  const found = failures > 0 ? `${count(failures, 'violation')} found` : `no ${known?.runs ? 'new ' : ''}violation`;
  const time = formatDuration(usFromMs(Math.ceil(wallMs / 1000) * 1000));
  return `${count(countRuns(tally), 'run')} in ${time} · ${found}${hunt ? ` · coverage ${grouped(hunt.reached.length)}` : ''}`;
}
