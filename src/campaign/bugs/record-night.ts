import { AssayError } from '../../core/kernel/errors.js';
import { groupBy } from '../../core/kernel/maps.js';
import { testedTotalsOf } from '../../results/report/campaign/sum-counts.js';
import { BUGS_COPY_FOLDER, type BugFolder, pathOfBug, writeBugFolder } from '../../results/store/bug-folder.js';
import type { BugReplay, BugsState, NightlyHistory, NightlyResult } from '../../results/store/bugs.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { RunFolder } from '../../results/store/results.js';
import { replayFileCommand } from '../../run/record/replay-command.js';
import { givenOptionsOf } from '../changed/given-options.js';
import { bugsAfterNight } from './after-night.js';
import { removeEarlyEntries, withoutEarlyEntries, withUnshrunk } from './early-entries.js';
import { bisectCommand } from './git.js';
import { openBugFolder } from './open-folder.js';
import { memoryUpdateOf } from './record-memory.js';
import { schedulesAfter } from './record-schedules.js';

const MOST_NIGHTS = 90;

/**
 * Writes what a whole campaign has shown into its folder of bugs, and the news into `state`. The campaign's own folder
 * gets a copy: CI uploads that, and no checkout of `git bisect` changes it.
 *
 * @param judged gives the record with the verdict that `state` leads to
 * @throws AssayError if the folder cannot be read or written
 */
export async function recordNight(own: RunFolder, state: BugsState, judged: () => CampaignRecord): Promise<void> {
  // Another campaign or the user may have changed the folder since this campaign began.
  const stored = await openBugFolder(state.folder, { name: judged().system, formerNames: state.formerNames });
  const before = withoutEarlyEntries(stored, state);
  requireFit(before, state);
  const { bugs, ...told } = bugsAfterNight(before, state);
  Object.assign(state, told);
  const record = judged();
  const all = before.history?.nights ?? [];
  // Shards may be merged again, as with one that was missing. That replaces their night.
  const earlier = all.at(-1)?.at === state.at ? all.slice(0, -1) : all;
  const memory = memoryUpdateOf(state.folder, record);
  const night: NightlyResult = {
    at: state.at,
    commit: state.commit,
    number: (earlier.at(-1)?.number ?? 0) + 1,
    campaign: record.id,
    verdict: record.bugs?.verdict ?? record.verdict,
    ...testedTotalsOf(record),
    states: Object.fromEntries(bugs.map((bug) => [bug.name, bug.state])),
    progress: memory?.progress,
  };
  const nights = [...earlier.map(night.progress ? withoutLost : (each) => each), night].slice(-MOST_NIGHTS);
  const schedules = schedulesAfter(before, state);
  const history = historyOf(record, nights);
  const copy = own.file(BUGS_COPY_FOLDER);
  for (const news of state.news.filter(({ verdict }) => verdict === 'invalid')) {
    news.replay = replayFileCommand(pathOfBug(state.folder, news));
    news.bisect = bisectCommand(news, replayFileCommand(pathOfBug(copy, news)), history.systemOptions);
  }
  try {
    writeBugFolder({ ...before, bugs, schedules, history });
    state.nights = nights;
    removeEarlyEntries(state, bugs);
    state.entered = undefined;
    memory?.write();
  } finally {
    if (state.news.some(({ fixed }) => !fixed)) writeBugFolder({ path: copy, bugs, schedules, history });
  }
}

export function historyOf(record: CampaignRecord, nights: NightlyResult[]): NightlyHistory {
  return { system: record.system, systemOptions: givenOptionsOf(record), traces: record.hunt?.traces, nights };
}

function withoutLost(night: NightlyResult): NightlyResult {
  return night.progress?.lost ? { ...night, progress: { ...night.progress, lost: undefined } } : night;
}

/** Joins what the shards have shown. {@link recordNight} then gives the news. */
export async function mergeBugStates(
  parts: readonly CampaignRecord[],
  path: string | undefined,
): Promise<BugsState | undefined> {
  const states = parts.flatMap(({ bugs }) => bugs ?? []).sort((left, right) => right.at.localeCompare(left.at));
  if (!states[0] && path)
    throw new AssayError('bad-argument', 'the shards ran without --bugs', 'Pass --bugs to each shard too.');
  if (!states[0] || !parts[0]) return undefined;
  const folder = await openBugFolder(path ?? states[0].folder, {
    name: parts[0].system,
    formerNames: states[0].formerNames,
  });
  const entered = states.find(({ at }) => folder.history?.nights.some((night) => night.at === at));
  const rank = ({ conclusion }: BugReplay) => ['occurs', 'gone', 'passed', 'undecided'].indexOf(conclusion);
  const replays = states
    .flatMap((state) => state.replays)
    .sort((left, right) => rank(left) - rank(right) || right.tries - left.tries);
  const sum = {
    ...(entered ?? states[0]),
    folder: folder.path,
    listed: states.flatMap(({ listed = [] }) => listed),
    replays: [...groupBy(replays, ({ file }) => file).values()].flatMap((alike) => alike.slice(0, 1)),
    // A shard that was killed has not shrunk what it found.
    occurrences: parts.flatMap(({ bugs }) => (bugs ? withUnshrunk(folder.bugs, bugs) : [])),
    unshrunk: undefined,
    news: states.flatMap(({ news }) => news),
    unexplained: states.flatMap(({ unexplained }) => unexplained),
  };
  requireFit(folder, sum);
  return sum;
}

/**
 * @throws AssayError `bad-argument` unless the campaign's night can follow those of the folder. Writing it would then
 *   drop a failure, undo a later night, or replace a cache that CI could not restore.
 */
function requireFit({ path, schedules, history }: BugFolder, { replays, at, nights }: BugsState): void {
  if (history?.nights.at(-1)?.at === at) return;
  const wayOut = 'Pass the same --bugs folder that the campaign started with.';
  if (nights.length > 0 && !history)
    throw new AssayError('bad-argument', `${path} no longer has its list of earlier campaigns`, wayOut);
  const later = history?.nights.find((night) => night.at > at && nights.every((known) => known.at !== night.at));
  if (later)
    throw new AssayError('bad-argument', `${path} was already updated by the later campaign ${later.campaign}`, wayOut);
  const lost = replays.find(({ file, conclusion }) => conclusion === 'occurs' && !schedules.has(file));
  if (!lost) return;
  const message = `${lost.file} failed in this campaign, but belongs to no bug in ${path}`;
  throw new AssayError('bad-argument', message, wayOut);
}
