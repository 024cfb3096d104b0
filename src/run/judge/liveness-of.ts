import { Liveness } from '../../checkers/liveness/liveness.js';
import { reportedStatus, unreportedStatus } from '../../checkers/reported-status.js';
import type { Checker } from '../../core/contracts/checker.js';
import type { MemberChanges } from '../../core/contracts/member-changes.js';
import { areGuests } from '../../core/contracts/node-traits.js';
import { runNodes } from '../../core/kernel/ids.js';
import { type RunPlan, reportsLeader } from '../plan/plan-run.js';

type Judged = Pick<RunPlan, 'system' | 'systemOptions' | 'workload' | 'options' | 'traits'>;

/**
 * Creates the liveness judge of a run, and the checkers of what its nodes report: their terms, their progress and their
 * leaders.
 *
 * @param changesMembers whether the run changes the cluster's members
 */
export function livenessOf(
  run: Judged,
  changesMembers: boolean,
  memberChanges?: () => MemberChanges | undefined,
): { liveness: Liveness; checkers: Checker[] } {
  const { system, systemOptions, options, traits } = run;
  const {
    timeLimitMs,
    recoveryMs,
    operationTimeoutMs,
    schedule,
    judgesChanges = schedule?.shows === undefined,
  } = options;
  const status = reportedStatus(system.words, system.reportedTerm, memberChanges);
  const ofStatus = system.lacksStatus ? unreportedStatus(system.name) : status;
  const liveness = new Liveness({
    system,
    systemOptions,
    timeLimitMs,
    recoveryMs,
    operationTimeoutMs,
    nodes: runNodes(options),
    virtualTime: traits.virtualTime,
    hasGuests: areGuests(system, traits),
    isLean: options.lean === true,
    healsMajorityFirst: options.heal === 'majority-first',
    reportsLeader: reportsLeader(run),
    judgesChanges: changesMembers && judgesChanges,
    hasUsersWorkload: options.usersPlugins?.some(({ kind }) => kind === 'workload') === true,
    reportsCounter: () => status.reportsCounter(),
  });
  return { liveness, checkers: [...(system.guessesRoles?.(systemOptions) ? [] : [ofStatus]), ...liveness.rules] };
}
