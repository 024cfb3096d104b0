import { describe, expect, it } from 'vitest';
import { KnownLog } from '../../../../../src/conformance/raft/partial/known-log.js';
import {
  describeStates,
  mergeStates,
  type PossibleState,
  UNKNOWN_STATE,
} from '../../../../../src/conformance/raft/partial/possible-state.js';
import {
  ANY_RANGE,
  atLeast,
  contains,
  describeRange,
  exactly,
  hull,
  includes,
} from '../../../../../src/conformance/raft/partial/range.js';

const endingAt = (index: number) => KnownLog.unknown.endingAt(index) as KnownLog;
const between = (from: number, to: number) => ({ from, to });

const STATE: PossibleState = {
  roles: ['follower'],
  term: exactly(2),
  vote: 'n1',
  log: endingAt(3),
  commit: exactly(1),
  applied: exactly(1),
  pending: false,
};

/** Changes that make {@link STATE} cover more. */
const WIDER: readonly Partial<PossibleState>[] = [
  { roles: ['candidate', 'follower'] },
  { term: between(1, 2) },
  { term: between(2, 3) },
  { vote: undefined },
  { log: KnownLog.unknown },
  { commit: between(0, 1) },
  { commit: between(1, 2) },
  { applied: between(0, 1) },
  { applied: between(1, 2) },
  { pending: true },
];

/** Changes that make {@link STATE} another state. */
const OTHER: readonly Partial<PossibleState>[] = [
  { roles: ['leader'] },
  { term: exactly(3) },
  { vote: 'n2' },
  { vote: null },
  { log: endingAt(4) },
  { commit: exactly(2) },
  { applied: exactly(0) },
];

describe('the possible states of a node', () => {
  it.each(WIDER)('are reduced to one if the other covers it: %o', (more) => {
    const wider = { ...STATE, ...more };
    expect(mergeStates([STATE, wider])).toEqual([wider]);
    expect(mergeStates([wider, STATE])).toEqual([wider]);
    expect(mergeStates([STATE, STATE])).toEqual([STATE]);
  });

  it.each(OTHER)('stay two if neither covers the other: %o', (different) => {
    const other = { ...STATE, ...different };
    expect(mergeStates([STATE, other])).toEqual([STATE, other]);
    for (const more of WIDER.filter((wider) => Object.keys(wider)[0] !== Object.keys(different)[0])) {
      expect(mergeStates([{ ...STATE, ...more }, other])).toHaveLength(2);
    }
  });

  it('are reduced to a third that covers both', () => {
    const [leader, candidate] = [
      { ...STATE, roles: ['leader'] as const },
      { ...STATE, roles: ['candidate'] as const },
    ];
    const either = { ...STATE, roles: ['candidate', 'leader'] as const };
    expect(mergeStates([STATE, leader, candidate, either])).toEqual([STATE, either]);
    expect(mergeStates([leader, candidate, STATE, { ...STATE, vote: undefined }, either])).toHaveLength(2);
  });

  const many = (count: number, ...over: readonly Partial<PossibleState>[]) =>
    Array.from({ length: count }, (_, term) => ({ ...STATE, ...over[term % over.length], term: exactly(term) }));

  it('are merged into one if there are too many', () => {
    expect(mergeStates(many(12))).toHaveLength(12);
    expect(mergeStates(many(13))).toEqual([{ ...STATE, term: between(0, 12) }]);
    const different = many(
      13,
      {},
      { roles: ['leader'], commit: exactly(5), log: endingAt(4) },
      { applied: exactly(0) },
    );
    expect(mergeStates(different)).toEqual([
      {
        ...STATE,
        roles: ['follower', 'leader'],
        term: between(0, 12),
        log: endingAt(3).common(endingAt(4)),
        commit: between(1, 5),
        applied: between(0, 1),
      },
    ]);
    expect(mergeStates(many(13, {}, { vote: 'n2' }))).toEqual([{ ...STATE, term: between(0, 12), vote: undefined }]);
    for (const pending of [
      [true, false],
      [false, true],
    ]) {
      const [one, other] = pending.map((each) => ({ pending: each })) as [object, object];
      expect(mergeStates(many(13, one, other))).toEqual([{ ...STATE, term: between(0, 12), pending: true }]);
    }
  });

  it('are described without duplicates, and at most three of them', () => {
    expect(describeStates([STATE])).toBe(
      'it was follower in term 2, vote for n1, log to index 3, commit index 1, applied 1',
    );
    expect(describeStates([{ ...STATE, vote: null, applied: exactly(0) }])).toBe(
      'it was follower in term 2, no vote, log to index 3, commit index 1',
    );
    expect(describeStates([UNKNOWN_STATE])).toBe('it was in a state that the trace does not show');
    expect(describeStates([{ ...UNKNOWN_STATE, term: exactly(2) }])).toBe('it was in term 2');
    expect(describeStates([{ ...UNKNOWN_STATE, commit: exactly(2) }])).toBe('it was in a state with commit index 2');
    const unclear = { ...STATE, roles: ['candidate', 'leader'] as const, term: atLeast(2), applied: between(1, 3) };
    expect(describeStates([unclear, unclear])).toBe(
      'it was candidate or leader in term at least 2, vote for n1, log to index 3, commit index 1, applied 1 to 3',
    );
    const three = many(4).map((state) => `follower in term ${state.term.from}, vote for n1, log to index 3`);
    const told = three.slice(0, 3).map((text) => `${text}, commit index 1, applied 1`);
    expect(describeStates(many(4))).toBe(`it was in one of 4 states: ${told.join('; or ')}`);
  });
});

describe('a range', () => {
  it('includes both its ends', () => {
    expect([1, 2, 3, 4, 5].filter((value) => includes(between(2, 4), value))).toEqual([2, 3, 4]);
    expect(includes(ANY_RANGE, 0)).toBe(true);
    expect(includes(atLeast(3), 2)).toBe(false);
  });

  it('contains narrower ranges', () => {
    expect(contains(between(2, 4), between(2, 4))).toBe(true);
    expect(contains(between(2, 4), exactly(3))).toBe(true);
    expect(contains(between(2, 4), between(1, 3))).toBe(false);
    expect(contains(between(2, 4), between(3, 5))).toBe(false);
    expect(hull(between(2, 4), exactly(7))).toEqual(between(2, 7));
    expect(hull(exactly(7), between(2, 4))).toEqual(between(2, 7));
  });

  it('is described in words', () => {
    expect([exactly(7), between(3, 7), between(0, 7), atLeast(7), ANY_RANGE].map(describeRange)).toEqual([
      '7',
      '3 to 7',
      '0 to 7',
      'at least 7',
      'unknown',
    ]);
  });
});
