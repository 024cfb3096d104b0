import type { Checker } from '../../core/contracts/checker.js';
import type { TraceContext } from '../../core/contracts/system.js';
import { pbftStepsChecker } from './pbft-steps.js';
import { PbftSafety } from './safety/pbft-safety.js';

/**
 * What the trace checkers must know about an implementation of PBFT. If a setting is absent, the rules that need it are
 * not checked.
 */
export interface PbftCheckSettings {
  readonly authentication: 'signatures' | 'macs';
  /** How many sequence numbers above the stable checkpoint may be in use. */
  readonly logWindow?: number;
  /** Batches between checkpoints. */
  readonly checkpointInterval?: number;
  /**
   * Interval between the STATUS messages of Assay's reference PBFT. If it is set, a simulated trace must also follow
   * the rules that are specific to the reference.
   */
  readonly statusMs?: number;
  /**
   * The shortest view-change timeout. If `statusMs` is also set, the timers of a simulated trace are checked against
   * it.
   */
  readonly viewChangeTimeoutMs?: number;
}

/** The checkers for a complete trace of PBFT. */
export function pbftCheckers(
  { nodes, inOrder, virtualTime, oneClock }: Omit<TraceContext<unknown>, 'options'> & { readonly oneClock?: boolean },
  { authentication, logWindow, checkpointInterval, statusMs, viewChangeTimeoutMs }: PbftCheckSettings,
): [safety: Checker, steps: Checker] {
  const isReference = inOrder && statusMs !== undefined;
  const context = { nodes, inOrder, oneClock, authentication, logWindow, checkpointInterval, statusMs, isReference };
  const timers = isReference && virtualTime ? { viewChangeTimeoutMs } : {};
  const safety = new PbftSafety(nodes, inOrder);
  return [safety.checker(), pbftStepsChecker({ ...context, ...timers, safety })];
}
