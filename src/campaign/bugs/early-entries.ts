// A bug enters the folder when it is found, so that neither a kill nor a full results disk loses it. The end of the night
// replaces these early entries with the final ones.
import { type BugFolder, removeBug, writeBugFolder } from '../../results/store/bug-folder.js';
import { acceptanceReasonOf, type Bug, type BugsState, type Occurrence } from '../../results/store/bugs.js';
import { bugsAfterNight } from './after-night.js';
import { groupByBug, newBugName } from './entries.js';
import { schedulesAfter } from './record-schedules.js';

/** The night's occurrences. Each that no entry would explain has the schedule of its whole run, if one was kept. */
export function withUnshrunk(bugs: readonly Bug[], state: BugsState): Occurrence[] {
  let { occurrences } = state;
  for (const { examined, ...kept } of state.unshrunk ?? []) {
    const own = occurrences.find(({ key }) => key === kept.key) ?? kept;
    const others = occurrences.filter((each) => each !== own);
    const { unexplained } = groupByBug(bugs, { ...state, occurrences: [...others, own] }, state);
    if (unexplained.includes(own)) occurrences = [...others, { ...own, examined }];
  }
  return occurrences;
}

/**
 * Gives entries to the night's violations that the next night would not find by replaying the folder. It changes no other
 * entry, because only a whole night can tell their states.
 *
 * @param unshrunk all that wait to be shrunk, also those for which the record has no room
 * @throws AssayError if the folder cannot be written
 */
export function writeEarlyEntries(folder: BugFolder, state: BugsState, unshrunk: Occurrence[]): void {
  const all = withUnshrunk(folder.bugs, { ...state, unshrunk });
  const { entries } = groupByBug(folder.bugs, { ...state, occurrences: all }, state);
  const occurrences = entries
    .filter(
      ({ bug, replays }) => !acceptanceReasonOf(bug) && replays.every(({ conclusion }) => conclusion !== 'occurs'),
    )
    .flatMap(({ found }) => found);
  const tonight = { ...state, replays: [], occurrences };
  const stored = entries.filter(({ isNew }) => !isNew);
  const bugs = bugsAfterNight({ ...folder, bugs: [] }, tonight).bugs.map((bug) =>
    bug.schedules[0] && stored.some((each) => each.bug.name === bug.name)
      ? { ...bug, name: newBugName(bug.schedules[0], entries) }
      : bug,
  );
  if (bugs.length + (state.entered?.length ?? 0) === 0) return;
  state.entered = [...new Set([...(state.entered ?? []), ...bugs.map(({ name }) => name)])];
  writeBugFolder({ path: folder.path, bugs, schedules: schedulesAfter(folder, tonight), history: undefined });
  removeEarlyEntries(state, bugs);
}

/** The folder without this night's early entries. One that the user has accepted, or another night has listed, counts as stored. */
export function withoutEarlyEntries<Folder extends BugFolder>(
  folder: Folder,
  state: Pick<BugsState, 'entered'>,
): Folder {
  const isListed = (name: string) => folder.history?.nights.some(({ states }) => name in states);
  const isEarly = ({ name, group, reason }: Bug) =>
    state.entered?.includes(name) && !group && !reason && !isListed(name);
  return { ...folder, bugs: folder.bugs.filter((bug) => !isEarly(bug)) };
}

/** The early entries that a resumed night may replace: those that do not count as stored, and that its record can make again. */
export function replaceableEntries(folder: BugFolder, earlier: BugsState): string[] {
  const stored = withoutEarlyEntries(folder, earlier).bugs;
  const files = [...earlier.occurrences, ...(earlier.unshrunk ?? [])].map(({ examined }) => examined?.schedule.file);
  return folder.bugs
    .filter((bug) => !stored.includes(bug) && bug.schedules.every(({ file }) => files.includes(file)))
    .map(({ name }) => name);
}

/** Removes the night's early entries, except for these bugs. */
export function removeEarlyEntries(state: BugsState, kept: readonly Bug[]): void {
  const isKept = (name: string): boolean => kept.some((bug) => bug.name === name);
  for (const name of state.entered ?? []) if (!isKept(name)) removeBug(state.folder, name);
  state.entered = state.entered?.filter(isKept);
}
