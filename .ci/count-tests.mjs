/**
 * count-tests.mjs RESULTS FOLDER: reads the results that Vitest wrote as JSON, and prints the numbers of tests that passed,
 * failed and were skipped. In the folder, it appends to `failures` the first line of each failure, and to `file-times` the
 * seconds of each file.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

const [file, folder] = process.argv.slice(2);
if (folder === undefined) throw new Error('usage: count-tests.mjs RESULTS FOLDER');
const { numPassedTests, numPendingTests, numTodoTests = 0, testResults } = JSON.parse(readFileSync(file, 'utf8'));
const firstLine = (text = '') => text.trim().split('\n', 1)[0];
const append = (name, lines) => appendFileSync(join(folder, name), lines.map((line) => `${line}\n`).join(''));

const failures = testResults
  .filter(({ status }) => status === 'failed')
  .flatMap(({ name, message, assertionResults }) => {
    const tests = assertionResults.filter(({ status }) => status === 'failed');
    // A file that cannot be loaded fails without a test.
    if (tests.length === 0) return [`${relative('.', name)}: ${firstLine(message)}`];
    return tests.map((test) => `${relative('.', name)}: ${test.fullName}: ${firstLine(test.failureMessages[0])}`);
  });

append('failures', failures.slice(0, 40));
append(
  'file-times',
  testResults.map(({ name, startTime, endTime }) => `${((endTime - startTime) / 1000).toFixed(1)} ${relative('.', name)}`),
);
console.log(numPassedTests, failures.length, numPendingTests + numTodoTests);
