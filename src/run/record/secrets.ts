// Keeps the secrets of a system out of what a run stores.
import { defaultMachinesOf } from '../../backends/build/machines.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import type { RunEvent } from '../../core/history/events.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { secretsIn } from '../../core/secrets/find-secrets.js';
import { hideSecrets, hideSecretsIn, rememberSecrets } from '../../core/secrets/hide-secrets.js';
import type { RunRecord } from '../../results/store/run-record.js';

/** A campaign has many runs, whose drawn options change no secret. */
const examined = new WeakSet<System>();

/** Notes the secrets that the nodes may get, so that they are hidden also where a node prints one without its name. */
export function rememberSecretsOf(system: System, options: Record<string, unknown>): void {
  if (examined.has(system)) return;
  examined.add(system);
  const program = tryOrUndefined(() => nodeTraitsOf(system).program?.program(options));
  const machines = tryOrUndefined(() => defaultMachinesOf(system, options));
  rememberSecrets(secretsIn([{ ...process.env }, options, program, machines]));
}

/** The event as the history stores it. Only text for people changes, which is no part of the run's hash. */
export function eventWithoutSecrets(event: RunEvent): RunEvent {
  if (event.kind === 'crash' || event.kind === 'note') return hideSecretsIn(event);
  if (event.kind === 'fault') return { ...event, probe: hideSecretsIn(event.probe) };
  if ((event.kind !== 'fail' && event.kind !== 'info') || typeof event.error !== 'string') return event;
  const error = hideSecrets(event.error);
  return error === event.error ? event : { ...event, error };
}

/** The record without secrets in the fields that quote nodes, clients or the adapter. Its options have references instead. */
export function recordWithoutSecrets(record: RunRecord): RunRecord {
  const { narrative, story, facts, error, assertions } = record;
  const checks = record.checks.map((check) => {
    const { summary, anomalies, marked } = check;
    return { ...check, ...hideSecretsIn({ summary, anomalies, ...(marked && { marked }) }) };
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
