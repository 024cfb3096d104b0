import { describe, expect, it } from 'vitest';
import { quoteLogLine, withoutJson } from '../../../../src/core/kernel/log-lines.js';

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
    expect(quoteLogLine(line)).toBe('“No primary s="W" attr=(term=3)”');
    expect(quoteLogLine('\u001b[31mno leader\u001b[0m\r')).toBe('“no leader”');
  });
});
