import { describe, expect, it } from 'vitest';
import {
  isStackLine,
  quoteLogLine,
  readLogLine,
  summarizeLogLine,
  withoutJson,
} from '../../../../src/core/kernel/log-lines.js';

describe('a sentence for a headline', () => {
  it.each([
    ['It failed: {"code":11,"text":"no leader, yet"}.', 'It failed: (code=11, text=no leader, yet).'],
    ['a {"a": {"b": [1,2]}} and {"c":"3"} b', 'a (a=(b=[1, 2])) and (c="3") b'],
    ['It read {"a":1,"b… (40 in total), but more: no.', 'It read (a=1, b…) (40 in total), but more: no.'],
    ['status 500: {"error":"{\\"code\\":1}"}', 'status 500: (error=(code=1))'],
    ['n1 failed: : no space', 'n1 failed: no space'],
    ['It failed (error: :net-timeout)', 'It failed (error: net-timeout)'],
    ['std::bad_alloc in Set{1, 2} at "12:30"', 'std::bad_alloc in Set{1, 2} at "12:30"'],
  ])('%s', (sentence, expected) => {
    expect(withoutJson(sentence)).toBe(expected);
  });
});

describe('a quoted line of a log', () => {
  it('has the message of a line of JSON, and neither its time nor colours', () => {
    const line = '{"t":{"$date":"2030-01-02"},"s":"W","msg":"No primary","attr":{"term":3}}';
    expect(quoteLogLine(line)).toBe('“warn: No primary attr=(term=3)”');
    expect(quoteLogLine('\u001b[31mno leader\u001b[0m\r')).toBe('“no leader”');
  });

  it.each([
    [
      '{"level":"warn","ts":"2025-01-01T00:00:03.093Z","caller":"rafthttp/stream.go:436","msg":"lost a connection","local-member-id":"edd3","peer":"4241","error":"unexpected EOF"}',
      'warn: lost a connection peer=4241 error="unexpected EOF"',
    ],
    ['{"timestamp":"1","level":"ERROR","fields":{"message":"no log","index":3}}', 'error: no log index=3'],
    ['time=2025-01-01T00:00:00Z level=error msg="no \\"log\\"" index=3', 'error: no "log" index=3'],
    ['E0101 00:00:01.226000    17 raft.cc:88] no log at 3', 'error: no log at 3'],
    ['2025-01-01T00:00:01.446Z [WARN]  raft: no log: last-index=4 leader=', 'warn: raft: no log: last-index=4'],
    ['raft2025/01/01 00:00:08 INFO: 3 [commit: 11] restored snapshot', '3 [commit: 11] restored snapshot'],
    ['[2] 2025/01/01 00:00:39.242355 [DBG] [n2] Client connection created', '[n2] Client connection created'],
    ['[main] ERROR org.example.Peer - no quorum', 'error: org.example.Peer - no quorum'],
    ['7:M 01 Jan 2025 00:00:00.000 # no quorum', '# no quorum'],
    ['[NOT OK] commit 54 voters=(1 2 3)', '[NOT OK] commit 54 voters=(1 2 3)'],
    ['panic: log not found', 'panic: log not found'],
    ['term=3 index=4', 'term=3 index=4'],
    ['dropped CAkQAxgBIAUoADAAQABKChII from 3 key=azE= term=2', 'dropped … from 3 term=2'],
    [
      'no AppendEntriesRequestHandler in /var/lib/Raft/v2/LogStore',
      'no AppendEntriesRequestHandler in /var/lib/Raft/v2/LogStore',
    ],
  ])('%s says: %s', (line, told) => {
    expect(summarizeLogLine(line)).toBe(told);
  });

  it('keeps the message, the error and the short fields if not all fits', () => {
    const line = JSON.stringify({ msg: 'no log', path: '/a/long/path'.repeat(5), index: 3, error: 'not found' });
    expect(summarizeLogLine(line, 50)).toBe('no log index=3 error="not found" …');
  });

  it('has no caller that could steer a terminal', () => {
    const line = JSON.stringify({ msg: 'no log', caller: '\u001b[2Jraft.go:88' });
    expect(readLogLine(line).caller).toBeUndefined();
    expect(summarizeLogLine(line)).toMatch(/^no log \P{Cc}+$/u);
  });

  it.each([
    ['    2025-01-01T00:01:50.020Z [WARN]  agent.server.raft: failed to get previous log', false],
    ['    2025/01/01 00:01:50 [WARN] raft: Failed to get previous log', false],
    ['    at Server.listen (server.js:12:3)', true],
    ['\t/src/raft.go:88 +0x26', true],
  ])('is indented in %j, and part of a stack: %s', (line, isOfStack) => {
    expect(isStackLine(line)).toBe(isOfStack);
  });

  // A search in quadratic time would take minutes.
  it.each([
    ['dots', '.'.repeat(500_000)],
    ['JSON that was cut off in a string', `got {"body":"${'\\"k\\":1,'.repeat(100_000)}`],
  ])('is short even for a long line of %s', (_, line) => {
    expect(isStackLine(line)).toBe(false);
    expect(summarizeLogLine(line)).toHaveLength(201);
  });

  it('is read into its level, message, fields and caller', () => {
    expect(readLogLine('W0101 00:00:01.2 17 raft.go:88] slow disk took=3s')).toEqual({
      level: 'warn',
      message: 'slow disk',
      fields: [['took', '3s']],
      caller: 'raft.go:88',
    });
  });
});
