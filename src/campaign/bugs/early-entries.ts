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
 * @throws AssayError if the folder cannot be written
 */
export function writeEarlyEntries(folder: BugFolder, state: BugsState): void {
  const { entries } = groupByBug(folder.bugs, { ...state, occurrences: withUnshrunk(folder.bugs, state) }, state);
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

/** Removes the night's early entries, except for these bugs. */
export function removeEarlyEntries(state: BugsState, kept: readonly Bug[]): void {
  const isKept = (name: string): boolean => kept.some((bug) => bug.name === name);
  for (const name of state.entered ?? []) if (!isKept(name)) removeBug(state.folder, name);
  state.entered = state.entered?.filter(isKept);
}
