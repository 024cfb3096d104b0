import { expect, test } from 'vitest';
import {
  check,
  type MutexInput,
  type MutexOutput,
  mutex,
  type Operation,
} from '../../../../src/checkers/linearizability-checker/index.js';

test('an explanation that runs out of time does not search for origins afterwards', () => {
  // The mutex is released twice in a row at the end. So many pairs come before that less than half of the list can be
  // reduced in time.
  const history: Operation<MutexInput, MutexOutput>[] = [];
  for (let at = 0; at < 60_000; at++) {
    history.push({
      input: { f: at % 2 === 0 ? 'acquire' : 'release' },
      output: true,
      call: 2 * at,
      return: 2 * at + 3,
    });
  }
  history.push({ input: { f: 'release' }, output: true, call: 200_000, return: 200_001 });
  // A fake clock on which each check of the time limit takes a millisecond. The limit is a little more than the verdict
  // alone needs.
  let looks = 0;
  const now = () => looks++;
  expect(check(mutex(), history, { now, explain: 0 }).verdict).toBe('illegal');
  const timeoutMs = looks + 10;
  looks = 0;
  const start = process.cpuUsage();
  const { verdict, partitions } = check(mutex(), history, { timeoutMs, now });
  expect(verdict).toBe('illegal');
  expect(partitions[0]?.violation?.minimal).toBe(false);
  const { user, system } = process.cpuUsage(start);
  // This takes about 1.5 s. If each operation were compared with every other, it would take more than 8 s.
  expect((user + system) / 1e6).toBeLessThan(5);
});
