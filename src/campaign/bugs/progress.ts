import type { NightProgress } from '../../results/store/bugs.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { HuntMemory, Seen } from '../../results/store/hunt-memory.js';
import type { NightLog } from '../../results/store/night-log.js';
import { scenarioOutcomesOf } from '../../results/verdict/scenario-outcomes.js';
import { countRuns } from '../../results/verdict/tally.js';
import { pointOfFunction } from '../unusual/points.js';

/** Something counts as lost if so many `nights` have reached it, and the latest `missed` ones have not. */
const LOST = { nights: 3, missed: 3, mostNamed: 20 } as const;

/** Runs differ so much in their options that the mean recovery of fewer says nothing. */
const LEAST_RECOVERIES = 20;

/** How far all nights have come. @param memory with this night */
export function progressOf(memory: HuntMemory, record: CampaignRecord, log: NightLog): NightProgress {
  const { played, build, points, situations, cpuMs, sinceNewMs } = memory;
  const standard = scenarioOutcomesOf(record).flatMap(({ name, outcome }) => (outcome === 'impossible' ? [] : name));
  const scenarios = [...new Set([...standard, ...log.scenarios.flatMap(({ names }) => names)])];
  // Only tonight's program has names for the hashes. So a function that was renamed or removed does not count as lost.
  const functions = (record.functions?.functions ?? []).map(({ name }) => ({
    name,
    seen: points[pointOfFunction(name)],
  }));
  const isLost = ([nights, last = memory.nights]: Seen) => nights >= LOST.nights && memory.nights - last >= LOST.missed;
  const lost = [...Object.entries(situations).map(([name, seen]) => ({ name, seen })), ...functions]
    .flatMap(({ name, seen }) => (seen && isLost(seen) ? { name, nights: seen[0] } : []))
    .sort((left, right) => right.nights - left.nights);
  const { runs, sumOfLogs } = log.recoveries;
  return {
    nights: memory.nights,
    ...(log.scenarios.length > 0 && {
      scenarios: {
        tried: scenarios.filter((name) => played[name] !== undefined).length,
        onThisBuild: scenarios.filter((name) => played[name] === build).length,
        of: scenarios.length,
      },
      restMs: timeForRest(memory, record, log, standard),
    }),
    functions: functions.filter(({ seen }) => seen).length,
    situations: Object.keys(situations).length,
    cpuMs,
    sinceNewMs,
    electionMs: record.hunt?.timing?.electionMs,
    recoveryMs: runs >= LEAST_RECOVERIES ? Math.round(Math.expm1(sumOfLogs / runs)) : undefined,
    ...(lost.length > 0 && {
      lost: { count: lost.length, names: lost.slice(0, LOST.mostNamed).map(({ name }) => name) },
    }),
  };
}

/** Each group of scenarios gets only its share of the time, so the slowest group decides. Undefined without runs. */
function timeForRest(
  { played }: HuntMemory,
  { search, tally }: CampaignRecord,
  { scenarios, cpuMs }: NightLog,
  standard: readonly string[],
): number | undefined {
  const turns = search?.episodes || countRuns(tally);
  if (turns === 0) return undefined;
  const needed = [{ names: standard, share: 1 }, ...scenarios].map(
    ({ names, share }) => names.filter((name) => played[name] === undefined).length / share,
  );
  return Math.round((Math.max(...needed) * cpuMs) / turns);
}
