/**
 * count-tests.mjs RESULTS FOLDER: reads the results that Vitest wrote as JSON, and prints the numbers of tests that passed,
 * failed and were skipped. In the folder, it appends to `failures` the first line of each failure, to `file-times` the
 * seconds of each file, and to `waiting` the number of tests of other turns, which do not count as skipped.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { currentTurn } from '../.tooling/turn.mjs';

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

const now = currentTurn();
let waiting = 0;
for (const { fullName, status } of testResults.flatMap(({ assertionResults }) => assertionResults)) {
  const turns = new Set(fullName.match(/(?<=\[turn )\d(?=\])/g));
  if (turns.size > 1) failures.push(`${fullName}: no commit runs this test, because its suite has another turn`);
  // A file that changed has run the tests of other turns too.
  const hasRun = status === 'passed' || status === 'failed';
  if (now !== 'all' && !hasRun && [...turns].some((turn) => turn !== now)) waiting++;
}

append('failures', failures.slice(0, 40));
append(
  'file-times',
  testResults.map(({ name, startTime, endTime }) => `${Math.round((endTime - startTime) / 1000)} ${relative('.', name)}`),
);
if (waiting > 0) append('waiting', [`${waiting} tests`]);
console.log(numPassedTests, failures.length, numPendingTests + numTodoTests - waiting);
