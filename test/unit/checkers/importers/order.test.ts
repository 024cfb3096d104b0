import { describe, expect, it } from 'vitest';
import { OutOfOrderError } from '../../../../src/checkers/importers/order.js';
import { imported } from './import.js';

const record = (process: number, type: string, time: number, more = '') =>
  `{:process ${process} :type :${type} :f :read :time ${time}${more}}`;
/** The steps of the processes in the order of the import: `0+` is an invocation by process 0, `0-` its completion. */
const told = (records: readonly string[], order?: 'times') => {
  const { events, notes } = imported(records.join('\n'), order && { order });
  const steps = events.map((event) =>
    'process' in event ? `${event.process}${event.kind === 'invoke' ? '+' : '-'}` : '',
  );
  return { steps: steps.join(' '), times: events.map(({ timeUs }) => timeUs), notes: notes.join('; ') };
};

describe('the order by time', () => {
  const joined = [record(0, 'invoke', 1000), record(0, 'ok', 9000), record(1, 'invoke', 2000), record(1, 'ok', 9500)];

  it('is requested as soon as a record is older than an earlier one', () => {
    expect(() => told(joined)).toThrow(OutOfOrderError);
    const { steps, times, notes } = told(joined, 'times');
    expect([steps, times]).toEqual(['0+ 1+ 0- 1-', [0, 1, 8, 8.5]]);
    expect(notes).toContain('1 record is older than the records before it: sorted all records by time');
  });

  it('makes events with equal times concurrent', () => {
    const records = [
      record(0, 'invoke', 2000),
      record(0, 'ok', 3000),
      record(1, 'invoke', 3000),
      record(2, 'invoke', 1000),
    ];
    const { steps, times } = told(records, 'times');
    expect(steps).toBe('2+ 0+ 1+ 0-');
    expect(times[2]).toBe(times[3]);
  });

  it('keeps the order of events of one process with equal times', () => {
    const at = (process: number) => [record(process, 'invoke', 5), record(process, 'ok', 5)];
    expect(told([...at(0), ...at(0), ...at(1), record(2, 'invoke', 1)], 'times').steps).toBe('2+ 0+ 1+ 0- 0+ 0- 1-');
  });

  it('is not used if the records have an index', () => {
    // Old versions of Jepsen read the clock first and added the record to the history a little later.
    const raced = [
      record(0, 'invoke', 1000, ' :index 0'),
      record(1, 'invoke', 2000, ' :index 1'),
      record(1, 'ok', 5000, ' :index 2'),
      record(2, 'invoke', 4000, ' :index 3'),
      record(0, 'ok', 6000, ' :index 4'),
    ];
    const { steps, times, notes } = told(raced, 'times');
    expect(steps).toBe('0+ 1+ 1- 2+ 0-');
    expect((times[3] as number) > (times[2] as number)).toBe(true);
    expect(notes).toContain('ordered the records by :index');
  });

  it('is used if the index was only added after files were joined', () => {
    const counted = joined.map((text, index) => text.replace('}', ` :index ${index}}`));
    expect(told(counted, 'times').steps).toBe('0+ 1+ 0- 1-');
  });

  it('reveals two clients with the same number, or two runs', () => {
    const run = [record(0, 'invoke', 1000), record(0, 'ok', 9000)];
    expect(() => told([...run, ...run.map((text) => text.replace('1000', '2000'))], 'times')).toThrow(
      /line 3, column 1: according to the timestamps, process 0 invokes .* several runs, or several clients with the same number/,
    );
  });
});
