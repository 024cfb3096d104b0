import type { CrashEvent, RunEvent } from '../../../core/history/events.js';
import type { LivenessEvent } from '../../../core/history/liveness-events.js';
import { differsAtAll } from '../../../core/kernel/program-hash.js';
import type { RunOptions, RunRecord } from '../../../results/store/run-record.js';
import type { Catalogue } from '../../catalogue/catalogue.js';
import { performTrial, type TrialEnvironment } from '../../execution/trial.js';
import { planRun } from '../../plan/plan-run.js';
import type { RunOutcome } from './stop-point.js';

/** Plays a whole run to learn where it fails. */
export async function replayForOutcome(options: RunOptions, environment: TrialEnvironment): Promise<RunOutcome> {
  const crashes: CrashEvent[] = [];
  const keep = (event: RunEvent | LivenessEvent): void => {
    if (event.kind === 'crash') crashes.push(event);
  };
  return { record: await performTrial(options, { ...environment, onEvent: keep, onLivenessEvent: keep }), crashes };
}

/** Whether these options name another program than the one that a stored run had. */
export async function hasOtherProgram(
  { facts }: RunRecord,
  options: RunOptions,
  catalogue: Catalogue,
): Promise<boolean> {
  if (facts.programHash === undefined) return false;
  const { backend, system, systemOptions } = await planRun(options, catalogue);
  const hash = await backend.programHash?.({ system, systemOptions, onProgress: () => {} });
  return differsAtAll(facts.programHash, hash);
}
