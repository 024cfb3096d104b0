import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../support/program.js';

const test = (fullName: string, status: string) => ({ fullName, status, failureMessages: ['wrong\n  at line'] });
const file = (name: string, status: string, assertionResults: object[]) => ({
  name: resolve(name),
  status,
  assertionResults,
  message: 'cannot load',
  startTime: 0,
  endTime: 2000,
});

it('CI counts a file that does not load and a test that no turn runs as failed, and a test of another turn as waiting', () => {
  const folder = temporaryFolder();
  const testResults = [
    file('a.test.ts', 'failed', [test('passes', 'passed'), test('fails', 'failed'), test('lacks Go', 'skipped')]),
    file('b.test.ts', 'failed', []),
    file('c.test.ts', 'passed', [test('later [turn 4]', 'skipped'), test('outer [turn 3] inner [turn 5]', 'skipped')]),
    file('changed.test.ts', 'passed', [test('runs now [turn 4]', 'passed')]),
  ];
  writeFileSync(join(folder, 'results.json'), JSON.stringify({ numPassedTests: 2, numPendingTests: 3, testResults }));
  const printed = execFileSync(process.execPath, ['.ci/count-tests.mjs', join(folder, 'results.json'), folder], {
    encoding: 'utf8',
    env: { ...process.env, ASSAY_TURN: '3' },
  });
  expect(printed).toBe('2 3 1\n');
  expect(readFileSync(join(folder, 'waiting'), 'utf8')).toBe('2 tests\n');
  expect(readFileSync(join(folder, 'failures'), 'utf8').split('\n')).toEqual([
    'a.test.ts: fails: wrong',
    'b.test.ts: cannot load',
    expect.stringContaining('no commit runs this test'),
    '',
  ]);
});
