import { expect, it } from 'vitest';
import { LIMITS } from '../../../../src/backends/lines/limits.js';
import { FloodWatch } from '../../../../src/backends/process/streams/flood-watch.js';

/** The watch's findings for a node that writes these numbers of lines and bytes, one pair per second. */
function findingsOf(seconds: readonly (readonly [lines: number, bytes: number])[], busy: number): string[] {
  let nowUs = 0;
  const watch = new FloodWatch('n1', { nowUs: () => nowUs }, LIMITS, () => () => busy);
  for (const [lines, bytes] of seconds) {
    nowUs += 1_000_000;
    watch.count(lines, bytes);
  }
  return watch.findings().map(({ text }) => text);
}

const steady = (lines: number, bytes: number) => Array.from({ length: 4 }, () => [lines, bytes] as const);

it('a flood is too many lines or bytes for two seconds', () => {
  expect(findingsOf(steady(60_000, 1e6), 0.5)).toEqual([
    expect.stringMatching(/^n1 floods its stdout: it wrote 120,000/),
  ]);
  expect(findingsOf(steady(10, 60e6), 0.5)).toHaveLength(1);
});

it('a chatty node floods only if the harness cannot keep up, and a quiet one never', () => {
  expect(findingsOf(steady(20_000, 2e6), 0.5)).toEqual([]);
  expect(findingsOf(steady(20_000, 2e6), 1)).toHaveLength(1);
  expect(findingsOf(steady(1000, 1e6), 1)).toEqual([]);
});

it('one burst is no flood', () => {
  expect(findingsOf([[80_000, 1e6], ...steady(100, 1000)], 0.5)).toEqual([]);
});
