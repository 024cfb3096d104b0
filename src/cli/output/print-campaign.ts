import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import pc from 'picocolors';
import type { Campaign } from '../../campaign/campaign-files.js';
import { CERTIFICATE_FILES } from '../../campaign/certificate/schema.js';
import { isInterrupted, isRepeatedByResume } from '../../campaign/run-summary.js';
import { hasRunsLeft } from '../../campaign/strategies/prove-fix/conclude-proof.js';
import type { System } from '../../core/contracts/system.js';
import { count, grouped } from '../../core/kernel/count.js';
import { withoutJson } from '../../core/kernel/log-lines.js';
import { formatDuration, usFromMs } from '../../core/kernel/units.js';
import { describeUnknownRuns } from '../../results/report/campaign/unknown-runs.js';
import { renderStory } from '../../results/report/terminal.js';
import { describeCalibration } from '../../results/store/calibration.js';
import { CAMPAIGN_FILES, type CampaignRecord, type FoundFailure } from '../../results/store/campaign-record.js';
import { KNOWN_FILE } from '../../results/store/known-failures.js';
import { HUNT_FILE, REPORT_FILE } from '../../results/store/results.js';
import { describePlugins } from '../../results/store/users-plugins.js';
import { causesOf, describeChanges } from '../../results/verdict/causes.js';
import { nameOf } from '../../results/verdict/failure.js';
import { describeComeback, NOT_REPRODUCED } from '../../results/verdict/findings.js';
import { decisiveVerdict, describeKnown, describeKnownRuns } from '../../results/verdict/known.js';
import { caveatsOf } from '../../results/verdict/marks.js';
import { describeReadings } from '../../results/verdict/read-messages.js';
import {
  byVerdict,
  describeOthers,
  describeStop,
  describeTally,
  runsIn,
  tallyOf,
} from '../../results/verdict/tally.js';
import { ownFlagName, quote } from '../../run/record/replay-command.js';
import type { Session } from '../session.js';
import { shortPath, verdictWord } from './print-checks.js';

/** The most of each that the terminal shows, so that all fits on about one screen. */
const MOST = { causes: 4, failures: 6, leftOut: 3 } as const;

/**
 * Prints the verdict of a campaign, how its runs ended, its causes with commands to copy, and where the report is.
 *
 * @param system its options may have the names of the command's flags
 */
export function printCampaign({ record, folder }: Campaign, session: Session, system?: System): void {
  const { shard, evidence, leftOut } = record;
  const results = dirname(folder);
  const tally = tallyOf(record);
  const verdict = decisiveVerdict(record);
  const offer = `${folder}/${KNOWN_FILE}`;
  const profile = record.search ? record.profile : `profile ${record.profile}`;
  const part = shard ? `; shard ${shard.index} of ${shard.of}` : '';
  const time = formatDuration(usFromMs(record.wallMs));
  const changes = record.since && describeChanges(record.since);
  const certificate = `${folder}/${CERTIFICATE_FILES.json}`;
  const resume = resumeCommand(record, system);
  // A search continues in a new folder. `assay merge` must find that of a shard where the earlier one is.
  const keepsResults = record.search && shard ? ` --results ${pathWord(results)}` : '';
  const lines = [
    `${pc.bold(verdict === record.verdict ? verdictWord(verdict) : `${verdictWord(verdict)} but for known failures`)}: ${headlineOf(record)} (${record.backends.join(', ')}; ${profile}, seed ${record.seed}${part}), in ${time}.`,
    record.search ? byVerdict(tally).unknown > 0 && describeTally(tally) : describeOthers(tally),
    !record.finished && `Stopped ${describeStop(record)}. The results are kept.`,
    describeKnownRuns(record),
    describeReadings(record),
    record.calibration && describeCalibration(record.calibration),
    evidence?.summary,
    evidence?.wayOut,
    ...failureLines(record, results),
    ...causeLines(record, results),
    ...doubtLines(record, results),
    changes && `\n${changes}`,
    record.verdict !== 'valid' && '',
    ...(record.known?.failures ?? []).map(
      (entry) => `known: ${describeKnown(entry, record)}${entry.runs > 0 ? `: ${entry.reason}` : ''}`,
    ),
    record.usersPlugins && `Your plugins: ${describePlugins(record.usersPlugins)}`,
    ...caveatsOf(record.runs.filter((run) => !isInterrupted(run))).map(
      ({ caveat, checker, share, summary }) =>
        `${verdictWord(caveat)}: ${checker} ${share}${caveat === 'warning' ? `. The first: ${summary}` : ''}`,
    ),
    ...(record.search?.warnings ?? []).flatMap(({ checker, runs, summary, runId, replay }) => [
      `${verdictWord('warning')}: ${checker} in ${count(runs, 'run')}. The first: ${summary}`,
      runId ? reportLine(results, runId) : `  Replay: ${replay}`,
    ]),
    ...leftOut.slice(0, MOST.leftOut).map((text) => pc.dim(`Not tested: ${text}`)),
    leftOut.length > MOST.leftOut &&
      pc.dim(`Not tested: ${leftOut.length - MOST.leftOut} more, which the report lists`),
    `Report: ${shortPath(`${folder}/${CAMPAIGN_FILES.html}`)}`,
    existsSync(certificate) && `Certificate: ${shortPath(certificate)}`,
    existsSync(offer) &&
      pc.dim(
        `To look past these: write reasons into a copy of ${shortPath(offer)}, and give it to --${ownFlagName('known', system)}`,
      ),
    record.hunt && pc.dim(`Record: ${shortPath(`${folder}/${HUNT_FILE}`)}`),
    // The folder, not the id: the command must also find a campaign that `--results` put elsewhere.
    resume && `Continue: ${resume} ${pathWord(folder)}${keepsResults}`,
    pc.dim(`Repeat: ${record.command}`),
  ];
  for (const line of lines) if (typeof line === 'string') session.print(line);
}

export function reportLine(results: string, runId: string): string {
  return `  Report: ${shortPath(`${results}/${runId}/${REPORT_FILE}`)}`;
}

function pathWord(path: string): string {
  return quote(shortPath(path) || '.');
}

/** How another command finds the run: by its id, unless `--results` put it elsewhere. */
function runWord(results: string, runId: string): string {
  return results === resolve(process.env.ASSAY_RESULTS ?? 'results') ? runId : pathWord(`${results}/${runId}`);
}

function headlineOf(record: CampaignRecord): string {
  const { system, search, failures = [] } = record;
  if (!search) {
    const all = runsIn(tallyOf(record));
    return `${grouped(byVerdict(tallyOf(record)).valid)} of ${count(all, 'run')} of ${system} ${all === 1 ? 'was' : 'were'} valid`;
  }
  const knownRuns = record.known?.runs ?? 0;
  const invalid = byVerdict(tallyOf(record)).invalid - knownRuns;
  const runs = `${count(runsIn(tallyOf(record)), 'run')} of ${system}`;
  return invalid > 0
    ? `${count(failures.length, 'violation', 'different violations')} in ${grouped(invalid)} of ${runs}`
    : `no ${knownRuns > 0 ? 'new ' : ''}violation in ${runs}`;
}

/** The failures of a search, the most frequent first. */
function failureLines({ failures = [] }: CampaignRecord, results: string): (string | false | undefined)[] {
  const byRuns = failures.toSorted((left, right) => right.runs - left.runs);
  const others = byRuns.slice(MOST.failures);
  const linesOf = (failure: FoundFailure) => {
    const { checker, headline, runs, firstRun, reproduced, divergence, cameBack, smallest, story } = failure;
    const shown = story ?? smallest;
    const origin = smallest?.runId;
    return [
      `\n${pc.bold(nameOf(failure))} (${checker}) in ${count(runs, 'run')}, first in run ${grouped(firstRun)}${failure.after ? `, each time after the known ${failure.after}` : ''}`,
      story ? renderStory(story.events) : `  ${headline}`,
      story && reproduced === false && `  ${NOT_REPRODUCED}`,
      divergence && `  ${divergence}`,
      cameBack && `  ${describeComeback(cameBack)}`,
      shown?.runId && reportLine(results, shown.runId),
      shown && `  Replay: ${shown.replay}`,
      origin &&
        (shown?.runId === origin
          ? `  Shrink: npx assay shrink ${runWord(results, origin)}`
          : `  Shrunk from: ${origin}`),
    ];
  };
  return [
    ...byRuns.slice(0, MOST.failures).flatMap(linesOf),
    others.length > 0 && `\n${count(others.length, 'more violation')}: ${others.map(nameOf).join(', ')}`,
  ];
}

/** Why the listed runs were not valid. */
function causeLines({ runs }: CampaignRecord, results: string): (string | false)[] {
  const causes = causesOf(runs.filter((run) => !isInterrupted(run) && !run.isKnown));
  return [
    ...causes.slice(0, MOST.causes).flatMap(({ name, verdict, runs: alike, shortest }, index) => [
      `\n${verdictWord(verdict)}: ${name} in ${count(alike.length, 'run')}, first in ${alike[0]?.title}`,
      `  ${shortest.headline}`,
      reportLine(results, shortest.runId),
      // The whole command also works on other machines, but takes several lines.
      `  Replay: ${index === 0 ? shortest.replay : `npx assay replay ${runWord(results, shortest.runId)}`}`,
    ]),
    causes.length > MOST.causes && `\nThe report shows ${count(causes.length - MOST.causes, 'more cause')}.`,
  ];
}

/** The inconclusive runs that are not listed. Bad luck is worth a replay only if it decides the verdict of a search. */
function doubtLines(record: CampaignRecord, results: string): (string | undefined)[] {
  const showsAll = record.search !== undefined && decisiveVerdict(record) === 'unknown';
  return tallyOf(record).flatMap((row) => {
    const { reason, first, runIds = [] } = row;
    const isListed = !record.search && runIds.length > 0;
    if (!reason || !first || isListed || (!showsAll && (reason === 'thin-evidence' || reason === 'probe-failed')))
      return [];
    return [
      `\n${describeUnknownRuns(row)}, first in ${first.title}`,
      `  ${withoutJson(first.summary)}`,
      ...runIds.slice(0, MOST.failures).map((runId) => reportLine(results, runId)),
      first.replay && `  Replay: ${first.replay}`,
    ];
  });
}

/** Undefined if nothing is left to do. */
function resumeCommand(record: CampaignRecord, system: System | undefined): string | undefined {
  const { profile, search, exploration, proof, finished, budget, runs } = record;
  if (proof) return hasRunsLeft(record) ? 'npx assay prove-fix --resume' : undefined;
  if (!search)
    return !finished || budget?.leftOut.length || runs.some(isRepeatedByResume)
      ? 'npx assay certify --resume'
      : undefined;
  const isExplored = exploration?.faults !== undefined && exploration.position.systematic.faults > exploration.faults;
  return isExplored ? undefined : `npx assay ${profile} ${record.system} --${ownFlagName('resume', system)}`;
}
