import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { PACKAGE_ROOT } from '../support/program.js';
import { replayed } from './shrink.setup.js';

const FIGURE_8 = readFileSync(join(PACKAGE_ROOT, 'test/scenarios/stories/figure_8.json'), 'utf8');

it('a schedule that Windows saved is played, and says so if its violation is gone', async () => {
  const fixed = FIGURE_8.replace(/"mutant": ?"[^"]+"/, '"retries": "true"').replaceAll('\n', '\r\n');
  const { stdout, exitCode } = await replayed(Buffer.from(`\ufeff${fixed}`, 'utf16le'));
  expect(stdout).toContain('This schedule did not lead to StateMachineSafety');
  expect(exitCode).toBe(0);
});

it.each([
  ['"fromUs"', '"from"', 'bug.json is not a schedule: schedule.faults.0.from, in line'],
  ['"n1"', '"n9"', 'fault 1 of the schedule (cut) names the node n9'],
  ['"fromUs"', '"lost": [], "fromUs"', 'has "lost", which only a power failure may have'],
  ['"format"', 'format', 'bug.json is not JSON'],
])('a schedule with %s changed to %s is refused', async (right, wrong, message) => {
  const { stderr, exitCode } = await replayed(FIGURE_8.replace(right, wrong));
  expect(stderr).toContain(message);
  expect(exitCode).toBe(254);
});
