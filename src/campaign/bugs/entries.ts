// Decides to which entry a failure belongs. README.md has the rules, and the reasons for them.

import { isOfUnknownCause } from '../../checkers/nodes/crashes/crash-signature.js';
import {
  acceptanceReasonOf,
  type Bug,
  type BugReplay,
  type BugSchedule,
  type Occurrence,
  type Symptom,
  symptomsOf,
  type TimeAndCommit,
} from '../../results/store/bugs.js';
import { sameFailure } from '../../results/verdict/failure.js';
import { matches } from '../../results/verdict/matching.js';
import { coversSymptom, hasSameCheck, isSimilar, mayCause, needsMetBy, needsSameFaults } from '../changed/symptoms.js';
import { mayMatchSymptom } from '../runs/occurrences.js';
import { failureRateOf, isWeakSchedule } from './rates.js';

const MOST_SCHEDULES = 4;

/** A bug, and what one night has shown of it. */
export interface BugOfNight {
  readonly bug: Bug;
  readonly isNew?: boolean;
  readonly replays: readonly BugReplay[];
  /** Occurrences whose runs were shrunk, and those that only look like the bug. */
  readonly found: Occurrence[];
  readonly assumed: Occurrence[];
}

/** Gives each occurrence to an entry, or makes a new one for it. The given bugs stay as they are. */
export function groupByBug(
  bugs: readonly Bug[],
  { replays, occurrences }: { readonly replays: readonly BugReplay[]; readonly occurrences: readonly Occurrence[] },
  now: TimeAndCommit,
): { readonly entries: BugOfNight[]; readonly unexplained: Occurrence[] } {
  const entries = structuredClone(bugs).map((bug): BugOfNight => {
    // An earlier merge of this night may have lacked the shard that found it.
    if (bug.fixed?.at === now.at) bug.fixed = undefined;
    const own = bug.schedules.flatMap((schedule) => {
      const replay = replays.find(({ file }) => file === schedule.file);
      if (!replay) return [];
      const { rate, clean, failedOn, hiddenBy, resumed } = replay;
      Object.assign(schedule, { rate, clean, failedOn, hiddenBy }, resumed && { resumed });
      if (replay.migration) schedule.migrated = replay.migration.file;
      // The runs of a campaign know an accepted bug by its stored name.
      if (replay.renamed && !acceptanceReasonOf(bug))
        schedule.shows = { ...schedule.shows, place: undefined, ...replay.renamed };
      return replay;
    });
    return { bug, replays: own, found: [], assumed: [] };
  });
  const accepted = entries.flatMap(({ bug }) => (acceptanceReasonOf(bug) ? symptomsOf(bug) : []));
  for (const occurrence of occurrences) {
    if (!occurrence.examined) continue;
    const schedule = structuredClone(occurrence.examined.schedule);
    // Its run may have had an accepted bug too. A replay must not take that for this one.
    schedule.alsoShows = schedule.alsoShows.filter(
      (own) => !accepted.some((each) => sameFailure(each, own) && mayCause(each, own)),
    );
    const owner = ownerOf(occurrence, schedule, entries, accepted);
    if (owner) {
      if (!replaceLonger(schedule, occurrence, owner)) add(schedule, owner);
      owner.found.push(occurrence);
    } else {
      const bug = { name: newBugName(schedule, entries), firstSeen: now, lastSeen: now, schedules: [schedule] };
      entries.push({ bug: { ...bug, state: 'new' }, isNew: true, replays: [], found: [occurrence], assumed: [] });
    }
  }
  const unexplained: Occurrence[] = [];
  for (const occurrence of occurrences.filter(({ examined }) => !examined)) {
    const alike = entries.filter((entry) => explains(entry, occurrence));
    ((alike.find(({ bug }) => !acceptanceReasonOf(bug)) ?? alike[0])?.assumed ?? unexplained).push(occurrence);
  }
  return { entries, unexplained };
}

export function occurredTonight({ replays, found }: BugOfNight): boolean {
  return found.length > 0 || replays.some(({ conclusion }) => conclusion === 'occurs');
}

/** Whether each of its schedules has had all the clean tries that a fix needs. */
export function hasEnoughCleanTries({ replays }: BugOfNight): boolean {
  return replays.length > 0 && replays.every(({ conclusion }) => conclusion === 'gone');
}

/** What tonight's tries showed of a schedule. One that was found tonight `occurs`. */
export function conclusionOf(
  { file }: BugSchedule,
  { replays, found }: BugOfNight,
): BugReplay['conclusion'] | undefined {
  if (found.some(({ examined }) => examined?.schedule.file === file)) return 'occurs';
  return replays.find((replay) => replay.file === file)?.conclusion;
}

/** "lost-write-3fa2". Two branches of a project hardly give different bugs the same name. */
export function newBugName({ shows, file }: BugSchedule, entries: readonly BugOfNight[]): string {
  const words = shows.rule
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .match(/[a-z\d]+/g) ?? ['bug'];
  const first = `${words.slice(0, 4).join('-').slice(0, 40)}-${file.slice(0, 4)}`;
  let name = first;
  for (let number = 2; entries.some(({ bug }) => bug.name === name); number++) name = `${first}-${number}`;
  return name;
}

/** Whether an occurrence is counted for the entry although its run was not shrunk. */
function explains(entry: BugOfNight, occurrence: Occurrence): boolean {
  const { bug, found, replays } = entry;
  const isAlike = symptomsOf(bug).some((symptom) => mayMatchSymptom(occurrence, symptom));
  if (!acceptanceReasonOf(bug)) return isAlike && occurredTonight(entry);
  if (isOfUnknownCause(occurrence.failure.place) && !occurrence.isKnown) return false;
  const mayOccur = occurredTonight(entry) || replays.some(({ conclusion }) => conclusion !== 'gone');
  // Its run has called it new, so it takes a shrunk one of the same rule and after the same fault to say otherwise.
  const isTwin = ({ failure, near }: Occurrence) =>
    failure.rule === occurrence.failure.rule && needsMetBy(near)[0] === needsMetBy(occurrence.near)[0];
  return isAlike && (occurrence.isKnown ? mayOccur : found.some(isTwin));
}

/** @param accepted the symptoms of the accepted bugs */
function ownerOf(
  { failure, tryOf }: Occurrence,
  { shows, alsoShows, build, isUnshrunk }: BugSchedule,
  entries: readonly BugOfNight[],
  accepted: readonly Symptom[],
): BugOfNight | undefined {
  const has = ({ bug }: BugOfNight, holds: (symptom: Symptom) => boolean) => symptomsOf(bug).some(holds);
  const isSame = (entry: BugOfNight): boolean => {
    const isAccepted = acceptanceReasonOf(entry.bug) !== undefined;
    if (isAccepted && isOfUnknownCause(shows.place) && !entry.bug.schedules.some(({ file }) => file === tryOf))
      return false;
    const admits = (symptom: Symptom) =>
      !isAccepted || [shows, failure].every((seen) => matches(symptom, seen, 'no-worse'));
    // Nobody knew which of its faults such a schedule needs.
    const isShrunkFrom = (each: BugSchedule) =>
      each.isUnshrunk &&
      matches(each.shows, shows, 'alike') &&
      admits(each.shows) &&
      (each.file === tryOf || (!isAccepted && shows.needs.every((need) => each.shows.needs.includes(need))));
    const isCoveredBy = (symptom: Symptom) => coversSymptom(symptom, shows) && admits(symptom);
    return has(entry, isCoveredBy) || entry.bug.schedules.some(isShrunkFrom);
  };
  const isAlike = (entry: BugOfNight) =>
    has(entry, (symptom) => [shows, ...alsoShows].some((own) => isSimilar(symptom, own)));
  const cameWith = (entry: BugOfNight) =>
    (isUnshrunk || entry.bug.fixed !== undefined || entry.bug.schedules.some((each) => each.build === build)) &&
    has(entry, (symptom) => hasSameCheck(symptom, shows) || (!isUnshrunk && needsSameFaults(symptom, shows)));
  // A reason covers only what the user saw when they gave it.
  // And a guess must not put a schedule that may fail because of an accepted bug together with those of another bug.
  const mayBeAccepted = (symptom: Symptom) => accepted.some((each) => mayCause(each, symptom));
  const unaccepted = entries.filter(
    ({ bug }) =>
      !acceptanceReasonOf(bug) && bug.schedules.some((each) => mayBeAccepted(each.shows) === mayBeAccepted(shows)),
  );
  const failing = unaccepted.filter(occurredTonight);
  // If its own schedules have stopped failing, a related rule is more likely another bug.
  const mayBeBack = (entry: BugOfNight) =>
    !(entry.bug.fixed || hasEnoughCleanTries(entry)) || has(entry, ({ rule }) => rule === shows.rule);
  const open = entries.filter((entry) => !entry.bug.fixed && mayBeBack(entry));
  return (
    entries.find(
      (entry) => entry.bug.schedules.some(({ file }) => file === tryOf) && occurredTonight(entry) && isSame(entry),
    ) ??
    open.find((entry) => acceptanceReasonOf(entry.bug) && isSame(entry)) ??
    entries.filter(occurredTonight).find(isSame) ??
    failing.find(isAlike) ??
    open.find(isSame) ??
    open.find((entry) => unaccepted.includes(entry) && isAlike(entry)) ??
    failing.find(cameWith) ??
    entries.filter(mayBeBack).find(isSame)
  );
}

/** Puts a schedule that is smaller, but still not shrunk, in the place of the one that it came from. False for any other. */
function replaceLonger(schedule: BugSchedule, { tryOf }: Occurrence, { bug }: BugOfNight): boolean {
  const longer = bug.schedules.find(({ file }) => file === tryOf);
  if (!schedule.resumed || !longer) return false;
  learn(schedule, longer);
  bug.schedules[bug.schedules.indexOf(longer)] = schedule;
  return true;
}

/** Keeps the schedule if it is of a new kind, or if those of its kind are weak. Otherwise the entry only learns its symptoms. */
function add(schedule: BugSchedule, entry: BugOfNight): void {
  const { schedules } = entry.bug;
  if (schedules.some(({ file }) => file === schedule.file)) return;
  const isAccepted = acceptanceReasonOf(entry.bug) !== undefined;
  if (isAccepted) schedule.alsoShows = [];
  const fails = (each: BugSchedule) => conclusionOf(each, entry) === 'occurs';
  const worth = (each: BugSchedule) => (each.isUnshrunk ? -1 : failureRateOf(each)) + Number(fails(each));
  const similar = schedules
    .filter(
      (each) =>
        isSimilar(each.shows, schedule.shows) || (each.isUnshrunk && matches(each.shows, schedule.shows, 'alike')),
    )
    .sort((left, right) => worth(left) - worth(right));
  const [worst] = similar;
  const isFull = schedules.length >= MOST_SCHEDULES;
  const isNeedless =
    similar.some((each) => fails(each) && !isWeakSchedule(each)) ||
    (schedule.isUnshrunk && worst) ||
    (isFull && !worst);
  if (isNeedless && occurredTonight(entry)) {
    const closest = similar.at(-1) ?? schedules.find(({ shows }) => needsSameFaults(shows, schedule.shows));
    if (!isAccepted) learn(closest ?? (schedules[0] as BugSchedule), schedule);
    return;
  }
  schedules.push(schedule);
  if (!worst || !(isFull || similar.length > 1 || worst.isUnshrunk)) return;
  schedules.splice(schedules.indexOf(worst), 1);
  learn(schedule, worst);
}

function learn(kept: BugSchedule, dropped: BugSchedule): void {
  for (const symptom of dropped.isUnshrunk ? dropped.alsoShows : [dropped.shows, ...dropped.alsoShows])
    if (![kept.shows, ...kept.alsoShows].some((each) => coversSymptom(each, symptom) && each.rule === symptom.rule))
      kept.alsoShows.push(symptom);
}
