import { availability } from '../../checkers/liveness/availability.js';
import { CatchUp } from '../../checkers/liveness/catch-up.js';
import { MembershipChanges } from '../../checkers/liveness/membership-changes.js';
import { steadyService } from '../../checkers/liveness/steady-service.js';
import { reportedStatus } from '../../checkers/reported-status.js';
import type { Checker } from '../../core/contracts/checker.js';
import type { Steadiness } from '../../core/contracts/steadiness.js';
import type { System } from '../../core/contracts/system.js';
import { type BackendTraits, traitsByName } from '../../core/contracts/traits.js';
import { majority, runNodes } from '../../core/kernel/ids.js';
import type { RunOptions } from '../../results/store/run-record.js';

/** What the system promises on this backend. On a real machine it promises nothing unless it says which stalls it tolerates. */
export function steadinessOf(
  system: System,
  systemOptions: Record<string, unknown>,
  nodes: number,
  { virtualTime }: BackendTraits,
): Steadiness | undefined {
  const steadiness = system.steadiness?.(systemOptions, nodes);
  return virtualTime || steadiness?.toleratedStallMs !== undefined ? steadiness : undefined;
}

/** The checkers of what the nodes report of themselves: their terms, their progress and their leaders. */
export function statusCheckers(
  system: System,
  systemOptions: Record<string, unknown>,
  options: Pick<RunOptions, 'backend' | 'nodes' | 'firstNode' | 'operationTimeoutMs' | 'timeLimitMs' | 'recoveryMs'>,
  traits = traitsByName(options.backend),
): Checker[] {
  if (system.guessesRoles?.(systemOptions)) return [];
  const { virtualTime } = traits;
  const { nodes, operationTimeoutMs, timeLimitMs, recoveryMs } = options;
  const steadiness = steadinessOf(system, systemOptions, nodes, traits);
  const steady = { nodes: runNodes(options), operationTimeoutMs, words: system.words, isReal: !virtualTime };
  // In Docker, TCP may take minutes to notice that a link works again. A longer run makes a larger snapshot.
  const catchUpMs = virtualTime ? system.catchUpMs?.(systemOptions) : undefined;
  const status = reportedStatus(system.words, system.reportedTerm);
  const reportsCounter = () => status.reportsCounter();
  return [
    status,
    ...(steadiness ? [steadyService({ ...steadiness, ...steady })] : []),
    ...(catchUpMs === undefined
      ? []
      : [new CatchUp(steady.nodes, Math.max(catchUpMs, recoveryMs + timeLimitMs), reportsCounter)]),
  ];
}

/** The check that changes of the members finish. None unless the system promises that, and time is virtual. */
export function membershipChecker(
  system: System,
  systemOptions: Record<string, unknown>,
  options: Pick<RunOptions, 'nodes' | 'schedule' | 'judgesChanges'>,
  { virtualTime }: BackendTraits,
): MembershipChanges[] {
  const { nodes, schedule, judgesChanges = schedule?.shows === undefined } = options;
  const keepsLeader = system.steadiness?.(systemOptions, nodes)?.partialPartitions;
  const limitMs = virtualTime && judgesChanges ? system.membershipChangeMs?.(systemOptions) : undefined;
  return limitMs === undefined ? [] : [new MembershipChanges(limitMs, keepsLeader)];
}

/** The check that the cluster recovers, for a run and for judging its files again. */
export function availabilityChecker(
  system: System,
  systemOptions: Record<string, unknown>,
  options: Pick<RunOptions, 'nodes' | 'firstNode' | 'recoveryMs'>,
): Checker {
  const { nodes, recoveryMs } = options;
  const quorum = system.steadiness?.(systemOptions, nodes)?.quorum ?? majority(nodes);
  const cluster = { nodes: runNodes(options), quorum, outsidersStayDown: system.returnsEmpty === true };
  const excuses = Object.entries(system.mayFailUnder?.(systemOptions) ?? {})
    .filter(([, { treatment }]) => treatment === 'safety-only')
    .map(([kind, { reason }]) => [kind, reason] as const);
  return availability({ recoveryMs, cluster, excuses: new Map(excuses) });
}
