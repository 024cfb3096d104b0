// Shrinks a failure of steps in Raft's words. The result keeps steps, which wait for their goals in every timing.

import { BY_LOT, linesOfWays, parseScripts } from '../../core/contracts/raft-steps.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import type { StoredScript } from '../../results/store/scripts.js';
import { withDefaultsOf } from '../../run/record/relocated.js';
import { ALL_CASES, variedName } from '../../scenarios/conformance/index.js';
import type { FailingRun } from './attempt.js';
import { fewerWorkloads } from './fewer-workloads.js';
import {
  firstThatReproduces,
  type ShrinkEnvironment,
  type Simplification,
  type SimplificationPlan,
  smallestFailingRun,
} from './shrinker.js';
import { shorterLists } from './simpler-schedules.js';
import {
  countSteps,
  essentialSteps,
  type FailedScript,
  failedScriptOf,
  notesOf,
  playedWays,
  withScripts,
} from './stored-scripts.js';
import { CandidateRunner } from './tries.js';

type Failing = FailingRun<ScheduledRun>;

/** How many of the last steps by lot are tried, before all of them. */
const ENDS = [8, 16, 32];

/** Leaves the time to store the result. */
const BUDGET = { budgetMs: 20_000, mostRuns: 160 } as const;

/** A smaller script replaces a reliable one only if it fails in so many other timings in a row. */
const CHECKS = { smaller: 3, result: 8 } as const;

/** A script that misses the failure in some timings is stored this many times in a row. */
const REPEATS = 3;

/** The load pauses while a script is played, and lasts at least as long. */
const BRIEF = { rate: 10, timeLimitMs: 1000 } as const;

const MARKERS = /^(try|then)$/i;

/** A schedule with few steps. Undefined if no script has led to the failure, or if the scripts alone do not. */
export async function shrinkSteps(found: FailingRun, environment: ShrinkEnvironment): Promise<Failing | undefined> {
  const { options, record, failure } = found;
  const failed = failedScriptOf(options, record, failure);
  if (!failed) return undefined;
  const runOf = (scripts: readonly StoredScript[]): ScheduledRun =>
    withScripts(withDefaultsOf(options, record.options), scripts, notesOf(record, failure));
  const tries = new CandidateRunner(options.backend, failure, BUDGET, environment);
  const alone = scriptsAlone(failed).map((script) => runOf([script]));
  const whole = found.scheduled.schedule.scripts ? [found.scheduled] : [];
  const start =
    (await bestStart(alone.map(withoutWaits), tries, environment)) ??
    (await bestStart([...alone, ...whole], tries, environment));
  if (!start) return undefined;

  let { isReliable } = start;
  const plan: SimplificationPlan<ScheduledRun> = {
    ways: [fewerWorkloads(), FEWER_SCRIPTS, FEWER_WAYS, FEWER_STEPS],
    tries: { simpler: 1 },
    idlePasses: 2,
    async accepts(smaller) {
      if (!isOfSteps(smaller)) return false;
      if (!(await tries.alwaysFails(smaller.scheduled, CHECKS.smaller))) return !isReliable;
      isReliable = true;
      return true;
    },
  };
  const smallest = await smallestFailingRun(start.run, plan, tries, environment);
  return await reliableForm(smallest, new CandidateRunner(options.backend, failure, BUDGET, environment));
}

/** The first of these runs that fails reliably, or else the first that fails at all. */
async function bestStart(
  given: readonly ScheduledRun[],
  tries: CandidateRunner,
  environment: ShrinkEnvironment,
): Promise<{ readonly run: Failing; readonly isReliable: boolean } | undefined> {
  let unreliable: Failing | undefined;
  for (const options of given) {
    const run = await firstThatReproduces([options], 2, tries, environment);
    if (!run || !isOfSteps(run)) continue;
    if (await tries.alwaysFails(run.scheduled, CHECKS.smaller)) return { run, isReliable: true };
    unreliable ??= run;
  }
  return unreliable && { run: unreliable, isReliable: false };
}

/** The same violation may also come by chance, before any step. */
function isOfSteps({ options, record, failure }: Failing): boolean {
  return failedScriptOf(options, record, failure) !== undefined;
}

/** The run with the script that is stored, which is repeated unless it fails in each of several timings. */
async function reliableForm(smallest: Failing, tries: CandidateRunner): Promise<Failing> {
  const { scheduled } = smallest;
  const { scripts = [] } = scheduled.schedule;
  const isRepeated =
    scripts.length === 1 && !(await tries.alwaysFails(scheduled, CHECKS.result)) && tries.mayContinue();
  const stored = isRepeated ? withScripts(scheduled, Array(REPEATS).fill(scripts[0])) : scheduled;
  // Without time for a replay, the run that the schedule was made from stands for it.
  return (await tries.firstFailing([stored], { each: 3 })) ?? { ...smallest, options: scheduled };
}

/**
 * The run without the waits around its script, which cost more than the steps: those of an episode and its data-loss check,
 * a long load, and the wait for a rare update after it.
 */
function withoutWaits({ audits: _, ...run }: ScheduledRun): ScheduledRun {
  const scripts = run.schedule.scripts?.map(({ episode: __, ...own }) => own) ?? [];
  const load = { rate: Math.max(run.rate, BRIEF.rate), timeLimitMs: Math.min(run.timeLimitMs, BRIEF.timeLimitMs) };
  return withScripts({ ...run, ...load }, scripts);
}

/** Forms of the failed script that may fail on a fresh cluster, the simplest first. */
function scriptsAlone(failed: FailedScript): StoredScript[] {
  const { script, played, violating } = failed;
  if (script.script !== BY_LOT) {
    const ways = playedWays(failed).map((lines) => lines.join('; '));
    return [...new Set([ways.join('; or; ') || script.script, script.script])].map((text) => ({
      ...script,
      script: text,
    }));
  }
  const steps = played.slice(0, violating + 1).map(({ text }) => text);
  const ends = [...ENDS.filter((length) => 2 * length <= steps.length), steps.length];
  return ends.map((length) => trying(script, steps.slice(-length)));
}

/** A script that is played once, and skips the steps that no longer fit. */
function trying(script: StoredScript, lines: readonly string[]): StoredScript {
  // With fewer steps, it is no longer that case, and no test of its rules.
  const { name: _, rules: __, ...unnamed } = script;
  return { ...(isCase(script) ? unnamed : script), script: ['try', ...lines].join('; ') };
}

const sizeOf = ({ scheduled }: Failing): number => countSteps(scheduled.schedule);

const FEWER_SCRIPTS: Simplification<ScheduledRun> = {
  name: 'fewer scripts',
  candidates({ options }) {
    const { scripts = [] } = options.schedule;
    const [earlier, last] = [scripts.slice(0, -1), scripts.slice(-1)];
    const lists = earlier.length > 0 ? [[], ...shorterLists(earlier)] : [];
    return lists.map((kept) => withScripts(options, [...kept, ...last]));
  },
  sizeOf,
};

/** A way may need an earlier one that stalls, as to learn the size of a batch. */
const FEWER_WAYS: Simplification<ScheduledRun> = {
  name: 'fewer ways',
  candidates({ options }) {
    const { scripts = [] } = options.schedule;
    const last = scripts.at(-1) as StoredScript;
    return shorterLists(linesOfWays(last.script).map((lines) => lines.join('; ')))
      .reverse()
      .map((kept) => withScripts(options, [...scripts.slice(0, -1), { ...last, script: kept.join('; or; ') }]));
  },
  sizeOf: ({ options }) => options.schedule.scripts?.flatMap(({ script }) => linesOfWays(script)).length ?? 0,
};

const FEWER_STEPS: Simplification<ScheduledRun> = {
  name: 'fewer steps',
  candidates({ options, record, failure }) {
    const failed = record && failure && failedScriptOf(options, record, failure);
    if (!failed || isWrittenForIt(failed)) return [];
    const [way = []] = playedWays(failed);
    const isTrial = /^try$/i.test(way[0] ?? '');
    // The author of a script without "then" expects each step to reach its goal.
    const lines = isTrial ? way.slice(1) : way.some((line) => MARKERS.test(line)) ? way : [...way, 'then'];
    const then = lines.findIndex((line) => MARKERS.test(line));
    const essential = essentialSteps(lines);
    const fixed = [then, ...((essential[0] ?? 0) <= failed.violating ? essential : [])];
    const spare = [...lines.keys()].filter((at) => !fixed.includes(at));
    // A step that stalls takes longest, and is seldom needed.
    const reached = spare.filter((at) => !failed.played[at - Number(then >= 0 && at > then)]?.isStalled);
    const first = [reached, ...(then >= 0 ? [[]] : [])].filter(({ length }) => length < spare.length);
    const lists = [...first, ...shorterLists(spare)];
    return lists
      .map((kept: number[]) => lines.filter((_, at) => fixed.includes(at) || kept.includes(at)))
      .filter(([line]) => line !== undefined && !MARKERS.test(line))
      .map((kept) => withScripts(options, [...failed.earlier, trying(failed.script, kept)]));
  },
  sizeOf,
};

/**
 * A case of the suite has no spare step: one that this build does not need is there for another design, such as a fix's. But
 * that holds only if the failure came in its situation. Otherwise even a fixed server may never reach that.
 */
function isWrittenForIt(failed: FailedScript): boolean {
  const { script, violating } = failed;
  const [way] = playedWays(failed).flatMap((lines) => parseScripts(lines.join('; ')));
  return way !== undefined && isCase(script) && violating >= way.steps.indexOf(way.decisive);
}

function isCase(script: StoredScript): boolean {
  return ALL_CASES.some((each) => [each.name, variedName(each)].includes(String(script.name)));
}
