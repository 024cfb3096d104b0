import { expect, it } from 'vitest';
import { printable } from '../../../../src/core/kernel/printable.js';

it.each([
  ['\x1b[2J\x07\x9b\u202e', '\\x1b[2J\\x07\\x9b\\u202e'],
  ['a\rb\r\n\tc', 'a\\x0db\n\tc'],
  ['::error::a\n  ::stop-commands::b', '\\x3a:error::a\n  \\x3a:stop-commands::b'],
  ['a ##[error]b ##vso[task.complete]', 'a \\x23#[error]b \\x23#vso[task.complete]'],
  ['::1 std::abort ## Title', '::1 std::abort ## Title'],
])('%j is printed as %j, and keeps its value in JSON', (text, printed) => {
  expect([printable(text), printable(text, 'styled'), printable(printed)]).toEqual([printed, printed, printed]);
  expect(JSON.parse(printable(JSON.stringify(text), 'json'))).toBe(text);
});

it('styled text keeps only the styles that Assay uses, and they hide no command', () => {
  expect(printable('\x1b[2m::error::a\x1b[8m\x1b[22m', 'styled')).toBe('\x1b[2m\\x3a:error::a\\x1b[8m\x1b[22m');
});
