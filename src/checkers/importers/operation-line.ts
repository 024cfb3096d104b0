import type { OperationEvent, Value } from '../../core/history/events.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { MAX_DEPTH } from './form-splitter.js';
import { parseJson } from './read-form.js';

/**
 * A fast path that parses a client's event from a line of NDJSON. It bypasses the codec, whose schemas are slow to load
 * and to apply. Returns undefined for any other line, including a malformed one, which the codec then handles.
 */
export function parseOperationLine(text: string): OperationEvent | undefined {
  const event = tryOrUndefined(() => parseJson(text) as Partial<Record<string, Value>>);
  if (event === undefined) return undefined;
  if (typeof event !== 'object' || event === null) return undefined;
  const { kind, timeUs, process, f, key, value, dueUs, error, node } = event;
  if (kind !== 'invoke' && kind !== 'ok' && kind !== 'fail' && kind !== 'info') return undefined;
  if (!isCount(timeUs) || !isCount(process) || typeof f !== 'string' || !isTextOrAbsent(key)) return undefined;
  if (!isTextOrAbsent(error) || !isTextOrAbsent(node) || (dueUs !== undefined && !isCount(dueUs))) return undefined;
  if (value !== undefined && !isShallow(value, MAX_DEPTH)) return undefined;
  return event as unknown as OperationEvent;
}

function isCount(value: Value | undefined): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function isTextOrAbsent(value: Value | undefined): boolean {
  return value === undefined || typeof value === 'string';
}

/** Whether the value is nested at most `depth` levels deep. */
export function isShallow(value: Value, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return true;
  return depth > 0 && Object.values(value).every((item: Value) => isShallow(item, depth - 1));
}
