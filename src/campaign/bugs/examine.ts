import { createHash } from 'node:crypto';
import { nameOfSchedule } from '../../results/store/bug-folder.js';
import type { BugSchedule, Occurrence } from '../../results/store/bugs.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { type ScheduledRun, scheduleText } from '../../results/store/schedule-file.js';
import { type FailureId, failureIn, sameFailure } from '../../results/verdict/failure.js';
import { findingsOf } from '../../results/verdict/findings.js';
import { givenOptionsOf } from '../changed/given-options.js';
import { headlineAndStoryOf } from '../changed/one-try.js';
import { faultsOf, neededFaultOf, neededFaultsOf, needsMetBy, symptomOf } from '../changed/symptoms.js';
import { withFaultSteps } from '../changed/triggering-situation.js';
import type { TaskSettings } from '../runs/shrink-queue.js';
import type { UnshrunkRun } from '../runs/unshrunk-run.js';
import { attemptToReproduce, readFailingRun } from '../shrink/attempt.js';
import { shrinkFailure } from '../shrink/shrink-failure.js';
import { hasFewSteps, isShortToRead } from '../shrink/size.js';
import { scheduleUntilViolation } from '../shrink/until-violation.js';
import { BugReplayer, type TrySettings } from './bug-replayer.js';

/** Of the time for one occurrence, shrinking may take this share. The rest is for its needs and its rate. */
const SHRINKING = 0.55;

/** With more faults, shrinking has given up. Each further try would be costly, and say little. */
const MOST_FAULTS = 10;

export interface ExaminingSettings extends TrySettings, TaskSettings {
  readonly record: CampaignRecord;
  /** Called with each run that is stored on the way. */
  readonly onStored: (runId: string) => void;
}

/** A schedule, and the stored run that has played it. */
export interface ShrunkOccurrence {
  readonly schedule: BugSchedule;
  readonly options: ScheduledRun;
  readonly runId: string;
}

/** Shrinks the run of an occurrence, and finds which faults its violation needs. Without time, the schedule stays long. */
export async function shrinkOccurrence(
  occurrence: Occurrence,
  found: RunRecord,
  settings: ExaminingSettings,
): Promise<ShrunkOccurrence> {
  const { store, leftMs, signal } = settings;
  const shrunk = leftMs() > 0 && !signal.aborted ? await shrink(found, occurrence, settings) : found;
  const { schedule } = shrunk.options;
  if (!schedule?.shows || shrunk === found) return await unshrunk(shrunk, occurrence, settings);
  const failure = schedule.shows;
  const tries = new BugReplayer({ ...shrunk.options, schedule }, failure, settings);
  const isLong = schedule.faults.length > MOST_FAULTS || !hasFewSteps(schedule);
  const needed = isLong ? undefined : await withNeededFaults(tries, failure, settings);
  const least = needed ?? shrunk;
  const isSettled = !(isLong || tries.isCutShort) || isShortToRead(await readFailingRun(store.open(least.id), failure));
  const examined = examinedOf(least, least.options as ScheduledRun, failure, settings.record);
  const { shows, alsoShows } = examined.schedule;
  // Shrinking may end at a related rule.
  if (![shows, ...alsoShows].some((each) => sameFailure(each, occurrence.failure)))
    alsoShows.push({ ...shows, ...occurrence.failure });
  if (!isSettled) examined.schedule.isUnshrunk = true;
  return examined;
}

async function shrink(
  found: RunRecord,
  { failure, fromUs }: Occurrence,
  settings: ExaminingSettings,
): Promise<RunRecord> {
  const { store, leftMs, onStored } = settings;
  const keptMs = Number.isFinite(leftMs()) ? (1 - SHRINKING) * leftMs() : 0;
  const { story, smallest } = await shrinkFailure(found, failure, {
    ...settings,
    leftMs: () => leftMs() - keptMs,
    limits: { leftMs },
    fromUs,
    tellsStory: true,
  });
  for (const run of [story, smallest]) if (run?.runId) onStored(run.runId);
  return story && story.runId !== found.id ? await store.open(story.runId).readRecord() : found;
}

/**
 * Shrinking keeps a fault if one or two tries without it are clean, which may be luck. But the needs tell bugs apart, so
 * each gets more tries. Undefined if all faults stay.
 */
async function withNeededFaults(
  tries: BugReplayer,
  failure: FailureId,
  settings: ExaminingSettings,
): Promise<RunRecord | undefined> {
  let { run } = tries;
  const tried = new Set<string>();
  const next = () => neededFaultsOf(run.schedule.faults).find((need) => !tried.has(need));
  for (let need = next(); need; need = next()) {
    tried.add(need);
    run = (await tries.without(need, run)) ?? run;
  }
  if (run === tries.run) return undefined;
  const { catalogue, store, signal, origin } = settings;
  const storing = { catalogue, store, signal, origin, onStored: ({ id }: RunRecord) => settings.onStored(id) };
  // A run notes what its faults meet only if its schedule has no such notes.
  const faults = run.schedule.faults.map(({ met: _, after: __, ...each }) => each);
  const noted = await attemptToReproduce({ ...run, schedule: { ...run.schedule, faults } }, failure, storing);
  return (noted ?? (await attemptToReproduce(run, failure, storing)))?.record;
}

async function unshrunk(
  found: RunRecord,
  occurrence: Occurrence,
  settings: ExaminingSettings,
): Promise<ShrunkOccurrence> {
  const { failure, fromUs } = occurrence;
  const folder = settings.store.open(found.id);
  const whole = await scheduleUntilViolation(folder, failure, fromUs);
  const schedule = found.virtualTime ? await withFaultSteps(whole.schedule, folder, failure) : whole.schedule;
  return asUnshrunk({ occurrence, record: found, options: { ...whole, schedule } }, settings.record);
}

/** The schedule of a bug for a run that was not shrunk. Its needs are the faults near the violation. */
export function asUnshrunk({ occurrence, record, options }: UnshrunkRun, campaign: CampaignRecord): ShrunkOccurrence {
  const { failure, near } = occurrence;
  const examined = examinedOf(record, options, failure, campaign);
  const faults = faultsOf(options.schedule).filter((each) => needsMetBy(near).includes(neededFaultOf(each)));
  return {
    ...examined,
    schedule: { ...examined.schedule, shows: symptomOf(failure, faults), alsoShows: [], isUnshrunk: true },
  };
}

function examinedOf(
  run: RunRecord,
  options: ScheduledRun,
  failure: FailureId,
  record: CampaignRecord,
): ShrunkOccurrence {
  const given = givenOptionsOf(record);
  const others = findingsOf(run.checks)
    .map(failureIn)
    .filter((other) => !sameFailure(failure, other));
  const schedule: BugSchedule = {
    file: nameOfSchedule(scheduleText(options)),
    ...headlineAndStoryOf(run, failure),
    shows: symptomOf(failure, faultsOf(options.schedule)),
    alsoShows: others.map((other) => symptomOf(other, faultsOf(options.schedule))),
    given: Object.keys(given),
    build: hashOf(JSON.stringify([record.bugs?.commit, run.facts.programHash, given])),
  };
  return { schedule, options, runId: run.id };
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}
