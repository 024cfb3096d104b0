import { expect, it } from 'vitest';
import { withoutTraceCheckers } from '../../../src/campaign/runs/perform-request.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { nodesMostHitBy } from '../../../src/core/ports/faults.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { scheduleSchema } from '../../../src/results/store/schedule.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { CATALOGUE, played } from './played.js';

const STEP = { after: 'leader', until: 'next', duration: '1ms', interval: '1ms' };
const CUT = { name: 'partition', options: { ...STEP, shape: 'leader-minority' } };
const LAGGARDS = { name: 'partition', options: { ...STEP, shape: 'follower-minority' } };

function run(episodes: RunOptions['nemeses'][], others: Partial<RunOptions> = {}): RunOptions {
  const nemeses = episodes.flatMap((steps, episode) =>
    steps.map(({ name, options }, index) => ({
      name,
      options: { ...options, ...(index === 0 && { after: 'calm' }), episode: String(episode + 1) },
    })),
  );
  const load = { rate: 4, concurrency: 20, workloadOptions: { keys: '2' } };
  return runOptions({
    system: 'raft',
    nodes: 3,
    timeLimitMs: 1000,
    seed: 1,
    audits: true,
    nemeses,
    ...load,
    ...others,
  });
}

const faultsIn = (events: readonly RunEvent[]) => events.filter((event) => event.kind === 'fault');

const whole = await played(run([[CUT, CUT, CUT, CUT, CUT, CUT]]));

it('a cut moves from leader to leader without a gap, until each node has led', () => {
  expect(whole.record.verdict, whole.record.narrative.join(' ')).toBe('valid');
  const faults = faultsIn(whole.events);
  expect(faults.map(({ phase }) => phase).join(' ')).toBe(`inject ${'inject heal '.repeat(5)}heal`);
  const cutOff = faults.filter(({ phase }) => phase === 'inject').flatMap(({ fault }) => nodesMostHitBy(fault));
  expect(new Set(cutOff).size).toBe(3);
  expect(cutOff.filter((node, index) => node === cutOff[index - 1])).toEqual([]);
});

it('several leaders of an episode get updates once they are cut off', () => {
  const injected = faultsIn(whole.events).filter(({ phase }) => phase === 'inject');
  const tails = injected.map(({ fault, timeUs }) =>
    whole.events.filter(
      (event) =>
        event.kind === 'invoke' &&
        event.f !== 'read' &&
        event.node === nodesMostHitBy(fault)[0] &&
        event.timeUs > timeUs &&
        event.timeUs < timeUs + 1000,
    ),
  );
  expect(tails.filter(({ length }) => length > 0).length).toBeGreaterThan(2);
});

it('the schedule of such a run gives the same answers', async () => {
  const { schedule, ...options } = whole.recorder.scheduled(whole.record.options, { rule: 'any', checker: 'any' });
  const again = await played({ ...options, schedule: scheduleSchema.parse(JSON.parse(JSON.stringify(schedule))) });
  const answers = (events: RunEvent[]) => events.filter(({ kind }) => kind === 'ok' || kind === 'status');
  expect(answers(again.events)).toEqual(answers(whole.events));
});

it('a scripted scenario ends and says so if no node without a fault leads', async () => {
  const all = { name: 'partition', options: { ...STEP, shape: 'tie' } };
  const { events } = await played(run([[all, CUT]], { operationTimeoutMs: 1000 }));
  expect(faultsIn(events)).toHaveLength(2);
  expect(events).toContainEqual(
    expect.objectContaining({ text: expect.stringContaining('no node without a fault leads') }),
  );
});

it.each(['repl-skip-prevterm-check', 'elect-log-check-index-only', 'elect-no-uptodate-check'])(
  'clients see %s without a trace',
  async (mutant) => {
    const steps = [CUT, CUT, LAGGARDS, CUT, CUT, CUT, CUT];
    const options = run([steps, steps, steps, steps], {
      systemOptions: { mutant, preVote: 'false', checkQuorum: 'false' },
    });
    const { record } = await played(options, { endsAtViolation: true }, withoutTraceCheckers(CATALOGUE));
    expect(record.verdict).toBe('invalid');
  },
);

const killOf = (victim: string, until: string) => ({
  name: 'kill',
  options: { target: 'one', victim, after: 'fault', until, duration: '1ms', interval: '200ms' },
});

it('a step targets the node with its number, and may last until the following fault', async () => {
  const steps = [killOf('2', 'fault'), killOf('3', 'fault'), killOf('2', 'fault'), killOf('1', 'none')];
  const { events } = await played(run([steps]));
  const faults = faultsIn(events);
  expect(
    faults
      .slice(0, 6)
      .map(({ phase }) => phase)
      .join(' '),
  ).toBe('inject inject heal inject heal inject');
  const [second, third, again, first] = faults.flatMap(({ phase, fault }) =>
    phase === 'inject' ? nodesMostHitBy(fault) : [],
  );
  expect(again).toBe(second);
  expect(new Set([first, second, third]).size).toBe(3);
  expect(events.find((event) => event.kind === 'status' && event.status.role === 'leader')).toMatchObject({
    node: first,
  });
});

it.each([{ after: 'heal' }, { after: 'election' }, { after: 'leader' }, { until: 'previous' }, { victim: '2' }])(
  'a step with until=fault ends even if the following one has %o',
  async (waits) => {
    const next = killOf('3', 'fault');
    const { record } = await played(
      run([[killOf('2', 'fault'), { ...next, options: { ...next.options, ...waits } }], [CUT]]),
    );
    expect(record.verdict).not.toBe('invalid');
    expect(record.counts.faults.cut?.confirmed).toBe(1);
  },
);

it('a victim must be one of the nodes, and needs a scenario', async () => {
  await expect(played(run([[killOf('4', 'none')]]))).rejects.toThrow('victim=4, but the cluster has only 3 nodes');
  const nemeses = [{ name: 'kill', options: { victim: '2' } }];
  await expect(played(run([], { nemeses, audits: false }))).rejects.toThrow(
    '"victim" of nemesis kill needs the option "after"',
  );
});

it('an episode soon stops waiting for service that its faults rule out', async () => {
  const alone = { name: 'partition', options: { ...STEP, shape: 'isolate-all', until: 'served' } };
  const { events } = await played(run([[alone]], { operationTimeoutMs: 1000, recoveryMs: 60_000 }));
  const [from = 0, to = 0] = faultsIn(events).map(({ timeUs }) => timeUs / 1e6);
  expect(to - from).toBeCloseTo(6, 0);
});

it('an episode waits for a healthy quorum, even if its election takes many operation timeouts', async () => {
  const slow = {
    systemOptions: { electionTimeoutMs: 4000 },
    timeLimitMs: 20_000,
    operationTimeoutMs: 500,
    recoveryMs: 60_000,
  };
  const { events } = await played(run([[killOf('1', 'served')]], slow));
  const [from = 0, to = 0] = faultsIn(events).map(({ timeUs }) => timeUs);
  expect(events.some(({ kind, timeUs }) => kind === 'ok' && timeUs > from + 3.5e6 && timeUs <= to)).toBe(true);
});
