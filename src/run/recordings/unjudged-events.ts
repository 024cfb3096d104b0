import type { RunEvent } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import type { ModelName } from './history-models.js';

/** How many functions a note names at most. */
const MAX_NAMED = 8;

/** Models that judge one function and ignore all others. The other models reject unknown functions. */
const ONLY: Partial<Record<ModelName, { readonly f: string; readonly what: string }>> = {
  'list-append': { f: 'txn', what: 'transactions' },
  'rw-register': { f: 'txn', what: 'transactions' },
  echo: { f: 'echo', what: 'echo' },
  'unique-ids': { f: 'generate', what: 'generate' },
};

/** Counts the events of a history that its model ignores. */
export class UnjudgedEvents {
  private readonly functions = new Set<string>();
  private operations = 0;
  private readonly kinds = new Set<string>();
  private others = 0;

  constructor(private readonly model: ModelName) {}

  observe(event: RunEvent): void {
    if (event.kind === 'ok' || event.kind === 'fail' || event.kind === 'info') return;
    if (event.kind !== 'invoke') {
      this.others++;
      this.kinds.add(event.kind);
    } else if (event.f !== (ONLY[this.model]?.f ?? event.f)) {
      this.operations++;
      if (this.functions.size < MAX_NAMED) this.functions.add(event.f);
    }
  }

  notes(): string[] {
    const { operations, functions, others, kinds, model } = this;
    return [
      operations > 0 &&
        `did not check ${count(operations, 'operation')} (${[...functions].join(', ')}): ${model} has only ${ONLY[model]?.what}`,
      others > 0 &&
        `did not check ${count(others, 'event')} (${[...kinds].join(', ')}): ${model} checks only operations`,
    ].filter((note) => typeof note === 'string');
  }
}
