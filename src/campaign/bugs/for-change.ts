// A hunt with `--changed-since` tests a branch, and so only reads the main branch's folder of bugs.
import { getOrThrow } from '../../core/kernel/maps.js';
import { BUGS_COPY_FOLDER, type BugFolder, pathOfBug, writeBugFolder } from '../../results/store/bug-folder.js';
import {
  acceptanceReasonOf,
  type Bug,
  type BugReplay,
  type BugSchedule,
  type BugsState,
  ON_MAIN_BRANCH,
  symptomsOf,
} from '../../results/store/bugs.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { RunFolder } from '../../results/store/results.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import { replayFileCommand } from '../../run/record/replay-command.js';
import { setupOfSchedule } from '../../run/record/setup.js';
import { changesBetween } from '../changed/changes.js';
import { bugsAfterNight } from './after-night.js';
import { openBugFolder } from './open-folder.js';
import { historyOf } from './record-night.js';
import { schedulesAfter } from './record-schedules.js';

/**
 * The folder as a change sees it: the bugs that occurred in the last night count as accepted. That also makes their match
 * strict, so that they take no failure which only resembles them. An undecided bug may be fixed, and excuses nothing.
 */
export function withBugsOfMainBranch(folder: BugFolder): BugFolder {
  const isOfMain = (bug: Bug): boolean => !bug.fixed && bug.state !== 'undecided' && !acceptanceReasonOf(bug);
  return { ...folder, bugs: folder.bugs.map((bug) => (isOfMain(bug) ? { ...bug, reason: ON_MAIN_BRANCH } : bug)) };
}

/**
 * Writes the news into `state`, and the bugs only into the campaign's own folder.
 *
 * @throws AssayError if the folder of bugs cannot be read, or the campaign's cannot be written
 */
export async function recordBesideFolder(
  own: RunFolder,
  state: BugsState,
  judged: () => CampaignRecord,
): Promise<void> {
  const record = judged();
  const before = await openBugFolder(state.folder, { name: record.system, formerNames: state.formerNames });
  const { bugs, ...told } = bugsAfterNight(withBugsOfMainBranch(before), state);
  Object.assign(state, told);
  const failing = state.news.filter(({ verdict }) => verdict === 'invalid');
  if (failing.length === 0) return;
  const path = own.file(BUGS_COPY_FOLDER);
  writeBugFolder({ path, bugs, schedules: schedulesAfter(before, state), history: historyOf(record, []) });
  for (const news of failing) news.replay = replayFileCommand(pathOfBug(path, news));
}

/**
 * What failed the hunt of a change, as one bug for each schedule. A guess may have put a bug of the change and an older one into
 * one entry, so it is not enough that the base has the entry.
 */
export function failingSchedulesOf({ news, replays, occurrences }: BugsState, folder: BugFolder): BugFolder {
  const failing = folder.bugs.filter(({ name }) =>
    news.some((each) => each.name === name && each.verdict === 'invalid'),
  );
  const alone = (bug: Bug, schedule: BugSchedule): Bug => ({ ...bug, fixed: undefined, schedules: [schedule] });
  const shrunk = occurrences.flatMap(({ examined, isKnown }) => (examined ? { ...examined, isKnown } : []));
  const failed = [
    ...replays.flatMap(({ file, conclusion }) => (conclusion === 'occurs' ? file : [])),
    ...shrunk.map(({ schedule }) => schedule.file),
  ];
  const kept = failing.flatMap((bug) => {
    const own = bug.schedules.filter(({ file }) => failed.includes(file));
    return (own.length > 0 ? own : bug.schedules).map((each) => alone(bug, each));
  });
  // An entry does not keep a schedule that is like one of its own, but only that schedule may have the change's bug.
  const dropped = shrunk.filter(({ schedule, isKnown }) => !isKnown && !folder.schedules.has(schedule.file));
  const added = dropped.flatMap(({ schedule }) => {
    const owner = failing.find((bug) => symptomsOf(bug).some(({ rule }) => rule === schedule.shows.rule)) ?? failing[0];
    return owner ? alone(owner, schedule) : [];
  });
  const files = dropped.map(({ schedule, options }) => [schedule.file, options as ScheduledRun] as const);
  return { ...folder, bugs: [...kept, ...added], schedules: new Map([...folder.schedules, ...files]) };
}

/** Whether the replay of one of these has failed on the very program that the hunt tested. A stale build would clear any bug. */
export function isProgramOfHunt({ file, failedOn }: BugReplay, { schedules }: Bug, folder: BugFolder): boolean {
  const hunted = schedules[0]?.failedOn ?? setupOfSchedule(getOrThrow(folder.schedules, file));
  return changesBetween(hunted, failedOn)?.program === 'same';
}
