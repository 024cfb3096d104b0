import { expect, it } from 'vitest';
import { affordableWarning, namesCoveredBy } from '../../../src/campaign/planner/follow-ups/follow-warnings.js';
import type { RunWithWarning } from '../../../src/campaign/runs/run-summary.js';
import { sumOfSources } from '../../../src/results/store/sources.js';

const lead = (kind: string, atUs: number, sign?: string) => ({ kind, atUs, sign }) as RunWithWarning;

/**
 * The lead that is followed after continuations have done this much work, and two other sources 100 together. Repeating a
 * run takes as much work as the lead has microseconds.
 */
function chosen(work: number, tried: Record<string, number>, leads: RunWithWarning[]): RunWithWarning | undefined {
  const bySource = { warnings: { work }, one: { work: 60 }, other: { work: 40 } };
  return affordableWarning(sumOfSources([{ bySource, tried }]), leads, ({ atUs }) => atUs)?.warned;
}

it.each([
  [30, 5, true],
  [31, 0, false],
  [5, 6, true],
  [6, 6, false],
])('at %i percent of the other work, a kind with %i tries is followed: %s', (work, tries, isFollowed) => {
  expect(chosen(work, { digest: tries }, [lead('digest', 1)]) !== undefined).toBe(isFollowed);
});

it('an error is followed once, and all errors take turns with the warnings as one kind', () => {
  const [old, fresh, warning] = [lead('error', 1, 'old'), lead('error', 2, 'fresh'), lead('BecomeLeader', 3)];
  const tried = { error: 1, 'error: old': 1 };
  expect(chosen(0, tried, [old])).toBeUndefined();
  expect(chosen(0, tried, [old, fresh])).toBe(fresh);
  expect(chosen(0, tried, [old, fresh, warning])).toBe(warning);
});

it('an error is followed only if repeating its run fits into the smaller share, and a warning whatever it costs', () => {
  const [cheap, costly, warning] = [lead('error', 3, 'early'), lead('error', 4, 'late'), lead('BecomeLeader', 90)];
  expect(chosen(2, {}, [cheap])).toBe(cheap);
  expect(chosen(2, {}, [costly])).toBeUndefined();
  expect(chosen(2, { BecomeLeader: 1 }, [costly, warning])).toBe(warning);
});

it('one continuation counts for all the errors after its crash, and not for those after another', () => {
  const crash = (atUs: number, sign: string) => lead('harmful crash', atUs, sign);
  const [empty, broken, other] = [crash(1, 'empty file'), crash(1, 'broken file'), crash(2, 'wrong checksum')];
  const all = [empty, broken, other, lead('error', 1, 'lost lease'), { ...crash(1, 'no index'), node: 'n2' }];
  const names = namesCoveredBy(empty, all);
  expect(names).toEqual(['harmful crash', 'harmful crash: empty file', 'harmful crash: broken file']);
  expect(chosen(0, Object.fromEntries(names.map((name) => [name, 1])), [broken, other])).toBe(other);
});
