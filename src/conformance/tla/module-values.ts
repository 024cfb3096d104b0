import { AssayError } from '../../core/kernel/errors.js';
import { isObject } from '../../core/kernel/is-object.js';
import { bigIntegerOf, type TraceRecord } from '../follow/events.js';

/** A number of a trace that is none of TLC's integers. */
export interface UnsupportedNumber {
  readonly record: TraceRecord;
  /** "state.used is 4294967296" */
  readonly said: string;
  /** The string that the module gets in its place. */
  readonly standIn: string;
}

/**
 * The records as a trace module is to read them. TLC would cut each number to 32 bits without a word. So a number that
 * does not fit becomes a string: TLC fails if it compares that with a number, and a field that nobody reads does no harm.
 *
 * @throws AssayError `bad-file` for null, which TLC cannot read
 */
export function toModuleRecords(given: readonly TraceRecord[]): {
  records: TraceRecord[];
  misfits: UnsupportedNumber[];
} {
  const misfits: UnsupportedNumber[] = [];
  const records = given.map(({ json, ...where }) => {
    const record = { ...where, json };
    const fitted = (part: unknown, path: string): unknown => {
      const field = path.replace(/^\./, '') || 'the event';
      if (part === null) {
        const problem = `${record.place}: ${field} is null, which TLC cannot read`;
        throw new AssayError('bad-file', problem, 'Leave the field out, or write a string such as "Nil".');
      }
      const number = typeof part === 'number' ? part : bigIntegerOf(part);
      if (number !== undefined) {
        if (Number(number) === (Number(number) | 0)) return Number(number);
        const standIn = `${number} (no integer of TLC)`;
        misfits.push({ record, said: `${field} is ${number}`, standIn });
        return standIn;
      }
      if (Array.isArray(part)) return part.map((item, index) => fitted(item, `${path}[${index + 1}]`));
      if (!isObject(part)) return part;
      return Object.fromEntries(Object.entries(part).map(([name, item]) => [name, fitted(item, `${path}.${name}`)]));
    };
    record.json = fitted(json, '');
    return record;
  });
  return { records, misfits };
}

export function describeUnsupportedNumber({ record, said }: UnsupportedNumber): string {
  return `${record.place}: ${said}, but TLC supports only 32-bit integers`;
}

/**
 * The number that may have made TLC fail with this message.
 *
 * @param place that of the event at which it failed
 */
export function unsupportedNumberBehind(
  message: string,
  place: string | undefined,
  misfits: readonly UnsupportedNumber[],
): UnsupportedNumber | undefined {
  const quoted = misfits.filter(({ standIn }) => message.includes(`"${standIn}`));
  // Some messages name only the class of the value.
  const suspects = quoted.length === 0 && message.includes('StringValue') ? misfits : quoted;
  return suspects.find(({ record }) => record.place === place) ?? suspects[0];
}
