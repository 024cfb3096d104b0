// Keeps the secrets of a system out of what a run stores.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { defaultMachinesOf } from '../../backends/build/machines.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import type { RunEvent } from '../../core/history/events.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { statOf } from '../../core/reading/files.js';
import { secretsIn } from '../../core/secrets/find-secrets.js';
import { hideSecrets, hideSecretsIn, rememberSecrets } from '../../core/secrets/hide-secrets.js';
import { INSTALLED, secretsOfFile } from '../../core/secrets/secret-files.js';
import { withoutPacking } from '../../guests/archive/host.js';
import type { RunRecord } from '../../results/store/run-record.js';

/** Settings are small, and a folder of them has few files. */
const MOST = { bytes: 2 ** 16, files: 200 } as const;

/** A campaign has many runs, whose drawn options change no secret. */
const examined = new WeakSet<System>();

/** Notes the secrets that the nodes may get, so that they are hidden also where a node prints one without its name. */
export function rememberSecretsOf(system: System, options: Record<string, unknown>): void {
  if (examined.has(system)) return;
  examined.add(system);
  const program = tryOrUndefined(() => nodeTraitsOf(system).program?.program(options));
  const machines = tryOrUndefined(() => defaultMachinesOf(system, options));
  rememberSecrets(secretsIn([{ ...process.env }, options, program, machines]));
  const named = JSON.stringify([program, machines]).match(/[\w.@+-]*\/[\w.@+/-]+/g) ?? [];
  withoutPacking(() => {
    const files = [
      ...filesAt('.').filter((file) => /\.env\b/.test(basename(file))),
      ...new Set(named.flatMap(filesAt)),
    ];
    for (const file of files)
      rememberSecrets(tryOrUndefined(() => secretsOfFile(file, readFileSync(file, 'utf8'))) ?? []);
  });
}

/** The small file at this path, or those in the folder. */
function filesAt(given: string): string[] {
  const path = resolve(given);
  if (INSTALLED.test(`${path}/`) || /^\/(proc|sys|dev|tmp$|etc$)/.test(path)) return [];
  const names = tryOrUndefined(() => readdirSync(path).slice(0, MOST.files)) ?? [''];
  return names
    .map((name) => join(path, name))
    .filter((file) => {
      const status = statOf(file);
      return status?.isFile() && status.size <= MOST.bytes;
    });
}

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
