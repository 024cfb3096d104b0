import { evidenceChecker } from '../../checkers/evidence/evidence.js';
import type { LivenessChecks } from '../../checkers/liveness/liveness.js';
import { crashChecker } from '../../checkers/nodes/crashes/crashes.js';
import { CommandCounter } from '../../checkers/test-commands/command-counts.js';
import { companionsOf } from '../../core/contracts/adapter/companions.js';
import type { Checker } from '../../core/contracts/checker.js';
import type { MemberChanges } from '../../core/contracts/member-changes.js';
import { wordsOf } from '../../core/contracts/node-words.js';
import { isolationOf, promiseOf } from '../../core/contracts/system.js';
import { runsTestCommands } from '../../core/contracts/test-commands.js';
import { toleranceOf } from '../../core/contracts/tolerance.js';
import type { WorkloadRun } from '../../core/contracts/workload.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { nodeIdsOfRun } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { isTimed } from '../../results/store/scripts.js';
import { requireCheckers } from '../catalogue/combined/part-checkers.js';
import { makesFaulty } from '../plan/most-faulty.js';
import { hasSteadyClocks, plannedKinds, quorumForFaults, type RunPlan, reportsLeader } from '../plan/plan-run.js';
import { IsolatedChecker } from './isolated-checker.js';
import { createLivenessChecks } from './liveness-of.js';

/**
 * Creates the run's workload and all checkers that judge the run: the workload's own, the system's trace checkers, and
 * those that every run has (crashes, the nodes' status, availability, evidence).
 *
 * @throws AssayError `plugin` if the workload has no checker, or if a plugin throws
 */
export function createWorkloadAndCheckers(
  plan: RunPlan,
  random: Random,
  dropped: () => number = () => 0,
  memberChanges: () => MemberChanges | undefined = () => undefined,
  waitedUs: () => number = () => 0,
  mustStrikeLeader = false,
): {
  workload: WorkloadRun;
  checkers: IsolatedChecker[];
  crashes: Checker;
  liveness: LivenessChecks;
  commands: CommandCounter | undefined;
} {
  const { options, system, systemOptions, workload, leftOut } = plan;
  const hasScripts = plan.nemeses.some(({ nemesis }) => nemesis.raftScript);
  const run = createWorkload(plan, random);
  const ofWorkload = callPlugin(`workload ${workload.name}`, () => requireCheckers(workload.name, run.checkers()));
  const traceCheckers = callPlugin(`system ${system.name}`, () =>
    system.traceCheckers({
      nodes: nodeIdsOfRun(options),
      options: systemOptions,
      inOrder: plan.traits.orderedTraces,
      steadyClocks: hasSteadyClocks(plan),
      virtualTime: plan.traits.virtualTime,
      ...(system.changeMembership && { memberChanges }),
    }),
  );
  const { liveness, checkers: ofNodes } = createLivenessChecks(
    plan,
    plannedKinds(plan).includes('remove-member'),
    memberChanges,
  );
  const commands = runsTestCommands(plan) ? new CommandCounter() : undefined;
  const ofCrashes = crashChecker();
  const checkers = [
    ...ofWorkload,
    ...traceCheckers,
    ofCrashes,
    ...ofNodes,
    evidenceChecker({
      nemeses: dueNemeses(plan).map(({ nemesis, kinds, after, episode }) => ({
        name: nemesis.name,
        kinds,
        isStep: after !== undefined && episode === undefined,
        // A driver may end before each nemesis has had its turn.
        isOptional: episode !== undefined || commands !== undefined,
      })),
      // A schedule that is meant to show a violation may need each of its faults.
      repeatsEpisodes: options.lean === true && isTimed(options) && !options.schedule?.shows,
      hasScripts,
      nodes: options.nodes,
      quorum: quorumForFaults(plan),
      needs: { ...liveness.limits, nodes: nodeIdsOfRun(options), recoversFromPeers: system.recoversFromPeers },
      mayStayDown: system.mayStayDown,
      companions: Object.keys(companionsOf(system, systemOptions)),
      leftOut,
      dropped,
      waitedUs,
      expectLeaderChange: !commands && expectsLeaderChange(plan),
      mustStrikeLeader,
      ...(commands && { load: commands }),
      words: wordsOf(system, systemOptions),
      // Require only one successful operation from a schedule. It may have very few, and its run only has to show
      // whether it leads to a violation.
      // One is also enough for a run with scripts, because each script reports whether it reached its situation.
      ...(options.schedule || hasScripts ? { minOk: 1 } : { ratePerSecond: demandedRate(plan) }),
    }),
  ];
  return {
    workload: run,
    checkers: checkers.map(
      (checker) => new IsolatedChecker(checker, ofWorkload.includes(checker) ? workload.name : undefined),
    ),
    crashes: ofCrashes,
    liveness,
    commands,
  };
}

/**
 * The nemeses that must inject a fault for the run to count. Steps with `until=evidence` need not: they are skipped if
 * the run has enough evidence. Nor need those with `cue=hold`, if threads are held: many programs never give that cue.
 */
function dueNemeses({ nemeses, options }: RunPlan): RunPlan['nemeses'] {
  return nemeses.filter(
    ({ nemesis, until, cue }) =>
      !nemesis.raftScript && until !== 'evidence' && !(cue === 'hold' && options.holdsThreads),
  );
}

/**
 * Whether a step with `until=evidence` waits for a leader change. With episodes it always does, so that those which a run
 * leaves out have no effect on its events.
 */
export function awaitsLeaderChange(plan: RunPlan): boolean {
  return plan.options.lean ? canChangeLeader(plan) : expectsLeaderChange(plan);
}

function expectsLeaderChange(plan: RunPlan): boolean {
  const { system, systemOptions, options } = plan;
  const durable = toleranceOf(system, systemOptions, options.nodes)?.durable;
  // The few nodes that may crash need not include the leader.
  const reachesAll = ({ kinds }: RunPlan['nemeses'][number]): boolean =>
    options.mostFaulty === undefined || !kinds.some((kind) => makesFaulty(kind, durable));
  return canChangeLeader(plan) && dueNemeses(plan).some((each) => each.nemesis.disturbsLeader && reachesAll(each));
}

/** One or two nodes cannot elect another leader without the one that they have. Nor can more, if an election needs all. */
function canChangeLeader(plan: RunPlan): boolean {
  return plan.options.nodes > Math.max(2, quorumForFaults(plan)) && reportsLeader(plan);
}

/**
 * The highest rate of operations that the evidence check expects from a run with scripted scenarios. It is low because
 * scenarios spend time waiting for restarts and recovery, and some deliberately overload the cluster.
 */
const RATE_OF_SCENARIOS = 20;

function demandedRate(plan: RunPlan): number {
  const { rate } = plan.options;
  return dueNemeses(plan).some(({ after }) => after) ? Math.min(rate, RATE_OF_SCENARIOS) : rate;
}

/** @throws AssayError `plugin` if the workload throws */
export function createWorkload(plan: RunPlan, random: Random): WorkloadRun {
  const { options, system, systemOptions, workload, workloadOptions } = plan;
  return callPlugin(`workload ${workload.name}`, () =>
    workload.create({
      options: workloadOptions,
      random,
      concurrency: options.concurrency,
      nodes: nodeIdsOfRun(options),
      offers: plan.offers,
      mostValueBytes: system.mostValueBytes?.(systemOptions),
      promise: promiseOf(system, systemOptions),
      isolation: isolationOf(system, systemOptions),
    }),
  );
}

/** Calls a plugin's code and names the plugin in what it throws. */
function callPlugin<T>(plugin: string, act: () => T): T {
  try {
    return act();
  } catch (error) {
    if (error instanceof AssayError) throw error;
    throw new AssayError('plugin', `${plugin} threw: ${messageOf(error)}`, undefined, { cause: error });
  }
}
