import { describe, expect, it } from 'vitest';
import { brief, imported } from './import.js';

const invoke = (process: number, f: string, more: object = {}) => ({ kind: 'invoke', process, f, ...more });
const ok = (process: number, f: string, value: unknown, more: object = {}) => ({
  kind: 'ok',
  process,
  f,
  value,
  ...more,
});
const fail = (process: number, f: string, error: string) => ({ kind: 'fail', process, f, error });
const info = (process: number, f: string, error: string) => ({ kind: 'info', process, f, error });

describe('EDN maps', () => {
  it('are read one per line, several per line, in a vector, in a list, or with tags', () => {
    const one = '{:process 0, :type :invoke, :f :write, :value 3}';
    const other = '{:process 0, :type :ok, :f :write, :value 3, :time 12}';
    const expected = [invoke(0, 'write', { value: 3 }), ok(0, 'write', 3)];
    for (const text of [
      `${one}\n${other}\n`,
      `; a comment {\n[${one}\n ${other}]`,
      `(${one} ${other})`,
      `#jepsen.history.History [#jepsen.history.Op${one} #jepsen.history.Op${other}]`,
      `\ufeff[\n  ${one}, #_ {:type :none}\n  ${other.replaceAll(', ', ',\n')}\n]\n`,
    ]) {
      expect(brief(imported(text)), text).toEqual(expected);
      expect(brief(imported(text, { size: 1 })), text).toEqual(expected);
    }
  });

  it('may write a compare-and-set of one of several objects as [key expected new]', () => {
    const text = `
      {:process 0 :type :invoke :f :write :value [:a 1]}
      {:process 0 :type :ok :f :write :value [:a 1]}
      {:process 0 :type :invoke :f :cas :value [:a 1 2]}
      {:process 0 :type :ok :f :cas :value [:a 1 2]}`;
    expect(brief(imported(text)).filter((event) => 'kind' in event && event.kind === 'invoke')).toEqual([
      invoke(0, 'write', { key: ':a', value: 1 }),
      invoke(0, 'cas', { key: ':a', value: [1, 2] }),
    ]);
  });

  it('with :final? are final reads', () => {
    const text = `{:process 0 :type :invoke :f :read :value nil :final? true}
      {:process 0 :type :ok :f :read :value 3 :final? true}`;
    expect(brief(imported(text))).toEqual([invoke(0, 'final-read'), ok(0, 'final-read', 3)]);
  });

  it('of the nemesis are skipped and counted, and a client continues as a new process after an unknown outcome', () => {
    const history = imported(`
      {:process :nemesis :type :info :f :start :value nil}
      {:process 3 :type :invoke :f :write :value 1}
      {:process 3 :type :info :f :write :value 1 :error :timeout}
      {:process 3 :type :invoke :f :read :value nil}
      {:process 3 :type :ok :f :read :value 1}`);
    const events = brief(history);
    expect(events.slice(0, 2)).toEqual([invoke(3, 'write', { value: 1 }), info(3, 'write', ':timeout')]);
    expect(events.slice(2)).toEqual([{ ...invoke(1_000_000_000, 'read') }, { ...ok(1_000_000_000, 'read', 1) }]);
    expect(history.notes.join()).toContain('1 record of the nemesis');
  });

  it('follow Knossos in their other reading: a failed cas did not happen, and a read of nil gives no information', () => {
    const text = `
      {:process 0 :type :invoke :f :cas :value [1 2]}
      {:process 0 :type :fail :f :cas :value [1 2]}
      {:process 0 :type :invoke :f :read :value nil}
      {:process 0 :type :ok :f :read :value nil}`;
    expect(brief(imported(text, { otherwise: ['failedCas', 'nilRead'] }))).toEqual([
      invoke(0, 'cas', { value: [1, 2] }),
      fail(0, 'cas', 'failed'),
      invoke(0, 'read'),
      fail(0, 'read', 'nil-read'),
    ]);
    const [, mismatch, , read] = brief(imported(text, { failedCas: 'mismatch', nilRead: 'nothing' }));
    expect([mismatch, read]).toEqual([fail(0, 'cas', 'cas-mismatch'), ok(0, 'read', null)]);
  });

  it('have pairs [key value] if a read has [key nil] or a cas has [key [a b]]', () => {
    const text = `
      {:process 0 :type :invoke :f :write :value [7 1]}
      {:process 0 :type :ok :f :write :value [7 1]}
      {:process 0 :type :invoke :f :read :value [7 nil]}
      {:process 0 :type :ok :f :read :value [7 1]}
      {:process 0 :type :invoke :f :cas :value ["7" [1 2]]}
      {:process 0 :type :ok :f :cas :value ["7" [1 2]]}`;
    expect(brief(imported(text))).toEqual([
      invoke(0, 'write', { key: '7', value: 1 }),
      ok(0, 'write', 1, { key: '7' }),
      invoke(0, 'read', { key: '7' }),
      ok(0, 'read', 1, { key: '7' }),
      // The text "7" is another key than the number 7.
      invoke(0, 'cas', { key: '7 (string)', value: [1, 2] }),
      ok(0, 'cas', [1, 2], { key: '7 (string)' }),
    ]);
    expect(brief(imported(text, { independent: false }))[0]).toEqual(invoke(0, 'write', { value: [7, 1] }));
    const alone = '{:process 0 :type :invoke :f :cas :value [1 2]}\n{:process 0 :type :ok :f :cas :value [1 2]}';
    expect(brief(imported(alone))[0]).toEqual(invoke(0, 'cas', { value: [1, 2] }));
  });

  it('may have key, expected and new value in one cas', () => {
    const text = `
      {:process 0 :type :invoke :f :read :value ["a" nil]}
      {:process 0 :type :ok :f :read :value ["a" 1]}
      {:process 0 :type :invoke :f :cas :value ["a" 1 2]}`;
    expect(brief(imported(text))[2]).toEqual(invoke(0, 'cas', { key: 'a', value: [1, 2] }));
  });

  it('of Porcupine have a field :key', () => {
    const text = '{:process 0, :type :invoke, :f :append, :key "0", :value "x 0 0 y"}';
    expect(brief(imported(text))).toEqual([invoke(0, 'append', { key: '0', value: 'x 0 0 y' })]);
  });

  it('of Elle are transactions, even without :f and :process', () => {
    const text =
      '{:index 0 :type :invoke :value [[:append 5 1] [:r 5 nil]]}\n{:type :ok :value [[:append 5 1] [:r 5 [1]]]}';
    expect(brief(imported(text))).toEqual([
      invoke(0, 'txn', {
        value: [
          ['append', 5, 1],
          ['r', 5, null],
        ],
      }),
      ok(0, 'txn', [
        ['append', 5, 1],
        ['r', 5, [1]],
      ]),
    ]);
  });

  it('whose values are micro-operations are transactions, whatever their :f is', () => {
    const transaction = { value: [['r', 1, null]] };
    const answer = [['r', 1, 7]];
    const write = { value: [['w', 0, 1]] };
    const expected = [invoke(0, 'txn', transaction), ok(0, 'txn', answer), invoke(0, 'txn', write)];
    for (const text of [
      // Jepsen's long fork.
      '{:process 0 :type :invoke :f :read :value [[:r 1 nil]]}{:process 0 :type :ok :f :read :value [[:r 1 7]]}{:process 0 :type :invoke :f :write :value [[:w 0 1]]}',
      '{:process 0 :type :invoke :f :txn :value [[:read 1 nil]]}{:process 0 :type :ok :f :txn :value [[:read 1 7]]}{:process 0 :type :invoke :f :txn :value [["write" 0 1]]}',
      '[{"process":0,"type":"invoke","f":"read","value":[["read",1,null]]},{"process":0,"type":"ok","f":"read","value":[["read",1,7]]},{"process":0,"type":"invoke","f":"write","value":[["write",0,1]]}]',
      '0 :invoke :read [[:r 1 nil]]\n0 :ok :read [[:r 1 7]]\n0 :invoke :write [[:w 0 1]]\n',
    ]) {
      expect(brief(imported(text)), text).toEqual(expected);
    }
  });

  it('that are malformed are rejected with line and column', () => {
    const good = '{:process 0 :type :invoke :f :read}';
    for (const [bad, message] of [
      ['{:process 1 :type :invoke :f}', /h, line 2, column 1: a map needs a value/],
      ['{:process 1 :type :begin :f :read}', /h, line 2, column 1: an operation's type is/],
      ['{:process 1 :f :read}', /h, line 2, column 1: an operation needs a type/],
      ['  "text" {}', /h, line 2, column 10: expected one operation here/],
      ['[1 :invoke]', /h, line 2, column 2: not an operation/],
      ['{:process 1 :type :ok :f :read}', /line 2.*process 1 has no open operation/],
      ['{:process 0 :type :ok :f :write}', /line 2.*invoked "read" in line 1, not "write"/],
      ['{:process 0 :type :invoke :f :read}', /line 2.*before its operation in line 1 has returned/],
      ['}', /line 2, column 1: this bracket was never opened/],
      [
        '{:process 1 :type :invoke :f :write :value "a',
        /line 2, column 1: the record that begins here is never closed/,
      ],
      [`{:process 1 :value ${'['.repeat(300)}`, /line 2, column 219: values are nested deeper/],
    ] as const) {
      expect(() => imported(`${good}\n${bad}\n${good}\n${good}`), bad).toThrow(message);
    }
  });

  it('that are cut off at the end are skipped with a note', () => {
    const { events, notes } = imported('[{:process 0 :type :invoke :f :read}\n {:process 0 :ty');
    expect(events).toHaveLength(1);
    expect(notes.join()).toContain('in line 2: it is cut off');
    expect(imported('[{:process 0 :type :invoke :f :read}\n').notes.join()).toContain('not closed');
  });
});

describe("lines of Jepsen's log", () => {
  it('are found among other lines, separated by tabs or spaces, after the time and name of the logger', () => {
    const { events, notes } = imported(
      [
        'INFO  jepsen.core - Worker 0 starting',
        'INFO  jepsen.util - 0\t:invoke\t:write\t3',
        '2014-05-20 12:00:01,123 INFO  jepsen.util - 0   :ok     :write  3',
        '1\t:invoke\t:cas\t[3 4]',
        '1\t:fail\t:cas\t[3 4]\r',
        ':nemesis\t:info\t:start\t"Cut off {:n1 #{:n2}}"',
        '2\t:invoke\t:read\tnil',
        '2\t:fail\t:read\t:timed-out',
        '3\t:invoke\t:write\t5',
        '3\t:info\t:write\t:timed-out',
        '4\t:invoke\t:read\tnil',
        '4\t:ok\t:read\tnil',
      ].join('\n'),
    );
    expect(brief({ events, notes })).toEqual([
      invoke(0, 'write', { value: 3 }),
      ok(0, 'write', 3),
      invoke(1, 'cas', { value: [3, 4] }),
      fail(1, 'cas', 'cas-mismatch'),
      invoke(2, 'read'),
      fail(2, 'read', ':timed-out'),
      invoke(3, 'write', { value: 5 }),
      info(3, 'write', ':timed-out'),
      invoke(4, 'read'),
      ok(4, 'read', null),
    ]);
    expect(notes.join()).toContain('1 line without an operation');
  });

  it('with a reason for a failed cas give no information about the register', () => {
    const text = '1\t:invoke\t:cas\t[3 4]\n1\t:fail\t:cas\t[3 4]\t[:unavailable "no leader"]\n';
    expect(brief(imported(text))[1]).toEqual(fail(1, 'cas', '[:unavailable "no leader"]'));
  });

  it('that are malformed are rejected, but an incomplete last line is skipped', () => {
    expect(() => imported('0\t:invoke\t:read\tnil\n0\t:ok\t:read\t[1\n')).toThrow(/line 2, column 1: the value/);
    const { events, notes } = imported('0\t:invoke\t:read\tnil\n0\t:ok\t:read\t[1');
    expect(events).toHaveLength(1);
    expect(notes.join()).toContain('the last line (2): it is cut off');
  });
});

describe('JSON operations', () => {
  it('are read from an array or from lines, without rounding long numbers', () => {
    const one = '{"index":0,"process":1,"type":"invoke","f":"write","value":9007199254740993}';
    const other = '{"index":1,"process":1,"type":"ok","f":"write","value":9007199254740993}';
    const value = '9007199254740993';
    for (const text of [`${one}\n${other}\n`, `[${one},\n${other}]`, `[\n  ${one}\n,\n${other}\n]\n`]) {
      expect(brief(imported(text))).toEqual([invoke(1, 'write', { value }), ok(1, 'write', value)]);
      expect(brief(imported(text, { size: 7 }))).toHaveLength(2);
    }
  });

  it('that are malformed are rejected with line and column', () => {
    expect(() => imported('[{"type":"invoke","f":"read"},\n {"type":"ok",,}]')).toThrow(/h, line 2, column 15: /);
  });
});

describe('files of one run', () => {
  const RUN = ['0 :invoke :cas [1 2]', '0 :fail :cas [1 2]', '1 :invoke :read nil', '1 :ok :read nil'];
  const maps = RUN.map((line) => {
    const [process, type, f, ...value] = line.split(' ');
    return `{:process ${process}, :type ${type}, :f ${f}, :value ${value.join(' ')}}`;
  });
  const log = (front: string) => RUN.map((line) => `${front}${line.replace(/ (?=[:n[])/g, '\t')}\n`).join('');

  it('have the same meaning of a failed cas and a read of nil in every format', () => {
    const otherwise = ['failedCas', 'nilRead'] as const;
    const expected = brief(imported(maps.join('\n'), { otherwise }));
    expect(expected[1]).toEqual(fail(0, 'cas', 'failed'));
    expect(expected[3]).toEqual(fail(1, 'read', 'nil-read'));
    for (const front of [
      '',
      '2026-03-02 10:00:00,100{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ',
      'INFO [2026-03-02 10:00:00,100] jepsen worker 0 - jepsen.util ',
    ]) {
      expect(brief(imported(log(front), { otherwise })), front).toEqual(expected);
    }
  });

  it('have another meaning in the logs of 2014', () => {
    const events = brief(imported(log('INFO  jepsen.util - '), { otherwise: ['failedCas', 'nilRead'] }));
    expect([events[1], events[3]]).toEqual([fail(0, 'cas', 'cas-mismatch'), ok(1, 'read', null)]);
  });
});

describe('errors in history.txt', () => {
  it.each([
    '{:type :timeout, :msg read timed out now}',
    '[:pg ERROR: duplicate key "lists_pkey"\n  Detail: Key (id)=(5) already exists.]',
    'java.net.SocketTimeoutException: {{{ ]',
    '"',
  ])('are printed as they are: %j', (error) => {
    const text = `0\t:invoke\t:cas\t[1 2]\n0\t:info\t:cas\t[1 2]\t${error}\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n`;
    expect(brief(imported(text))).toEqual([
      invoke(0, 'cas', { value: [1, 2] }),
      info(0, 'cas', error.split('\n')[0] as string),
      invoke(1, 'read'),
      ok(1, 'read', 1),
    ]);
  });

  it('may replace the value', () => {
    const text = '0\t:invoke\t:write\t1\n0\t:fail\t:write\tconnection refused [n1\n:nemesis\t:info\t:start\t[{(\n';
    expect(brief(imported(text))[1]).toEqual(fail(0, 'write', 'connection refused [n1'));
  });
});

describe("lines with a logger's time", () => {
  it.each(['2026-03-02 10:00:00,', '2026-03-02T10:00:00.', '2026-03-02\u00a010:00:00,', '[main] 10:00:00.'])(
    'are ordered by that time: %s',
    (time) => {
      const line = (ms: string, rest: string) => `${time}${ms} INFO ${rest}`;
      const lines = [
        line('100', '0 :invoke :read nil'),
        line('300', '0 :ok :read 1'),
        line('200', '1 :invoke :write 1'),
      ];
      expect(imported(lines.join('\n'), { order: 'times' }).events.map(({ timeUs }) => timeUs)).toEqual([
        0, 100_000, 200_000,
      ]);
    },
  );
});

describe('two runs in one log', () => {
  it('are rejected with the line at which the second begins', () => {
    const run = `INFO [2026-03-02 10:00:00,100] jepsen test runner - jepsen.core Relative time begins now
INFO [2026-03-02 10:00:00,110] jepsen worker 0 - jepsen.util 0\t:invoke\t:read\tnil
INFO [2026-03-02 10:00:00,120] jepsen worker 0 - jepsen.util 0\t:ok\t:read\tnil
`;
    expect(brief(imported(run))).toHaveLength(2);
    expect(() => imported(run + run)).toThrow(
      /line 4, column 1: a second run begins here; the first one began with line 2/,
    );
  });
});

describe('records without a field "process"', () => {
  const record = (type: string, client: string, f = 'read') => `{"type":"${type}","f":"${f}",${client}}`;

  it('are read with another field for the client, and a note says which', () => {
    const client = '"client":"a"';
    const other = '"client":"b"';
    const history = imported(
      [record('invoke', client), record('invoke', other), record('ok', client), record('ok', other)].join('\n'),
    );
    expect(history.events.map((event) => 'process' in event && event.process)).toEqual([0, 1, 0, 1]);
    expect(history.notes.join()).toContain('"client" is used instead');
    expect(imported(record('invoke', '"pid":4')).events).toMatchObject([{ process: 4 }]);
  });

  it('belong to one client if they do not overlap, and a note says so', () => {
    const { notes } = imported([record('invoke', '"value":null'), record('ok', '"value":1')].join('\n'));
    expect(notes.join()).toContain('all operations are attributed to one client');
  });

  it('are rejected if no known field identifies the client; the error lists their fields', () => {
    const who = '"who":1';
    expect(() => imported([record('invoke', who), record('invoke', who)].join('\n'))).toThrow(
      /line 2, column 1: .*no "process" field tells their clients apart\. The record has the fields type, f, who/,
    );
  });
});

describe('a history without times', () => {
  const record = (type: string) => `{:process 0, :type :${type}, :f :write, :value 1}\n`;

  it('gets times one millisecond apart', () => {
    const { events, notes } = imported(record('invoke') + record('ok'));
    expect(events.map(({ timeUs }) => timeUs)).toEqual([1000, 2000]);
    expect(notes.join()).toContain('"0.012 s" is record 12');
  });

  it('keeps its order if only some records have a time', () => {
    const timed = record('invoke').replace('}', ', :time 5000000}');
    const { events } = imported(
      timed + record('ok') + record('invoke') + record('ok').replace('}', ', :time 5002000}'),
    );
    expect(events.map(({ timeUs }) => timeUs)).toEqual([0, 1, 2, 2.001]);
  });
});
