import { describe, expect, it } from 'vitest';
import { ENDLESS_INTERVAL, fitNemesesToNodes } from '../../../../src/campaign/drawing/fit-nemeses.js';
import { optionMsOf } from '../../../../src/campaign/drawing/option-space.js';
import { shortened } from '../../../../src/campaign/planner/clusters/run-sizes.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';

const runWith = (options: Record<string, string>) =>
  runOptions({ system: 'raft', nodes: 3, timeLimitMs: 1000, nemeses: [{ name: 'kill', options }] });

describe('the durations of a drawn run', () => {
  it('are read as the run reads them', () => {
    expect(['2s', '1.5m', '20ms', 30, 'any', undefined].map(optionMsOf)).toEqual([2000, 90_000, 20, 30, NaN, NaN]);
  });

  it.each([
    ['2s', '500ms'],
    ['1s', '1s'],
    [ENDLESS_INTERVAL, ENDLESS_INTERVAL],
  ])('leave room for a fault in one second: the interval %s becomes %s', (interval, fitted) => {
    expect(fitNemesesToNodes(runWith({ interval })).nemeses[0]?.options.interval).toBe(fitted);
  });

  it('shrink with the run, in any unit', () => {
    const [kill] = shortened(runWith({ duration: '2s', interval: '400ms' }), 500, 100).nemeses;
    expect(kill?.options).toEqual({ duration: '1000ms', interval: '200ms' });
  });
});
