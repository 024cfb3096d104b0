import { sumOfCommands } from '../../../checkers/test-commands/command-counts.js';
import { runsAfterFaults } from '../../../core/contracts/test-commands.js';
import { count } from '../../../core/kernel/count.js';
import { isHashOfGuests } from '../../../core/kernel/program-hash.js';
import { sumByName } from '../../../core/kernel/sum-by-name.js';
import { formatDuration, usFromMs } from '../../../core/kernel/units.js';
import type { Calibration } from '../../../results/store/calibration.js';
import type { CampaignEvidence, CampaignRecord } from '../../../results/store/campaign-record.js';
import { sumOfChangeReach } from '../../../results/store/change.js';
import { joinNightLogs } from '../../../results/store/night-log.js';
import { countRuns } from '../../../results/verdict/tally.js';
import { hasUnacceptedBug } from '../../../results/verdict/with-bugs.js';
import { budgetFlagFor } from '../../../results/words/describe-budget.js';
import { confirmedFaultsOf } from '../../../results/words/describe-faults-tested.js';
import { describeChangedProgram } from '../../../results/words/describe-result.js';
import { allowsAnyOptions } from '../../drawing/chosen-nemeses.js';
import type { CampaignRules } from '../../loop/strategy.js';
import { mergeUnplayedScenarios } from '../../planner/memory/played-scenarios.js';
import { mergeCoverage } from '../../runs/campaign-coverage.js';

/** A hunt must finish this many runs, unless `--runs` asks for fewer. Each further scripted scenario or episode of a run counts as one. */
const LEAST_RUNS = 10;

/** The budget to advise if that of a hunt has ended before its pace was known: so many `times` as much, and at least `ms`. */
const WITHOUT_PACE = { times: 4, ms: 20_000 } as const;

/** How a hunt concludes, and how its shards are merged. */
export const HUNT_RULES: CampaignRules = {
  conclude(record) {
    const { finished, search, tally, hunt: state } = record;
    const played = search?.laterSchedules
      ? `executed ${count(countRuns(tally) + search.laterSchedules, 'schedule')}, `
      : '';
    const faults = confirmedFaultsOf(record).reduce((sum, { confirmed }) => sum + confirmed, 0);
    const load = `${count(search?.operations ?? 0, 'operation')} and ${count(faults, 'confirmed fault')}`;
    const summary = `The runs ${played}had ${load}, and reached ${count(state?.reached.length ?? 0, 'coverage point')}.${describeTiming(state?.timing)}${describeGuests(search?.twice, state?.changedAfter)}`;
    // Require fewer valid runs of measured real-time nodes. Many of their runs have elections throughout, so few
    // operations succeed, by design.
    const leastValid = state?.timing && !isHashOfGuests(state.programHash) ? 0.3 : 0.5;
    const hasFailed = record.bugs ? hasUnacceptedBug(record.bugs) : record.failures?.length;
    const lack =
      finished && !hasFailed ? (tooFewRuns(record) ?? neverClosed(record) ?? neverInjected(record)) : undefined;
    const evidence = lack && { ...lack, summary: `${lack.summary} ${summary}` };
    // Runs that were cut off need more time, not a replay.
    const lacksOnlyTime =
      lackingForVerdict(record).schedules > 0 &&
      tally.every(({ verdict, reason }) => verdict === 'valid' || reason === 'cut-off');
    return {
      finished,
      leastValid: lack && lacksOnlyTime ? 0 : leastValid,
      wayToMoreValid: adviceOnNemeses(record),
      evidence: evidence ?? { verdict: 'valid', summary },
    };
  },
  merge(shards) {
    const states = shards.flatMap(({ hunt: state }) => state ?? []);
    const ends = Array<number>(shards[0]?.shard?.of ?? 1).fill(0);
    for (const { shard, hunt: state } of shards) if (shard && state) ends[shard.index - 1] = state.lastRun;
    const lastRun = Math.min(...ends);
    const reached = [...new Set(states.flatMap((state) => state.reached))];
    const leads = states.flatMap((state) => state.leads).sort((left, right) => left.run - right.run);
    const culprits = states.flatMap((state) => state.culprits ?? []).sort((left, right) => left.run - right.run);
    const avoided = sumByName(states.map((state) => state.avoided));
    const scenarios = mergeUnplayedScenarios(states);
    const commands = states.flatMap((state) => state.commands ?? []);
    const closed = commands.reduce((sum, each) => sum + each.closed, 0);
    const timing = states.find((state) => state.timing)?.timing;
    const { programHash, harnessHash, changedAfter } =
      states.find((state) => state.changedAfter !== undefined) ?? states[0] ?? {};
    const night = joinNightLogs(states.flatMap((state) => state.night ?? []));
    const reach = mergeCoverage(shards.map((shard) => shard.reach));
    const changed = sumOfChangeReach(states.map((state) => state.changed));
    return {
      ...(reach && { reach }),
      hunt: {
        traces: states[0]?.traces,
        ...(timing && { timing }),
        ...(programHash && { programHash }),
        ...(harnessHash && { harnessHash }),
        ...(changedAfter !== undefined && { changedAfter }),
        ...(scenarios && { classics: scenarios }),
        ...(commands.length > 0 && {
          commands: { counts: sumOfCommands(commands.map(({ counts }) => counts)), closed },
        }),
        ...(changed && { changed }),
        lastRun,
        ...(new Set(ends).size > 1 && { ends }),
        reached,
        leads,
        ...(culprits.length > 0 && { culprits }),
        ...(Object.keys(avoided).length > 0 && { avoided }),
        ...(night && { night }),
      },
    };
  },
};

/** The finished runs, and the schedules of faults that they played. */
export function playedIn({ search, tally }: CampaignRecord): Record<'finished' | 'played', number> {
  const finished = countRuns(tally, ({ reason }) => reason !== 'cut-off');
  return { finished, played: finished + (search?.laterSchedules ?? 0) };
}

/** What a verdict still needs: this many more runs or episodes (`schedules`), or else the `runs` that `--runs` asks for. */
export function lackingForVerdict(record: CampaignRecord): Record<'schedules' | 'runs', number> {
  const { finished, played } = playedIn(record);
  const runs = Math.max(0, askedRunsOf(record) - finished);
  return { schedules: runs === 0 ? 0 : Math.max(0, LEAST_RUNS - played), runs };
}

function askedRunsOf({ search, shard }: CampaignRecord): number {
  return Math.floor((search?.runLimit ?? Number.POSITIVE_INFINITY) / (shard?.of ?? 1));
}

/** The evidence of a hunt that has finished too few runs to be valid. Undefined if it has finished enough. */
function tooFewRuns(record: CampaignRecord): CampaignEvidence | undefined {
  if (lackingForVerdict(record).schedules === 0) return undefined;
  const { finished, played } = playedIn(record);
  const least = Math.min(askedRunsOf(record), LEAST_RUNS);
  return {
    verdict: 'unknown',
    summary: `Inconclusive: too few runs. The hunt finished ${count(finished, 'run')}${played > finished ? ` with ${played} fault schedules` : ''}, and needs ${least}.`,
    wayOut: adviceOnBudget(record),
  };
}

function adviceOnBudget({ search, wallMs, limits }: CampaignRecord): string {
  if (search?.estimate) return `At the pace so far, a verdict needs about ${budgetFlagFor(search.estimate.verdictMs)}.`;
  // A build may have outlasted the budget.
  const hadMs = Math.min(wallMs, limits?.budgetMs ?? wallMs);
  const flag = budgetFlagFor(Math.max(WITHOUT_PACE.ms, WITHOUT_PACE.times * hadMs));
  return `The hunt ended before its speed was known. Try ${flag}.`;
}

/** A template may leave all its judging to its last command. */
function neverClosed({ hunt }: CampaignRecord): CampaignEvidence | undefined {
  const closing = Object.keys(hunt?.commands?.counts ?? {}).filter(runsAfterFaults);
  if (closing.length === 0 || hunt?.commands?.closed) return undefined;
  return {
    verdict: 'unknown',
    summary: `Inconclusive: no run reached ${closing.join(' or ')}.`,
    wayOut:
      'A finally_ command runs only if all other commands exit by themselves. If faults kill those commands with their nodes, pass --without kill,power.',
  };
}

/** With `--nemesis`, the run that measures the cluster may have no fault. That run must not make the hunt valid. */
function neverInjected({ search }: CampaignRecord): CampaignEvidence | undefined {
  if (!search?.nemeses?.length || Object.values(search.faultKinds ?? {}).some((faults) => faults > 0)) return undefined;
  return {
    verdict: 'unknown',
    summary: 'Inconclusive: no fault of the listed nemeses took effect.',
    wayOut: 'Hunt with more runs, or check the nemeses with `assay run`.',
  };
}

/** With `--nemesis`, a run may lack the last resort that would complete its evidence. */
function adviceOnNemeses({ search, tally }: CampaignRecord): string | undefined {
  const chosen = search?.nemeses;
  if (!chosen?.length || ['partition', 'pause'].some((name) => allowsAnyOptions(name, chosen))) return undefined;
  const thin = countRuns(tally, ({ reason }) => reason === 'thin-evidence');
  if (2 * thin <= countRuns(tally, ({ verdict }) => verdict === 'unknown')) return undefined;
  return 'Add `pause` or `partition`, without options, to the list of nemeses. Runs can then force a leader change while a majority keeps serving.';
}

function describeTiming(timing: Calibration | undefined): string {
  if (timing?.electionMs === undefined || timing.leaderless) return '';
  return ` Fault durations were scaled to an election time of ${formatDuration(usFromMs(timing.electionMs))}.`;
}

function describeGuests(twice = 0, changedAfter: number | undefined): string {
  const same =
    twice > 0 ? ` ${count(twice, 'run')} began with the same events when repeated to check determinism.` : '';
  return changedAfter === undefined ? same : `${same} ${describeChangedProgram(changedAfter)}`;
}
