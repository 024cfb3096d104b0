import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { kafkaLogs } from '../../../../../src/checkers/history/kafka/checker.js';
import type { Pair } from '../../../../../src/checkers/models/kafka-operations.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { Operation, Value } from '../../../../../src/core/history/events.js';
import { sized } from '../../../../support/nightly.js';

interface Done extends Operation {
  readonly process?: number;
  readonly kind?: 'ok' | 'fail' | 'info';
  readonly result?: Value;
  /** How many later operations it overlaps. */
  readonly overlaps?: number;
}

/** Each operation begins a second after the one before. */
function check(...history: Done[]): CheckResult {
  const checker = kafkaLogs();
  const events = history.flatMap(({ process = 0, kind = 'ok', result = null, overlaps = 0, ...operation }, index) => [
    { ...operation, process, kind: 'invoke' as const, timeUs: index * 1e6 },
    { ...operation, process, kind, value: result, timeUs: (index + overlaps + 0.5) * 1e6 },
  ]);
  for (const event of events.sort((left, right) => left.timeUs - right.timeUs)) checker.observe(event);
  return checker.conclude(1000) as CheckResult;
}

const kinds = (...history: Done[]) => [...new Set(check(...history).anomalies.map(({ kind }) => kind))];
const by = (process: number, done: Done): Done => ({ ...done, process });
const send = (offset: number, message: number): Done => ({ f: 'send', key: 'a', value: message, result: offset });
const poll = (...pairs: Pair[]): Done => ({ f: 'poll', result: { msgs: { a: pairs } } });
const assign = (from: number, committed: Value = {}): Done => ({
  f: 'assign',
  value: ['a'],
  result: { from: { a: from }, committed },
});
const finalPoll = (until: number, ...pairs: Pair[]): Done => ({
  ...poll(...pairs),
  f: 'final-poll',
  value: { until: { a: until } },
});

const THREE = [send(0, 10), send(1, 11), send(2, 12)];
const ALL = by(9, poll([0, 10], [1, 11], [2, 12]));

describe('the checker of logs', () => {
  it('accepts gaps, empty polls, unknown sends and a new start after an assign', () => {
    const result = check(
      send(5, 10),
      by(1, { ...send(0, 11), kind: 'info' }),
      by(2, { ...send(0, 12), kind: 'info' }),
      poll(),
      poll([5, 10]),
      poll([9, 11]),
      assign(0),
      poll([5, 10]),
    );
    expect(result).toMatchObject({ verdict: 'valid', facts: { 'polled messages': 2 } });
    expect(result.caveat).toBeUndefined();
  });

  it.each<[string, Done[]]>([
    ['inconsistent-offsets', [send(0, 10), by(1, send(0, 11))]],
    ['duplicate', [send(0, 10), poll([0, 10], [1, 10])]],
    ['unsent-message', [send(0, 10), poll([0, 10], [1, 99])]],
    ['unsent-message', [poll([0, 10]), send(0, 10)]],
    ['aborted-read', [{ ...send(0, 10), kind: 'fail' }, poll([0, 10])]],
    ['lost-write', [...THREE, poll([1, 11], [2, 12])]],
    ['poll-skip', [...THREE, poll([0, 10], [2, 12]), ALL]],
    ['poll-skip', [...THREE, poll([0, 10]), poll(), { f: 'poll', kind: 'fail' }, assign(1), poll([2, 12]), ALL]],
    ['nonmonotonic-poll', [...THREE, poll([0, 10], [1, 11], [1, 11])]],
    ['nonmonotonic-poll', [...THREE, poll([0, 10], [1, 11]), poll([0, 10])]],
    ['nonmonotonic-send', [send(1, 10), send(0, 11)]],
    ['committed-too-far', [...THREE, poll([0, 10]), assign(1, { a: 2 }), ALL]],
    ['unseen', [...THREE, finalPoll(2, [0, 10], [1, 11])]],
  ])('finds %s (%#)', (kind, history) => {
    expect(kinds(...history)).toEqual([kind]);
  });

  it('lets a client poll from the start again after its crash', () => {
    expect(kinds(...THREE, poll([0, 10], [1, 11]), { f: 'crash' }, poll([0, 10]))).toEqual([]);
  });

  it('tells an anomaly with its operations', () => {
    const { summary, anomalies } = check(...THREE, by(1, poll([0, 10])), by(1, poll([2, 12])), ALL);
    expect(summary).toBe(
      'The logs are wrong (1 poll-skip): process 1 polled offset 2 of key a after offset 0, and so skipped message 11 at offset 1.',
    );
    expect(anomalies[0]?.story).toEqual([
      '1.000 s to 1.500 s: process 0 sent message 11 to key a and got offset 1.',
      '3.000 s to 3.500 s: process 1 polled key a and got message 10 at offset 0.',
      '4.000 s to 4.500 s: process 1 polled key a and got message 12 at offset 2. This is the violation.',
    ]);
    expect(anomalies[0]?.operations.map(({ invokeUs }) => invokeUs)).toEqual([1e6, 3e6, 4e6]);
  });

  it('shows of a long poll the messages around the violation', () => {
    const pairs = Array.from({ length: 40 }, (_, offset): Pair => [offset, offset]);
    const sends = pairs.map(([offset]) => send(offset, offset));
    expect(check(...sends, poll(...pairs.filter(([offset]) => offset !== 20))).anomalies[0]?.story[1]).toContain(
      '…, [17, 17], [18, 18], [19, 19], [21, 21], [22, 22], [23, 23], … (39 messages)',
    );
  });

  it('accepts a committed offset that is too low, the next one, or that of a poll still under way', () => {
    for (const a of [-1, 0, 1]) expect(kinds(...THREE, poll([0, 10]), assign(1, { a }), ALL)).toEqual([]);
    expect(kinds(...THREE, { ...ALL, overlaps: 1 }, assign(0, { a: 2 }))).toEqual([]);
  });

  it('says that it does not judge committed offsets after a poll with an unknown outcome', () => {
    expect(check(...THREE, by(1, { f: 'poll', kind: 'info' }), assign(0, { a: 2 }), ALL)).toMatchObject({
      caveat: 'warning',
      summary: expect.stringContaining('Not checked: 1 committed offset'),
    });
  });

  it('allows lateness, unless all final polls are over', () => {
    expect(check(...THREE, poll([0, 10]), poll())).toMatchObject({ verdict: 'valid', caveat: 'warning' });
    expect(check(...THREE, finalPoll(2, [0, 10]), ALL).verdict).toBe('valid');
    expect(check(...THREE, ALL, { ...finalPoll(2), kind: 'fail' }).caveat).toBe('warning');
    expect(check(...THREE, finalPoll(2, [0, 10]), { ...finalPoll(3), kind: 'fail' }).verdict).toBe('unknown');
  });

  it('does not pass a history in which a kind of request never worked', () => {
    const five = (done: Done) => [1, 2, 3, 4, 5].map((process) => by(process, done));
    const committing = (commit: string): Done => ({ f: 'poll', result: { msgs: { a: [[1, 10]] }, commit } });
    expect(check(...THREE)).toMatchObject({ verdict: 'unknown', reason: 'thin-evidence' });
    expect(check(...THREE, poll()).verdict).toBe('unknown');
    expect(check(...THREE, ALL, ...five({ ...assign(0), kind: 'fail' })).verdict).toBe('unknown');
    expect(check(send(1, 10), ...five(committing('not-supported'))).verdict).toBe('unknown');
    expect(check(send(1, 10), committing('ok'), ...five(assign(0))).caveat).toBe('warning');
    expect(check(send(1, 10), committing('ok'), ...five(assign(0, { a: 1 }))).caveat).toBeUndefined();
  });

  it('names an answer that it cannot read, and concludes no loss from it', () => {
    expect(check(...THREE, { f: 'poll', result: { msgs: { a: [['0', 10]] } } }, poll([2, 12]))).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('the poll of process 0 at 3.000 s'),
    });
  });

  it('never throws on an answer', () => {
    const json = fc.jsonValue({ maxDepth: 3 }).map((value) => value as Value);
    const result = fc.oneof(
      json,
      json.map((a) => ({ msgs: { a }, from: a, committed: { a }, commit: a })),
      json.map((a) => [[':poll', { a: [a, [0, a]] }]]),
      json.map((a) => [
        [':send', a, a],
        [':poll', a],
      ]),
    );
    const asked = fc.constantFrom(send(0, 1), poll(), assign(0), finalPoll(1), { f: 'txn', value: [[':send', 1, 1]] });
    const history = fc.array(fc.tuple(asked, result).map(([done, result]): Done => ({ ...done, result })));
    fc.assert(
      fc.property(history, (each) => check(...each).summary.endsWith('.')),
      { numRuns: sized(200, 5000) },
    );
  });
});

type Event =
  | { readonly process: number; readonly sent: Pair; readonly fails: boolean }
  | { readonly process: number; readonly pairs: readonly Pair[] };

/** A direct and slow implementation of the rules, to compare the checker with. */
function dumbTwin(history: readonly Event[]): string[] {
  const sends = history.filter((event) => 'sent' in event);
  const acknowledged = sends.filter(({ fails }) => !fails);
  const polls = history.filter((event) => 'pairs' in event);
  const polled = polls.flatMap(({ pairs }) => pairs);
  const known = [...acknowledged.map(({ sent }) => sent), ...polled];
  const neighbours = (offsetsOf: (process: number) => number[]) =>
    [0, 1].map(offsetsOf).flatMap((offsets) => offsets.slice(1).map((after, at) => [offsets[at] ?? 0, after] as const));
  const read = neighbours((one) =>
    polls.flatMap(({ process, pairs }) => (process === one ? pairs.map(([at]) => at) : [])),
  );
  const written = neighbours((one) => acknowledged.flatMap(({ process, sent }) => (process === one ? [sent[0]] : [])));
  const firstPoll = (message: Value) =>
    history.findIndex((each) => 'pairs' in each && each.pairs.some(([, it]) => it === message));
  const sendOf = (message: Value) => history.findIndex((each) => 'sent' in each && each.sent[1] === message);
  const isSentInTime = (message: Value) => sendOf(message) >= 0 && sendOf(message) < firstPoll(message);
  return Object.entries({
    'inconsistent-offsets': known.some((one) => known.some((other) => one[0] === other[0] && one[1] !== other[1])),
    duplicate: known.some((one) => known.some((other) => one[0] !== other[0] && one[1] === other[1])),
    'unsent-message': polled.some(([, message]) => !isSentInTime(message)),
    'aborted-read': sends.some(({ fails, sent }) => fails && isSentInTime(sent[1])),
    'lost-write': acknowledged.some(({ sent }) => firstPoll(sent[1]) < 0 && polled.some(([at]) => at >= sent[0])),
    'poll-skip': read.some(([before, after]) => known.some(([at]) => before < at && at < after)),
    'nonmonotonic-poll': read.some(([before, after]) => after <= before),
    'nonmonotonic-send': written.some(([before, after]) => after <= before),
  }).flatMap(([kind, isSo]) => (isSo ? [kind] : []));
}

describe('the checker of logs and its dumb twin', () => {
  it('find the same kinds of anomalies', () => {
    const process = fc.nat(1);
    const shift = fc.constantFrom(0, 0, 0, 0, 0, 1, -1, -2);
    const pair = fc.tuple(fc.nat(4), shift).map(([message, by]): Pair => [2 * message + by, message]);
    const drawn = fc.oneof(
      fc.record({ process, shift, fails: fc.constantFrom(false, false, false, true) }),
      fc.record({ process, pairs: fc.array(pair, { maxLength: 3 }) }),
    );
    const seen = new Set<string>();
    fc.assert(
      fc.property(fc.array(drawn, { maxLength: 8 }), (events) => {
        let message = 0;
        const history = events.map(
          (each): Event => ('pairs' in each ? each : { ...each, sent: [2 * message + each.shift, message++] }),
        );
        const done = history.map((each) =>
          by(
            each.process,
            'pairs' in each
              ? poll(...each.pairs)
              : { ...send(each.sent[0], each.sent[1] as number), kind: each.fails ? 'fail' : 'ok' },
          ),
        );
        const expected = dumbTwin(history);
        for (const kind of expected) seen.add(kind);
        expect(kinds(...done)).toEqual(expected);
      }),
      { numRuns: sized(1000, 30_000) },
    );
    expect(seen.size).toBe(8);
  });
});
