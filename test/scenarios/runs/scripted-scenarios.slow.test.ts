import { loadCatalogue, runOptions } from 'assay';
import { describe, expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { spansOf } from '../../support/fault-spans.js';
import { ignoreMachineLoad } from '../../support/machine-load.js';
import { unreliable } from '../../support/unreliable-backend.js';

ignoreMachineLoad();

const catalogue = await loadCatalogue('.');

const PAUSE_CUT_RESUME =
  'pause:target=leader,after=calm,until=served,duration=1s,interval=200ms,partition:shape=isolate-leader,after=fault,until=previous,duration=300ms,interval=1ms';

function optionsWith(nemesis: string, more: Partial<RunOptions> = {}): RunOptions {
  const nemeses = parsePluginSpecs('nemesis', nemesis);
  return runOptions({ system: 'raft', nodes: 3, timeLimitMs: 1000, rate: 40, nemeses, ...more });
}

async function runWith(nemesis: string, more: Partial<RunOptions> = {}, own = catalogue) {
  const events: RunEvent[] = [];
  const record = await executeRun(optionsWith(nemesis, more), {
    catalogue: own,
    signal: new AbortController().signal,
    onProgress: () => {},
    onEvent: (event) => events.push(event),
  });
  const leaderAt = (atUs: number) =>
    events
      .flatMap((event) =>
        event.kind === 'status' && event.timeUs <= atUs && event.status.role === 'leader' ? [event.node] : [],
      )
      .at(-1);
  return { record, events, spans: spansOf(events), leaderAt };
}

describe('a scripted scenario', () => {
  it('pauses the leader until the others serve, cuts it off meanwhile, and resumes it first, beyond the time limit', async () => {
    const { record, events, spans, leaderAt } = await runWith(`${PAUSE_CUT_RESUME},${PAUSE_CUT_RESUME}`);
    expect(spans.map(({ kind }) => kind)).toEqual(['pause', 'cut', 'pause', 'cut']);
    for (const [pause, cut] of [spans.slice(0, 2), spans.slice(2)]) {
      if (!pause || !cut) throw new Error('a fault is missing');
      expect([pause.nodes, cut.nodes]).toEqual(Array(2).fill([leaderAt(pause.fromUs)]));
      expect(cut.fromUs).toBeLessThan(pause.fromUs + 100_000);
      expect(cut.untilUs - pause.untilUs).toBeGreaterThanOrEqual(300_000);
      const served = events.find(
        ({ kind, timeUs, ...event }) =>
          kind === 'ok' && timeUs > pause.fromUs + 100_000 && 'f' in event && event.f !== 'read',
      );
      expect(pause.untilUs - (served?.timeUs ?? Number.NaN)).toBeGreaterThanOrEqual(1_000_000);
    }
    expect(record.verdict).toBe('valid');
  });

  it('does not wait long for service while a removal leaves the others no quorum', async () => {
    const removal = 'membership:change=remove,interval=1ms,duration=20s,rounds=1';
    const cut = 'partition:shape=isolate-leader,after=calm,until=served,interval=1s,duration=1ms';
    const { spans } = await runWith(`${removal},${cut}`, { operationTimeoutMs: 1000, timeLimitMs: 8000, rate: 10 });
    const { fromUs = 0, untilUs = 0 } = spans.find(({ kind }) => kind === 'cut') ?? {};
    expect(Math.round((untilUs - fromUs) / 1e6)).toBe(2);
  });

  it('does not wait long for service while its own steps have stopped too many nodes', async () => {
    const pace = 'interval=1ms,duration=1ms';
    const steps = `kill:target=one,after=calm,until=end,${pace},kill:target=one,victim=2,after=heal,until=served,${pace}`;
    const cluster = { system: 'pbft', nodes: 5, timeLimitMs: 3000, operationTimeoutMs: 1000, rate: 10 };
    const { spans } = await runWith(steps, cluster);
    const { fromUs = 0, untilUs = 0 } = spans[1] ?? {};
    expect(Math.round((untilUs - fromUs) / 1e6)).toBe(2);
  });

  it.each(['register', 'set', 'list-append'])(
    'has its own keys of %s, and all are read at the end',
    async (workload) => {
      const { record, events, spans } = await runWith(`${PAUSE_CUT_RESUME},${PAUSE_CUT_RESUME}`, {
        workload,
        workloadOptions: { uses: '100000' },
      });
      const keysIn = (fromUs: number, untilUs: number) =>
        events
          .filter(({ kind, timeUs }) => kind === 'invoke' && timeUs > fromUs && timeUs < untilUs)
          .flatMap((event) => JSON.stringify(event).match(/"k[\d.]+"/g) ?? []);
      const secondUs = spans[2]?.fromUs ?? Number.NaN;
      const finalUs = events.find((event) => event.kind === 'phase' && event.phase === 'final')?.timeUs ?? Number.NaN;
      const [first, second] = [keysIn(0, spans[1]?.untilUs ?? Number.NaN), keysIn(secondUs, finalUs)];
      expect(second.length).toBeGreaterThan(10);
      expect(second.filter((key) => first.includes(key))).toEqual([]);
      expect(new Set(keysIn(finalUs - 1, Number.POSITIVE_INFINITY))).toEqual(new Set(keysIn(0, finalUs)));
      expect(record.verdict).toBe('valid');
    },
  );

  it('is left out once a node has not come back', async () => {
    const kill = 'kill:target=one,after=calm,duration=100ms,interval=1ms';
    const backends = new Map([['real', unreliable(() => true, 'undo')]]);
    const { record, spans } = await runWith(`${kill},${kill}`, { backend: 'real' }, { ...catalogue, backends });
    expect(spans).toHaveLength(1);
    expect(record.verdict).toBe('unknown');
  });

  it('ends its lasting faults early if a node cannot come back under them, and starts it once more', async () => {
    const cut = 'partition:shape=isolate-all,after=fault,until=end,duration=1ms,interval=1ms';
    const nemeses = `membership:change=remove,after=calm,duration=1s,interval=1ms,${cut},kill:target=one,after=heal,duration=1ms`;
    const { record, spans } = await runWith(nemeses, { recoveryMs: 8000 });
    const [removal, lasting] = spans;
    expect(lasting?.untilUs).toBeLessThan(removal?.untilUs ?? 0);
    expect(removal?.untilUs).toBeLessThan(20_000_000);
    expect(record.checks.find(({ checker }) => checker === 'evidence')).toMatchObject({
      caveat: 'warning',
      summary: expect.stringContaining('was restarted after they had ended'),
    });
    expect(record.verdict).toBe('valid');
  });

  it('follows an election to the next leader, and a heal to the node that returns', async () => {
    const cut = 'partition:shape=isolate-leader,interval=1ms,duration=3s';
    const { spans, leaderAt } = await runWith(
      `${cut},after=calm,${cut},after=election,kill:target=one,after=heal,interval=1ms`,
    );
    const [first, second, kill] = spans;
    expect(second?.nodes).not.toEqual(first?.nodes);
    expect(second?.nodes).toEqual([leaderAt(second?.fromUs ?? 0)]);
    expect(second?.fromUs).toBeLessThan(first?.untilUs ?? 0);
    expect(kill?.nodes).toEqual(second?.nodes);
    expect(kill?.fromUs).toBeCloseTo(second?.untilUs ?? 0, -5);
  });

  it('is no evidence if one of its steps finds no fault', async () => {
    const kill = 'kill:target=leader,interval=1ms';
    const { record } = await runWith(`${kill},after=calm,until=end,${kill},after=fault`, { rate: 10 });
    expect(record.verdict).toBe('unknown');
    expect(record.checks.at(-1)?.summary).toContain('kill ran only 1 of its 2 steps');
  });

  it.each([
    ['kill:until=served', 'needs the option "after"'],
    ['kill:after=calm,rounds=2', 'cannot have both "after" and "rounds"'],
  ])('%s is refused', async (nemesis, message) => {
    await expect(planRun(optionsWith(nemesis), catalogue)).rejects.toThrow(message);
  });
});

describe('the clients of a node', () => {
  const LOAD = { concurrency: 2, rate: 150, nodeClients: 6, operationTimeoutMs: 900 };

  it('go on asking while it is paused, and have reads waiting when it resumes', async () => {
    const { events, spans, record } = await runWith(PAUSE_CUT_RESUME.replace('duration=1s', 'duration=3s'), LOAD);
    const { nodes = [], fromUs = 0, untilUs = 0 } = spans[0] ?? {};
    const nodeOf = (process: number) => `n${1 + Math.floor(((process % 20) - 2) / 6)}`;
    const asked = events.flatMap((event) =>
      event.kind === 'invoke' && nodeOf(event.process) === nodes[0] && event.timeUs > fromUs && event.timeUs < untilUs
        ? [event]
        : [],
    );
    const gapsUs = asked.slice(1).map(({ timeUs }, index) => timeUs - (asked[index]?.timeUs ?? 0));
    expect(asked.length).toBeGreaterThan(7);
    expect(Math.max(...gapsUs)).toBeLessThan(450_000);
    const last = asked.filter(({ timeUs, f }) => f === 'read' && timeUs > untilUs - 200_000);
    expect(last.length).toBeGreaterThanOrEqual(3);
    const answers = events.flatMap((event) => (event.kind === 'ok' && event.process % 20 >= 2 ? [event] : []));
    expect(answers.length).toBeGreaterThan(0);
    expect(answers.filter(({ process, node }) => node !== nodeOf(process))).toEqual([]);
    expect(record.verdict).toBe('valid');
    expect(record.replay).toContain('--node-clients 6');
  });
});
