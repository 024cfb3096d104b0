import type { Value } from '../../core/history/events.js';
import type { OpenConventions } from './conventions.js';
import type { Dialect } from './dialects.js';
import type { HistoryRecord } from './record-reader.js';

/** Watches for a history that has both 1 and "1", as when a client writes numbers and reads texts. */
export class QuotedNumbers {
  private readonly kinds = { quotedValues: new Set<string>(), quotedKeys: new Set<string>() };
  private readonly areSame: boolean;

  constructor(
    private readonly given: Dialect['quotedNumbers'],
    private readonly conventions: OpenConventions,
  ) {
    this.areSame = given ? given === 'same' : conventions.isOther('quotedValues') || conventions.isOther('quotedKeys');
  }

  /** Whether the keys or the values have had numbers both with and without quotes. */
  get isMixed(): boolean {
    return Object.values(this.kinds).some(({ size }) => size === 2);
  }

  /** The record, without the quotes around its numbers if they mean nothing. */
  read(record: HistoryRecord): HistoryRecord {
    const { key, value } = record;
    if (record.type === 'invoke' || record.type === 'ok') this.note('quotedValues', value, record);
    if (!this.areSame) return record;
    return { ...record, value: unquoted(value), ...(key !== undefined && { key: unquoted(key) }) };
  }

  noteKey(key: Value, record: HistoryRecord): void {
    this.note('quotedKeys', key, record);
  }

  /** Looks only at both ends of a list, which may be long. */
  private note(name: keyof QuotedNumbers['kinds'], value: Value | undefined, record: HistoryRecord): void {
    if (Array.isArray(value)) {
      this.note(name, value[0], record);
      if (value.length > 1) this.note(name, value.at(-1), record);
    } else if (typeof value === 'number' || isQuotedNumber(value)) {
      if (this.kinds[name].add(typeof value).size === 2 && !this.given) this.conventions.meet(name, record.place);
    }
  }
}

function isQuotedNumber(value: Value | undefined): boolean {
  return typeof value === 'string' && /^-?\d/.test(value) && String(Number(value)) === value;
}

function unquoted(value: Value): Value {
  if (Array.isArray(value)) return value.map(unquoted);
  return isQuotedNumber(value) ? Number(value) : value;
}
