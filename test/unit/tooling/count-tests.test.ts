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

it('CI counts a file that does not load as failed', () => {
  const folder = temporaryFolder();
  const testResults = [
    file('a.test.ts', 'failed', [test('passes', 'passed'), test('fails', 'failed'), test('lacks Go', 'skipped')]),
    file('b.test.ts', 'failed', []),
  ];
  writeFileSync(join(folder, 'results.json'), JSON.stringify({ numPassedTests: 1, numPendingTests: 1, testResults }));
  const printed = execFileSync(process.execPath, ['.ci/count-tests.mjs', join(folder, 'results.json'), folder], {
    encoding: 'utf8',
  });
  expect(printed).toBe('1 2 1\n');
  expect(readFileSync(join(folder, 'failures'), 'utf8').split('\n')).toEqual([
    'a.test.ts: fails: wrong',
    'b.test.ts: cannot load',
    '',
  ]);
});
