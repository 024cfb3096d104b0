import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { saveLog } from '../../../src/backends/saved-log.js';
import { type ComparedRun, compareWithValidRuns } from '../../../src/campaign/unusual/compare.js';
import { SignsObserver } from '../../../src/campaign/unusual/observer.js';
import { signOfFunction, signOfLine } from '../../../src/campaign/unusual/signs.js';
import { type LoggedLineKind, readEventsToViolation } from '../../../src/campaign/unusual/stored-signs.js';
import { addSigns, emptyTally, TALLY_LIMITS } from '../../../src/campaign/unusual/tally.js';
import { renderUnusual } from '../../../src/results/report/unusual-text.js';
import { RunFolder } from '../../../src/results/store/results.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import type { SignTallies, SignTally, UnusualFindings } from '../../../src/results/store/unusual.js';
import { strongestSignsOf } from '../../../src/results/words/describe-unusual.js';

const failure = { rule: 'stale-read', checker: 'linearizability' };
const sign = (line: string) => signOfLine(line) as string;

/** @param had by log line, or by any other sign: how many runs had it, and how often at most */
function tally(runs: number, had: Record<string, [runs: number, most?: number]> = {}): SignTally {
  const entries = Object.entries(had).map(([text, own]) => [/^(F |--)/.test(text) ? text : sign(text), own] as const);
  return {
    ...emptyTally(),
    runs,
    faults: { cut: 3 * runs },
    had: Object.fromEntries(entries.map(([key, [times]]) => [key, times])),
    most: Object.fromEntries(entries.map(([key, [, most = 1]]) => [key, most])),
  };
}

function logged(seconds: number, text: string, times = 1): LoggedLineKind {
  const first = { node: 'n2', number: 7, timeUs: seconds * 1e6, text };
  return {
    sign: sign(text),
    first,
    times,
    ...(seconds < 1 ? { calmTimes: times } : { calmTimes: 0, firstLater: first }),
  };
}

/** Of a run with a cut from 1 s to 2 s, and a kill at 20 s. */
function compared(
  lines: LoggedLineKind[],
  tallies: Partial<SignTallies>,
  more: Partial<ComparedRun & ComparedRun['events']> = {},
) {
  const faults = [
    { kind: 'cut', fromUs: 1e6, toUs: 2e6 },
    { kind: 'kill', fromUs: 20e6, toUs: 21e6 },
  ];
  const events = { lines, faults, entries: more.entries ?? [] };
  return compareWithValidRuns(
    { failure, events, drawn: {}, kept: [], ...more },
    addSigns(undefined, tallies),
  ) as UnusualFindings;
}

const textsOf = (unusual: UnusualFindings) => strongestSignsOf(unusual).map(({ text }) => text);

describe('the kind of a line', () => {
  it.each([
    ['12:00:01 n1 leads term 7', '13:15:59 n2 leads term 12'],
    ['sent azE= to 10.0.0.1:80 as fjFyEjcK', 'sent dGhlIGtleSBpcyBoZXJl to 10.0.0.2:81 as yrzKKRBu'],
    ['ignoring context:"ڣ k\\xaf\\x06remove" at 9', 'ignoring context:"\\xba\\"ݣ\\x03add" at 7'],
    ['ignoring context:"ڣᷱremove" at 9', 'ignoring context:"ݣkadd" at 7'],
    ["bad record b'\\x00kq' in log", "bad record b'zr\\xfe' in log"],
    ['voters [Voter n1]', 'voters [Voter n1, Voter n2]'],
    [
      '{"level":"warn","msg":"lost peer","peer":"left","error":"EOF"}',
      'level=warn msg="lost peer" error="i/o timeout"',
    ],
    ['[Peer[id=1](plain=off)] WARN org.example.quorum.Leader - gone', '[main] WARN org.example.quorum.Leader - gone'],
  ])('is the same for %s and %s', (one, other) => {
    expect(signOfLine(one)).toMatch(/\w{4}/);
    expect(signOfLine(one)).toBe(signOfLine(other));
  });

  it('differs by a word, the level or an error that is not of the network, and a stack has none', () => {
    const lines = ['vote granted', 'vote refused', 'WARN vote refused', 'WARN vote refused error="bad checksum"'];
    expect(new Set(lines.map(signOfLine)).size).toBe(4);
    expect(['\tat Store.put(Store.java:3)', '12 34'].map(signOfLine)).toEqual([undefined, undefined]);
  });
});

describe('a failing run', () => {
  it('has its new, rare and flooding lines listed, earliest first, and no common ones', () => {
    const valid = tally(40, { 'ignoring old snapshot': [4, 2], 'rolled back': [1], retrying: [30, 20], elected: [40] });
    const lines = [logged(5, 'bad header'), logged(3, 'ignoring old snapshot', 1100), logged(4, 'rolled back')];
    const common = [logged(1.5, 'retrying', 120), logged(1.5, 'elected')];
    const failing = [
      { failure, tally: tally(1, { 'bad header': [1], 'rolled back': [1], 'ignoring old snapshot': [1] }) },
    ];
    const unusual = compared([...lines, ...common], { valid, failing });
    expect(textsOf(unusual)).toEqual(['ignoring old snapshot', 'rolled back', 'bad header']);
    expect(renderUnusual(unusual, 200).split('\n').slice(0, 2)).toEqual([
      '  What is unusual. Compared with 40 valid runs.',
      '   - 3.000 s: n2 logs “ignoring old snapshot”, the first of 1,100 times; at most 2 times in a valid run',
    ]);
  });

  it('ranks last what came before any fault, with a fault that valid runs lack, or in no other failing run', () => {
    const lines = [
      logged(0.5, 'tiny cache'),
      logged(3, 'bad header'),
      logged(4, 'slow disk'),
      logged(22, 'recovering'),
    ];
    const failing = [{ failure, tally: tally(3, { 'bad header': [3], 'slow disk': [1], recovering: [3] }) }];
    const unusual = compared(lines, { valid: tally(20), failing });
    expect(unusual.signs?.map(({ text, doubt }) => [text, doubt])).toEqual([
      ['bad header', undefined],
      ['recovering', 'fault'],
      ['tiny cache', 'calm'],
      ['slow disk', 'once'],
    ]);
    expect(renderUnusual(unusual)).not.toMatch(/recovering|tiny|slow/);
    expect(renderUnusual(compared([logged(22, 'recovering')], { valid: tally(20) }), 200)).toMatch(
      /no line or function stands out\.\n.*recovering.* This may be normal after any kill: the valid runs had too few faults of that kind to rule that out\.$/,
    );
  });

  it('has no new line where valid runs have many words in one place, or too many kinds to keep', () => {
    const fruits = ['apple', 'pear', 'plum', 'fig'].map((key) => [`stored key ${key}`, [1]]);
    expect(textsOf(compared([logged(3, 'stored key lime')], { valid: tally(9, Object.fromEntries(fruits)) }))).toEqual(
      [],
    );
    const had = Object.fromEntries(Array.from({ length: TALLY_LIMITS.kindsOfLine + 9 }, (_, at) => [`L ${at}`, 1]));
    const { valid } = addSigns(undefined, { valid: { ...tally(9), had } });
    expect(Object.keys(valid.had)).toHaveLength(TALLY_LIMITS.kindsOfLine);
    expect(renderUnusual(compared([logged(3, 'bad header')], { valid }), 200)).toMatch(
      /stands out\. The logs have too many/,
    );
  });

  it('has the new functions of one moment as one sign', () => {
    const entries = ['kv::get', 'kv::rewind(int)', 'kv::drop', 'kv::retry'].map((name, at) => ({
      name,
      node: 'n1',
      source: `kv.cc:${at}`,
      timeUs: at < 3 ? 3e6 + at : 4e6,
    }));
    const unusual = compared([], { valid: tally(9, { [signOfFunction('kv::get')]: [9] }) }, { entries });
    expect(renderUnusual(unusual).split('\n').slice(1)).toEqual([
      '   - 3.000 s: n1 enters `kv::rewind` (kv.cc:1), `kv::drop`; in no valid run',
      '   - 4.000 s: n1 enters `kv::retry` (kv.cc:3); in no valid run',
    ]);
  });

  it('says how little it was compared with, and prefers whole valid runs to the episodes of failing ones', () => {
    const lines = [logged(3, 'bad header')];
    expect(renderUnusual(compared(lines, {}))).toContain(
      'There is no valid run or episode to compare the failure with.',
    );
    const beginnings = { ...tally(1), episodes: 3 };
    expect(renderUnusual(compared(lines, { beginnings }), 200)).toContain(
      '3 valid episodes from before violations. That is a small sample',
    );
    const tainted = { ...beginnings, ...tally(1, { 'bad header': [1] }) };
    expect(textsOf(compared(lines, { beginnings: tainted, valid: tally(9) }))).toEqual([]);
    expect(textsOf(compared(lines, { beginnings: tainted, valid: tally(10) }))).toEqual(['bad header']);
  });

  it('says how much is new by chance, and does not call the episodes of failing runs valid runs', () => {
    const valid = tally(5, { retrying: [5, 4], 'slow disk': [1], 'late vote': [1], 'long queue': [1] });
    const beginnings = { ...tally(1, { retrying: [1, 6] }), episodes: 3 };
    expect(renderUnusual(compared([logged(3, 'retrying', 900)], { valid, beginnings }), 200).split('\n')).toEqual([
      '  What is unusual. Compared with 5 valid runs and 3 valid episodes from before violations. Even a valid run has about 1 line or function that no other run has, so a difference may be chance.',
      '   - 3.000 s: n2 logs “retrying”, the first of 900 times; at most 6 times in a valid run or episode',
    ]);
  });

  it('names the drawn options that all failing runs share, or that shrinking could not reset', () => {
    const valid = tally(50, { '--preVote=true': [5], '--reads=log': [40] });
    const failing = [{ failure, tally: tally(4, { '--preVote=true': [4], '--reads=log': [4] }) }];
    const drawn = { preVote: 'true', reads: 'log', election: '37ms', batch: '900' };
    expect(renderUnusual(compared([], { valid, failing }, { drawn, kept: ['election'] }), 200).split('\n')).toEqual([
      '  All 4 runs whose first failure was this one used `--pre-vote true`, but only 5 of 50 valid runs did.',
      '  Shrinking could not reset `--election 37ms`. The failure needs this option, or the timing that it causes.',
    ]);
    expect(compared([], { valid }, { drawn })).toBeUndefined();
  });
});

describe('the signs of a run that fails in its third episode', () => {
  function concluded(checker: string): Partial<SignTallies> {
    const observer = new SignsObserver();
    const loop = Array.from({ length: 30 }, (_, at): [number, string] => [1.5 + at / 10, 'sending again']);
    const lines: [number, string][] = [[0.5, 'elected'], [2.5, 'bad header'], ...loop, [9, 'giving up']];
    observer.onLog('n1', { isCutOff: false, lines: lines.map(([seconds, text]) => ({ text, timeUs: seconds * 1e6 })) });
    for (const number of [1, 2, 3]) observer.onEpisodeEnd(number * 1e6, { cut: { injected: 9, confirmed: number } });
    const anomaly = { kind: 'stale-read', title: '', story: [], operations: [], fromUs: 2.8e6, toUs: 5e6 };
    const checks = [{ checker, verdict: 'invalid', summary: '', facts: {}, anomalies: [anomaly] }];
    const record = { verdict: 'invalid', checks, options: { systemOptions: {} } } as unknown as RunRecord;
    return observer.conclude(record, { ...failure, checker });
  }

  it('count as valid up to the second, and as failing up to the violation', () => {
    const { valid, beginnings, failing } = concluded('linearizability');
    expect(valid).toBeUndefined();
    expect(beginnings).toMatchObject({ episodes: 2, faults: { cut: 2 } });
    expect(Object.keys(beginnings?.had ?? {})).toEqual(['elected', 'sending again'].map(sign));
    expect(Object.keys(failing?.[0]?.tally.had ?? {})).toEqual(['elected', 'bad header', 'sending again'].map(sign));
  });

  it('do not count a line as valid that a stuck node goes on logging', () => {
    expect(Object.keys(concluded('livelock').beginnings?.had ?? {})).toEqual([sign('elected')]);
  });
});

it('a stored run is read up to its violation, without the last words of its crash', async () => {
  const folder = new RunFolder(mkdtempSync(join(tmpdir(), 'assay-signs-')));
  onTestFinished(() => rmSync(folder.path, { recursive: true, force: true }));
  const lines = ['bad header', 'panic: no such entry', 'peer is gone'].map((text, at) => ({ text, timeUs: at }));
  saveLog({ folder: folder.path }, 'n1', lines);
  const crash = { kind: 'crash', timeUs: 1, node: 'n1', cause: 'panic', reason: 'panic: no such entry', log: [] };
  folder.write('history.ndjson', `${JSON.stringify(crash)}\n`);
  const events = await readEventsToViolation(folder, { options: { nodes: 1 } } as RunRecord, 1);
  expect(events.lines.map(({ first }) => first.text)).toEqual(['bad header']);
});
