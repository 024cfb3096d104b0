import { AVAILABILITY_CHECK } from '../../checkers/liveness/availability.js';
import { progressLimitsOf } from '../../checkers/liveness/limits.js';
import { LivenessChecks } from '../../checkers/liveness/liveness.js';
import type { LossyFaultKinds } from '../../checkers/nodes/status/node-faults.js';
import { reportedStatusChecker } from '../../checkers/nodes/status/reported-status.js';
import { type Checker, idleChecker } from '../../core/contracts/checker.js';
import type { MemberChanges } from '../../core/contracts/member-changes.js';
import { areGuests } from '../../core/contracts/node-traits.js';
import { promiseOf } from '../../core/contracts/system.js';
import { runsTestCommands } from '../../core/contracts/test-commands.js';
import { nodeIdsOfRun } from '../../core/kernel/ids.js';
import { FAULT_KINDS } from '../../core/ports/fault-kinds.js';
import { isLeaderless, type RunPlan, reportsLeader } from '../plan/plan-run.js';

type Judged = Pick<RunPlan, 'system' | 'systemOptions' | 'workload' | 'options' | 'traits'>;

/**
 * Creates the liveness judge of a run, and the checkers of what its nodes report: their terms, their progress and their
 * leaders.
 *
 * @param changesMembers whether the run changes the cluster's members
 */
export function createLivenessChecks(
  run: Judged,
  changesMembers: boolean,
  memberChanges?: () => MemberChanges | undefined,
): { liveness: LivenessChecks; checkers: Checker[] } {
  const { system, systemOptions, options, traits } = run;
  const { timeLimitMs, recoveryMs, operationTimeoutMs } = options;
  const nodes = nodeIdsOfRun(options);
  const { steadiness, byzantine, quorum } = progressLimitsOf(system, systemOptions, nodes.length);
  const status = reportedStatusChecker(system.words, system.reportedTerm, memberChanges, {
    nodes,
    // Without a promise, a majority may be no quorum: some nodes may have no vote.
    quorum: steadiness || byzantine ? quorum : nodes.length,
    mayHaveNonVoters: system.steadiness === undefined && !byzantine,
    mayForget: byzantine?.durable === false || system.recoversFromPeers === true,
    atomicDigests: system.atomicDigests,
    losses: lossesOf(run),
  });
  const liveness = new LivenessChecks({
    system,
    systemOptions,
    timeLimitMs,
    recoveryMs,
    operationTimeoutMs,
    nodes,
    concurrency: options.concurrency,
    startTimeoutMs: options.startTimeoutMs,
    virtualTime: traits.virtualTime,
    hasGuests: areGuests(system, traits),
    isLean: options.lean === true,
    healsMajorityFirst: options.heal === 'majority-first',
    reportsLeader: reportsLeader(run),
    readsFirst: options.readsFirst === true && promiseOf(system, systemOptions) === 'linearizable',
    changesMembers,
    hasUsersWorkload: options.usersPlugins?.some(({ kind }) => kind === 'workload') === true,
    status,
  });
  const rules: Checker[] = runsTestCommands(run)
    ? [idleChecker(AVAILABILITY_CHECK, 'Assay has no client in a run of test commands')]
    : [...liveness.rules];
  if (system.steadiness && !steadiness)
    rules.push(
      idleChecker('steady-service', `with these options, ${system.name} does not promise continuous availability`),
    );
  const guesses = system.guessesRoles?.(systemOptions);
  if (guesses && isLeaderless(run)) return { liveness, checkers: rules };
  const lack = guesses
    ? 'the nodes report no status. Assay cannot check leaders, terms, outages under faults, or whether nodes catch up'
    : system.lacksStatus &&
      `the adapter of ${system.name} has no \`status\`. Assay cannot check leaders, terms, or whether nodes catch up, and no fault can target the leader`;
  return { liveness, checkers: [lack ? idleChecker(status.name, lack) : status, ...rules] };
}

/** What the adapter says of the faults that its system was not designed for. */
function lossesOf({ system, systemOptions }: Judged): LossyFaultKinds {
  const intolerable = system.intolerable?.(systemOptions) ?? [];
  if (intolerable === 'any' || promiseOf(system, systemOptions) === 'eventual') return 'any';
  const weaknesses = system.mayFailUnder?.(systemOptions) ?? {};
  return [...intolerable, ...FAULT_KINDS.filter((kind) => weaknesses[kind]?.treatment === 'left-out')];
}
