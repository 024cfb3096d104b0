// Keeps the secrets of a system out of what a run stores.
import type { RunEvent } from '../../core/history/events.js';
import { hideSecrets, hideSecretsIn } from '../../core/secrets/hide-secrets.js';
import type { RunRecord } from '../../results/store/run-record.js';

/** The event as the history stores it. The run's hash is of the original. */
export function eventWithoutSecrets(event: RunEvent): RunEvent {
  if (event.kind === 'crash' || event.kind === 'note') return hideSecretsIn(event);
  // An adapter may pass on all that a server says about itself.
  if (event.kind === 'status') return { ...event, status: hideSecretsIn(event.status) };
  if (event.kind === 'fault') return { ...event, probe: hideSecretsIn(event.probe) };
  if ((event.kind !== 'fail' && event.kind !== 'info') || typeof event.error !== 'string') return event;
  const error = hideSecrets(event.error);
  return error === event.error ? event : { ...event, error };
}

/** The record without secrets in the fields that quote nodes, clients or the adapter. Its options have references instead. */
export function recordWithoutSecrets(record: RunRecord): RunRecord {
  const { narrative, story, facts, error, assertions } = record;
  const checks = record.checks.map((check) => {
    const { checker, workload, coverage, ...texts } = check;
    return { ...check, ...hideSecretsIn(texts) };
  });
  const quoting = {
    narrative,
    facts,
    ...(story && { story }),
    ...(error && { error }),
    ...(assertions && { assertions }),
  };
  return { ...record, ...hideSecretsIn(quoting), checks };
}
