import { describe, expect, it } from 'vitest';
import { filterMatches, NO_FILTER } from '../../../../src/results/report/app/operation-filter.js';
import { fragmentOf, parseFragment } from '../../../../src/results/report/app/url-state.js';
import { toColumns } from '../../../../src/results/report/run-view/operation-columns.js';

const operation = (process: number, f: string, key: string, value: number) => ({
  invoke: { kind: 'invoke', timeUs: process, process, f, key, value } as const,
  completion: { kind: 'ok', timeUs: process + 5, process, f, key, value } as const,
});

describe('finding operations', () => {
  const operations = toColumns(
    [operation(1, 'write', 'k1', 14), operation(2, 'write', 'k1', 140), operation(14, 'read', 'k2', 3)],
    100,
    3,
  );

  it('combines the fields, and finds a value only as a whole word', () => {
    expect(filterMatches(operations, NO_FILTER)).toBeUndefined();
    expect(filterMatches(operations, { ...NO_FILTER, value: '14' })).toEqual([true, false, false]);
    expect(filterMatches(operations, { ...NO_FILTER, process: '14' })).toEqual([false, false, true]);
    expect(filterMatches(operations, { ...NO_FILTER, key: 'k1', f: 'write' })).toEqual([true, true, false]);
    expect(filterMatches(operations, { ...NO_FILTER, key: 'k1', outcome: 'fail' })).toEqual([false, false, false]);
  });

  it('a place survives the page’s address, whatever the names contain', () => {
    const place = {
      span: { fromUs: 1_250_000, toUs: 2_000_001 },
      filter: { ...NO_FILTER, key: '"><img src=x>&key=k2#', value: 'ä 1' },
      operation: { process: 3, invokeUs: 1_300_000 },
    };
    expect(parseFragment(fragmentOf(place))).toEqual(place);
  });

  it('an address that is damaged or not about the timeline is ignored', () => {
    expect(parseFragment('#anomaly')).toBeUndefined();
    expect(parseFragment('#t=9-1&op=x')).toEqual({ span: undefined, filter: NO_FILTER, operation: undefined });
  });
});
