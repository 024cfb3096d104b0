import { isPair, isRead } from './dialects.js';
import type { HistoryRecord } from './record-reader.js';

/** Gives an invocation without a key the key of its completion. The records from it on wait until that has come. */
export class LateKeys {
  private readonly held: HistoryRecord[] = [];
  /** By process: its invocation among the held records. */
  private readonly waiting = new Map<number | undefined, HistoryRecord>();

  /** @param independent whether the values are pairs `[key value]` */
  constructor(private readonly independent: boolean) {}

  /** Returns the records that need not wait any longer. */
  push(records: readonly HistoryRecord[]): HistoryRecord[] {
    const { held, waiting } = this;
    for (const record of records) {
      const { type, process, key, value } = record;
      const invocation = waiting.get(process);
      if (invocation) Object.assign(invocation, this.keyIn(record));
      if (invocation) waiting.delete(process);
      const lacksKey = type === 'invoke' && key === undefined && (!this.independent || value === null);
      const own = lacksKey ? { ...record } : record;
      if (lacksKey && process !== undefined) waiting.set(process, own);
      held.push(own);
    }
    const [first] = waiting.values();
    return held.splice(0, first ? held.indexOf(first) : held.length);
  }

  finish(): HistoryRecord[] {
    return this.held.splice(0);
  }

  private keyIn({ type, f, key, value }: HistoryRecord): Partial<HistoryRecord> {
    // Go writes an empty string for a field that was not set.
    if (type !== 'invoke' && key !== undefined && key !== '') return { key };
    return this.independent && type === 'ok' && isRead(f) && isPair(value) ? { value: [value[0], null] } : {};
  }
}
