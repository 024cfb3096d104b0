import type { CompletionEvent, InvokeEvent, Value } from '../../../core/history/events.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { OUTCOMES } from '../../words/describe-operation.js';
import type { OperationColumns } from './run-view.js';

export interface ShownOperation {
  readonly invoke: InvokeEvent;
  /** Undefined if the run ended before the operation did. */
  readonly completion: CompletionEvent | undefined;
}

/** Operations by column, as the page embeds them. */
export function toColumns(shown: readonly ShownOperation[], endUs: number, total: number): OperationColumns {
  const words = new Map<string, number>([['', 0]]);
  const word = (text: string) => {
    return getOrAdd(words, text, () => words.size);
  };
  return {
    total,
    process: shown.map(({ invoke }) => invoke.process),
    dueUs: shown.map(({ invoke }) => invoke.dueUs ?? invoke.timeUs),
    invokeUs: shown.map(({ invoke }) => invoke.timeUs),
    endUs: shown.map(({ completion }) => completion?.timeUs ?? endUs),
    outcome: shown.map(({ completion }) => OUTCOMES.indexOf(completion?.kind ?? 'pending')),
    f: shown.map(({ invoke }) => word(invoke.f)),
    key: shown.map(({ invoke }) => word(invoke.key ?? '')),
    node: shown.map(({ completion }) => word(completion?.node ?? '')),
    argument: shown.map(({ invoke }) => textOf(invoke.value)),
    result: shown.map(({ completion }) => resultOf(completion)),
    words: [...words.keys()],
  };
}

/** The value of an acknowledged operation, else the error. */
function resultOf(completion: CompletionEvent | undefined): string {
  if (!completion) return '';
  return completion.kind === 'ok' ? textOf(completion.value) : clip(completion.error ?? '');
}

function textOf(value: Value | undefined): string {
  return value === undefined ? '' : clip(JSON.stringify(value));
}

/** Shortens long lists (of an append workload), which would swell the page. Their newest items, at the end, stay. */
function clip(text: string): string {
  return text.length <= 160 ? text : `${text.slice(0, 60)} … ${text.slice(-90)}`;
}
