import type { Checker } from '../../core/contracts/checker.js';
import type { TraceContext } from '../../core/contracts/system.js';
import { withSecondOpinion } from '../engine/steps-checker.js';
import { pbftSteps } from './pbft-steps.js';
import { PbftReader } from './reader.js';
import { pbftSafety } from './safety/pbft-safety.js';

/** What the check of a trace must know about an implementation of PBFT. Rules that need an absent setting are not checked. */
export interface PbftCheckSettings {
  readonly authentication: 'signatures' | 'macs';
  /** The most sequence numbers in use above the stable checkpoint. */
  readonly logWindow?: number;
  /** Batches between checkpoints. */
  readonly checkpointInterval?: number;
  /** Time between the status messages of Assay's reference. It also holds a simulated trace to the reference's own rules. */
  readonly statusMs?: number;
  /** The shortest timeout of view changes. With `statusMs`, the timers of a simulated trace are held to it. */
  readonly viewChangeTimeoutMs?: number;
}

/** The checkers for a complete trace of PBFT. */
export function pbftCheckers(
  { nodes, inOrder, virtualTime }: Omit<TraceContext<unknown>, 'options'>,
  { authentication, logWindow, checkpointInterval, statusMs, viewChangeTimeoutMs }: PbftCheckSettings,
): Checker[] {
  const reader = new PbftReader(nodes);
  const isReference = inOrder && statusMs !== undefined;
  const context = { nodes, inOrder, authentication, logWindow, checkpointInterval, statusMs, isReference };
  const timers = isReference && virtualTime ? { viewChangeTimeoutMs } : {};
  return withSecondOpinion(pbftSafety({ nodes, inOrder, logWindow }, reader), (secondOpinion) =>
    pbftSteps({ ...context, ...timers, secondOpinion }, reader),
  );
}
