import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { withPluginStack } from '../catalogue/plugin-stack.js';

/** A failure of the harness, as a run's record has it. */
export function recordedError(error: unknown): NonNullable<RunRecord['error']> {
  if (!(error instanceof AssayError)) return { code: 'harness', message: messageOf(error) };
  const { code, wayOut } = error;
  return { code, message: withPluginStack(error), ...(wayOut !== undefined && { wayOut }) };
}

/** The record of a run that was judged, but could not be stored. It cannot be valid, but a violation still counts. */
export function unsavedRecord(record: RunRecord, thrown: unknown): RunRecord {
  const { error = recordedError(thrown) } = record;
  return { ...record, verdict: record.verdict === 'invalid' ? 'invalid' : 'unknown', error };
}
