import { expect, it } from 'vitest';
import { withoutTraceCheckers } from '../../../src/campaign/runs/perform-request.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { scheduleSchema } from '../../../src/results/store/schedule.js';
import { findingsOf, mixed, needingUpdate, run, spoiled } from './episode-loads.setup.js';
import { CATALOGUE, played } from './played.js';

const SHOWS = { rule: 'reads-need-update', checker: 'availability' };

it('the schedule of such a run gives the same operations', async () => {
  const again = await played(mixed.recorder.scheduled(mixed.record.options, SHOWS));
  const answers = ({ events }: typeof mixed) => events.filter(({ kind }) => ['ok', 'fail', 'info'].includes(kind));
  expect(answers(again)).toEqual(answers(mixed));
});

it('silence does not count against the evidence of a run', async () => {
  const options = run(['all', 'none'], { rate: 30 });
  const [first, silent] = options.nemeses as [RunOptions['nemeses'][0], RunOptions['nemeses'][0]];
  const nemeses = [first, { ...silent, options: { ...silent.options, duration: '2m' } }];
  const { record } = await played({ ...options, nemeses }, undefined, withoutTraceCheckers(CATALOGUE));
  expect(record.verdict, record.narrative.join(' ')).toBe('valid');
});

it.each([
  ['reads', 0],
  ['none', 0],
  ['reads', 4_000_000],
])('load=%s shows that leader, and so does the schedule (reads hang for %i µs)', async (load, hangsUs) => {
  const first = await played(run([load, 'all'], { recoveryMs: 30_000 }), undefined, needingUpdate({ hangsUs }));
  expect(findingsOf(first)).toEqual([SHOWS.rule]);
  expect(first.record.narrative[0]).toMatch(
    /^A healthy cluster served no read for [\d.]+ s, until a client sent an update\./,
  );

  const { schedule, ...options } = first.recorder.scheduled(first.record.options, SHOWS);
  const stored = scheduleSchema.parse(JSON.parse(JSON.stringify(schedule)));
  expect(findingsOf(await played({ ...options, schedule: stored }, undefined, needingUpdate({ hangsUs })))).toEqual([
    SHOWS.rule,
  ]);

  // The recovery makes its own reads, so the shrinker needs none after the fault.
  const [{ fromUs = 0, untilUs = 0 } = {}] = stored.faults;
  const operations = stored.operations?.filter(({ atUs }) => atUs < fromUs);
  const short = { ...options, timeLimitMs: Math.ceil((untilUs ?? 0) / 1000), schedule: { ...stored, operations } };
  expect(findingsOf(await played(short, undefined, needingUpdate({ hangsUs })))).toEqual([SHOWS.rule]);
});

it.each([9, 12, 14])('a cluster that serves nobody until %i s is not blamed for its reads', async (seconds) => {
  const slow = spoiled(({ f }, answer, { clock }) => {
    if (clock.nowUs() < 1_000_000 || clock.nowUs() > seconds * 1_000_000) return answer;
    return { type: f === 'read' ? 'fail' : 'info', error: 'busy', node: 'n1' };
  });
  const options = run(['reads'], { recoveryMs: 30_000 });
  const nemeses = options.nemeses.map((each) => ({ ...each, options: { ...each.options, interval: '500ms' } }));
  const result = await played({ ...options, nemeses }, undefined, slow);
  expect(result.record.counts.fail).toBeGreaterThan(50);
  expect(findingsOf(result)).toEqual([]);
});

it('failed reads of keys that nobody has written are not taken for that bug', async () => {
  const strict = spoiled(({ f }, answer) =>
    f === 'read' && answer.type === 'ok' && answer.value === null ? { type: 'fail', error: 'no such key' } : answer,
  );
  expect(findingsOf(await played(run(['all', 'reads', 'reads']), undefined, strict))).not.toContain(SHOWS.rule);
});
