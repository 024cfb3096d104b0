import type { CrashEvent } from '../../core/history/events.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { performTrial, type TrialEnvironment } from '../trial.js';
import type { Outcome } from './moment.js';

/** Plays a whole run to learn where it fails. */
export async function playedOutcome(options: RunOptions, environment: TrialEnvironment): Promise<Outcome> {
  const crashes: CrashEvent[] = [];
  const keep = (event: { readonly kind: string }) => void (event.kind === 'crash' && crashes.push(event as CrashEvent));
  return { record: await performTrial(options, { ...environment, onEvent: keep, onLivenessEvent: keep }), crashes };
}
