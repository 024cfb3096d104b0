import { availability } from '../checkers/availability.js';
import type { Checker } from '../contracts/checker.js';
import type { System } from '../contracts/system.js';
import { majority, nodeIds } from '../kernel/ids.js';
import type { RunOptions } from '../store/run-record.js';

/** The check that the cluster recovers, for a run and for judging its files again. */
export function availabilityChecker(
  system: System,
  systemOptions: Record<string, unknown>,
  { nodes, recoveryMs }: Pick<RunOptions, 'nodes' | 'recoveryMs'>,
): Checker {
  const quorum = system.steadiness?.(systemOptions, nodes)?.quorum ?? majority(nodes);
  const cluster = { nodes: nodeIds(nodes), quorum, outsidersStayDown: system.returnsEmpty === true };
  return availability({ recoveryMs, cluster });
}
