import { z } from 'zod';
import { FAILURE_TRIGGERS } from '../../core/contracts/triggers.js';
import { anyFormatSchema } from './formats.js';
import { runOptionsSchema } from './run-record.js';
import { failureSchema, scheduleSchema } from './schedule.js';
import { setupSchema } from './setup.js';

const natural = z.number().int().nonnegative();
const verdictSchema = z.enum(['valid', 'invalid', 'unknown']);
const fileName = z.string().regex(/^\w[\w.-]*$/, 'must be a file name without a folder');

/** In the order in which they are told. */
export const BUG_STATES = ['new', 'returned', 'open', 'undecided', 'fixed'] as const;

/** An ISO time, and the commit that was checked out. */
const momentSchema = z.object({
  at: z.string(),
  commit: z
    .string()
    .regex(/^[\da-f]{7,64}$/, 'must be a commit hash')
    .optional(),
});

/** One way in which a bug shows: a violation, and the faults that it needs, the most telling first. */
const symptomSchema = failureSchema.extend({
  needs: z.array(z.string()),
  /** The first of those, as `with` of a known failure names it. */
  trigger: z.enum(FAILURE_TRIGGERS).optional(),
});

const countsSchema = z.object({
  /** The tries with timings of their own on builds that had the bug. Absent if there was no time for any. */
  rate: z.object({ failed: natural, reached: natural, diverted: natural }).optional(),
  /** The tries without the failure since it last occurred. They add up from night to night. */
  clean: z.object({ reached: natural, diverted: natural, wide: natural }).optional(),
  /** The setup with which it last failed in a replay. */
  failedOn: setupSchema.optional(),
  /** Present if it has stopped failing while the program was still the same. */
  hiddenBy: z.enum(['configuration', 'assay', 'unseen']).optional(),
  /** For one that is not shrunk: how often later nights have tried to finish that, and the number of the last such night. */
  resumed: z.object({ times: natural, night: natural }).optional(),
});

const toldSchema = z.object({ headline: z.string(), story: z.array(z.string()) });

const bugScheduleSchema = z.object({
  file: fileName,
  /** The file that is played in its place, because it has shown the failure on a later simulator. */
  migrated: fileName.optional(),
  ...toldSchema.shape,
  shows: symptomSchema,
  /** The other violations of its run, and those of similar runs that were not kept. */
  alsoShows: z.array(symptomSchema),
  /** The names of the system's options that the command line gave. Those of a later campaign replace them. */
  given: z.array(z.string()),
  /** A hash of the commit, the program and those options. */
  build: z.string(),
  /** Present if it was not shrunk, so that its needs are only the faults near the violation. */
  isUnshrunk: z.boolean().optional(),
  ...countsSchema.shape,
});

/** `NAME/bug.json` */
export const bugFileSchema = z.strictObject({
  format: anyFormatSchema('bugs'),
  state: z.enum(BUG_STATES),
  firstSeen: momentSchema,
  lastSeen: momentSchema,
  /** The last night without it, before it came or returned. */
  lastWithout: momentSchema.optional(),
  /** Present from its fix until it returns. */
  fixed: momentSchema.optional(),
  /** The reason that it had when it was fixed. That one accepts it no more. */
  lapsedReason: z.string().optional(),
  /** The confirmation of a fix that it had when it last occurred. That one confirms nothing. */
  lapsedConfirmation: z.string().optional(),
  splitFrom: z.string().optional(),
  schedules: z.array(bugScheduleSchema).min(1),
});

/** How far the hunts of all nights in the memory have come. */
const progressSchema = z.object({
  nights: natural,
  /** Absent if the night ended before it knew which scenarios its cluster can have, or its runs have none. */
  scenarios: z.object({ tried: natural, onThisBuild: natural, of: natural }).optional(),
  functions: natural,
  situations: natural,
  /** The time of all runs, of those since a function or a situation was last new, and of the untried scenarios. */
  cpuMs: natural,
  sinceNewMs: natural,
  restMs: natural.optional(),
  /** What this night measured. */
  electionMs: natural.optional(),
  recoveryMs: natural.optional(),
  /** The functions and situations that earlier nights reached, and recent ones have not. Only in the last night. */
  lost: z.object({ count: natural, names: z.array(z.string()) }).optional(),
});

const nightSchema = momentSchema.extend({
  number: natural,
  campaign: z.string(),
  verdict: verdictSchema,
  runs: natural,
  operations: natural,
  episodes: natural,
  states: z.record(z.string(), z.enum(BUG_STATES)),
  /** Only for a hunt that has added to the memory. */
  progress: progressSchema.optional(),
});

/** `nights.json`. The options are those that the last campaign was given. */
export const nightsFileSchema = z.strictObject({
  format: bugFileSchema.shape.format,
  system: z.string(),
  systemOptions: z.record(z.string(), z.unknown()),
  /** False after `--without-traces`. */
  traces: z.boolean().optional(),
  nights: z.array(nightSchema),
});

/** What the tries of one schedule showed. `passed`: a fixed bug's few tries were clean. `gone` takes more. */
const replaySchema = countsSchema.extend({
  file: fileName,
  conclusion: z.enum(['occurs', 'gone', 'passed', 'undecided']),
  tries: natural,
  /** Why it is undecided. A clause without a full stop. */
  why: z.string().optional(),
  runId: z.string().optional(),
  /** How that run has shown the failure. */
  told: toldSchema.optional(),
  /** The failure's present name, if it has matched by a name that an older version gave it. */
  renamed: failureSchema.optional(),
  /** Sentences about what its passes show, and what has changed since it failed. */
  notes: z.array(z.string()).optional(),
  /** Present if the schedule was of another simulator, and has failed on this one: its new file, and what differs there. */
  migration: z.object({ file: fileName, timeLimitMs: z.number().positive(), schedule: scheduleSchema }).optional(),
  /** Present if it was of another simulator, and has not failed on this one. */
  isUnmigrated: z.boolean().optional(),
  /** Present if it is undecided until the user confirms the fix. */
  needsConfirmation: z.boolean().optional(),
  /** The reason that `--known` gives for its failure. */
  knownAs: z.string().optional(),
});

/** The runs in which one violation came with the same faults. The first is stored. */
const occurrenceSchema = z.object({
  key: z.string(),
  failure: failureSchema,
  headline: z.string(),
  /** The triggers near it, the closest first. */
  near: z.array(z.string()),
  fromUs: z.number().optional(),
  /** Present if it looks like an accepted bug. */
  isKnown: z.boolean().optional(),
  /** Present if another new violation came before it in its run. */
  isLater: z.boolean().optional(),
  /** The file of the schedule in whose try it came. Absent for the campaign's own runs. */
  tryOf: z.string().optional(),
  runs: natural,
  runId: z.string().optional(),
  /** What shrinking that run gave. */
  examined: z.object({ schedule: bugScheduleSchema, options: runOptionsSchema }).optional(),
});

/** What a campaign tells of a bug. */
const newsSchema = bugFileSchema.omit({ format: true, lapsedReason: true, lapsedConfirmation: true }).extend({
  name: z.string(),
  /** The folder into which the user has moved it, within the folder of bugs. */
  group: z.string().optional(),
  /** Present if it is accepted. */
  reason: z.string().optional(),
  /** What it makes of the campaign. */
  verdict: verdictSchema,
  /** Sentences about the evidence for its state. */
  notes: z.array(z.string()),
  /** The entry with which it is shown as one. */
  partOf: z.string().optional(),
  runId: z.string().optional(),
  replay: z.string().optional(),
  bisect: z.string().optional(),
});

/** The part of a campaign's record for `--bugs`. */
export const bugsStateSchema = momentSchema.extend({
  /** The path as the user gave it. */
  folder: z.string(),
  replays: z.array(replaySchema),
  occurrences: z.array(occurrenceSchema),
  /** The occurrences that no entry explained when they were found, each with its whole run as a schedule. Until they are shrunk. */
  unshrunk: z.array(occurrenceSchema).optional(),
  /** The names of the entries that the campaign has written before its end. Until that replaces them. */
  entered: z.array(fileName).optional(),
  news: z.array(newsSchema),
  /** The violations that no entry explains, and that there was no time to examine. */
  unexplained: z.array(z.string()),
  /** The bugs of the last night that the folder no longer has. */
  missing: z.array(z.string()).optional(),
  /** The adapter's `formerNames`, for a merge, which loads no adapter. */
  formerNames: z.array(z.string()).readonly().optional(),
  /** The failures that `--known` has matched. They make no entry. */
  listed: z.array(failureSchema).optional(),
  /** The folder's nights, with this one once it is entered. */
  nights: z.array(nightSchema),
  /** Present if the campaign had failed before it was resumed. */
  wasInvalid: z.boolean().optional(),
  /** The verdict of the campaign without its accepted bugs. It decides the exit code. */
  verdict: verdictSchema,
});

export type BugState = (typeof BUG_STATES)[number];
export type TimeAndCommit = z.infer<typeof momentSchema>;
export type Symptom = z.infer<typeof symptomSchema>;
export type HeadlineAndStory = z.infer<typeof toldSchema>;
export type BugSchedule = z.infer<typeof bugScheduleSchema>;
export type NightProgress = z.infer<typeof progressSchema>;
export type NightlyResult = z.infer<typeof nightSchema>;
export type NightlyHistory = Omit<z.infer<typeof nightsFileSchema>, 'format'>;
export type BugReplay = z.infer<typeof replaySchema>;
export type Occurrence = z.infer<typeof occurrenceSchema>;
export type BugUpdate = z.infer<typeof newsSchema>;
export type BugsState = z.infer<typeof bugsStateSchema>;

export interface Bug extends Omit<z.infer<typeof bugFileSchema>, 'format'> {
  readonly name: string;
  /** The text of its `reason.txt`. */
  readonly reason?: string | undefined;
  /** The text of its `fix.txt`. */
  readonly confirmation?: string | undefined;
  readonly group?: string | undefined;
}

/** The `profile` of the campaign that `assay replay DIR` makes. */
export const BUG_REPLAY_PROFILE = 'replay';

/** The reason for which the bug is accepted. Undefined if it is not. */
export function acceptanceReasonOf({ reason, lapsedReason, fixed }: Bug): string | undefined {
  return fixed || reason === lapsedReason ? undefined : reason;
}

/** The reason for which the hunt of a change accepts the bugs that are open in its folder. It is never stored there. */
export const ON_MAIN_BRANCH = 'The main branch has this bug too, so it does not fail the change.';

/** Whether the user has said that a change of the configuration is the fix. */
export function isFixConfirmed({ confirmation, lapsedConfirmation }: Bug): boolean {
  return confirmation !== undefined && confirmation !== lapsedConfirmation;
}

export function symptomsOf({ schedules }: Pick<Bug, 'schedules'>): Symptom[] {
  return schedules.flatMap(({ shows, alsoShows }) => [shows, ...alsoShows]);
}
