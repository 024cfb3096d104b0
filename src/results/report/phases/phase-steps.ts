import type { TraceEvent } from '../../../core/history/trace.js';
import { stepName } from '../run-view/event-lines.js';

/** A step about the batch of one sequence number. */
export type BatchStep = Extract<
  TraceEvent,
  { readonly name: 'AcceptPrePrepare' | 'Prepared' | 'CommittedLocal' | 'Execute' }
>;

const BATCH_STEPS: ReadonlySet<string> = new Set(['AcceptPrePrepare', 'Prepared', 'CommittedLocal', 'Execute']);
const SURVEYED: ReadonlySet<string> = new Set([
  'AcceptPrePrepare',
  'CommittedLocal',
  'Execute',
  'StartViewChange',
  'EnterView',
  'Turn',
]);

/** Whether a {@link BatchSelector} needs steps of that name. */
export function isBatchSelectorStep(name: string): boolean {
  return SURVEYED.has(name);
}

/**
 * Returns a filter for raw trace lines. It accepts steps about one of these sequence numbers, and every InstallState.
 */
export function traceLineFilter(sequences: ReadonlyMap<number, unknown>): (line: string) => boolean {
  return (line) => {
    const name = stepName(line);
    if (name === 'InstallState') return true;
    if (!BATCH_STEPS.has(name)) return false;
    return sequences.has(Number.parseInt(line.slice(line.indexOf('"sequence":') + 11), 10));
  };
}
