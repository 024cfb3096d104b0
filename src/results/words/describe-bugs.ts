import { count, enumerated } from '../../core/kernel/count.js';
import { groupBy } from '../../core/kernel/maps.js';
import {
  BUG_STATES,
  type BugsState,
  type BugUpdate,
  type NightlyResult,
  ON_MAIN_BRANCH,
  symptomsOf,
  type TimeAndCommit,
} from '../store/bugs.js';
import { nameOf } from '../verdict/failure.js';

const NEEDS: Readonly<Record<string, string>> = {
  isolation: 'a partition or a pause',
  restart: 'a restart',
  power: 'a power failure',
  stall: 'a paused thread',
  delay: 'late messages',
  'disk-error': 'a failing disk',
  'disk-slow': 'a slow disk',
  clock: 'a wrong clock',
};

export const BISECT_ADVICE = 'Each commit must be built before its replay: put your own command in place of `make`.';

/** The bugs as they are shown: entries that come and go together count once. */
export function shownBugs({ news }: BugsState): BugUpdate[] {
  return news.filter(({ partOf }) => partOf === undefined);
}

/** Whether the bug was fixed on an earlier night, and still is. */
export function staysFixed({ state, fixed }: BugUpdate, { at }: BugsState): boolean {
  return state === 'fixed' && fixed?.at !== at;
}

export function wasReplayed({ schedules }: BugUpdate, { replays }: BugsState): boolean {
  return replays.some(({ file, tries }) => tries > 0 && schedules.some((schedule) => schedule.file === file));
}

/** "1 new, 1 returned, 2 open (1 accepted), 1 fixed, 3 still fixed" */
export function describeBugChanges(bugs: BugsState): string {
  const shown = shownBugs(bugs);
  const parts = BUG_STATES.flatMap((state) => {
    const own = shown.filter((news) => news.state === state && !staysFixed(news, bugs));
    const excused = [
      ...groupBy(
        own.flatMap(({ reason }) => (reason ? excuseOf(reason) : [])),
        (word) => word,
      ),
    ].map(([word, { length }]) => `${length} ${word}`);
    return own.length === 0 ? [] : `${own.length} ${state}${excused.length > 0 ? ` (${excused.join(', ')})` : ''}`;
  });
  const old = shown.filter((news) => staysFixed(news, bugs));
  const unplayed = old.filter((news) => !wasReplayed(news, bugs)).length;
  if (old.length > 0) parts.push(`${old.length} still fixed${unplayed > 0 ? ` (${unplayed} not replayed)` : ''}`);
  // Beside a bug that fails the campaign, these are mostly its consequences.
  if (bugs.unexplained.length > 0 && shown.every(({ verdict }) => verdict !== 'invalid'))
    parts.push(`${count(bugs.unexplained.length, 'violation')} not assigned to a bug`);
  const migrated = bugs.replays.filter(({ migration }) => migration).length;
  const unmigrated = bugs.replays.filter(({ isUnmigrated }) => isUnmigrated).length;
  if (migrated > 0) parts.push(`${count(migrated, 'schedule')} migrated`);
  if (unmigrated > 0) parts.push(`${count(unmigrated, 'schedule')} not migrated since Assay has changed`);
  if (bugs.missing) parts.push(`${bugs.missing.length} missing`);
  return parts.join(', ') || 'none';
}

/** "open, accepted" */
export function describeState({ state, reason }: BugUpdate): string {
  return reason ? `${state}, ${excuseOf(reason)}` : state;
}

function excuseOf(reason: string): string {
  return reason === ON_MAIN_BRANCH ? 'known on the main branch' : 'accepted';
}

/** Sentences about how a bug shows, since when, and what its state rests on. */
export function describeBug(news: BugUpdate, { news: all }: BugsState): string[] {
  const { name, firstSeen, lastSeen, fixed, reason, splitFrom, notes } = news;
  const byNeeds = groupBy(symptomsOf(news), ({ needs }) => enumerated(needs.map((need) => NEEDS[need] ?? need)));
  const named = [...byNeeds].map(([needs, alike]) => ({ needs, names: [...new Set(alike.map(nameOf))] }));
  const symptoms = named.map(
    ({ needs, names }) => `${enumerated(names)} ${needs ? `with ${needs}` : 'without a fault'}`,
  );
  const parts = all.filter(({ partOf }) => partOf === name).map((part) => part.name);
  const seen = [`First seen ${describeMoment(firstSeen)}`];
  if (describeMoment(lastSeen) !== describeMoment(firstSeen)) seen.push(`last seen ${describeMoment(lastSeen)}`);
  if (fixed) seen.push(`fixed ${describeMoment(fixed)}`);
  return [
    reason === ON_MAIN_BRANCH ? reason : reason && `Accepted: ${reason.replace(/(?<![.!?])$/, '.')}`,
    `It shows as ${symptoms.join('; ')}.${named.flatMap(({ names }) => names).length > 1 ? ' Assay infers that these have the same cause.' : ''}`,
    parts.length > 0 &&
      `It is grouped with ${enumerated(parts)}. Assay infers that they are one bug, because one change fixed them.`,
    splitFrom &&
      `It was split from ${splitFrom}. Assay infers that it is a separate bug, because a change fixed only these schedules.`,
    `${seen.join(', ')}.`,
    ...notes,
  ].filter((sentence) => typeof sentence === 'string');
}

/** Sentences about what no entry of the folder tells. */
export function describeUnexplained({ unexplained, wasInvalid, missing, folder }: BugsState): string | undefined {
  const sentences = [
    unexplained.length > 0
      ? `These violations were not shrunk, and are not assigned to a bug: ${enumerated(unexplained)}.`
      : wasInvalid && 'The campaign had found a bug before it was resumed.',
    missing &&
      `Missing from ${folder}, and so not replayed: ${enumerated(missing)}. Restore each bug that you did not mean to delete.`,
  ];
  return sentences.filter(Boolean).join(' ') || undefined;
}

/** "on 2026-11-23 at 3fa2c1d09b" */
export function describeMoment({ at, commit }: TimeAndCommit): string {
  return `on ${at.slice(0, 10)}${commit ? ` at ${shortCommit(commit)}` : ''}`;
}

export function shortCommit(commit: string): string {
  return commit.slice(0, 10);
}

/** "80 episodes, 40,213 operations" */
export function describeWork({ episodes, operations }: Pick<NightlyResult, 'episodes' | 'operations'>): string {
  return [episodes > 0 ? count(episodes, 'episode') : [], count(operations, 'operation')].flat().join(', ');
}

/** Whether the night had less than a third of the operations or episodes of the median night. */
export function testedLittle(night: NightlyResult, nights: readonly NightlyResult[]): boolean {
  return (['operations', 'episodes'] as const).some((figure) => {
    const sorted = nights.map((each) => each[figure]).sort((left, right) => left - right);
    return 3 * night[figure] < (sorted[sorted.length >> 1] ?? 0);
  });
}
