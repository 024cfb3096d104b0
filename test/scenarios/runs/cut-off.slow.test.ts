import type { HostedNode } from 'assay/plugin';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Checker } from '../../../src/core/contracts/checker.js';
import type { Workload } from '../../../src/core/contracts/workload.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { unknownReasonOf } from '../../../src/results/verdict/unknown-reason.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import type { RunLimits } from '../../../src/run/context/run-limiter.js';
import { performTrial, type TrialEnvironment } from '../../../src/run/execution/trial.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { workloadsFor } from '../../../src/run/plan/plan-run.js';
import { checkFile } from '../../../src/run/recordings/check-history.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { sized } from '../../support/nightly.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const catalogue = await loadCatalogue('.');
const FAULTS = ['partition', 'kill'].map((name) => ({ name, options: { interval: '300ms', duration: '800ms' } }));
const RAFT = { system: 'raft', nodes: 3, nemeses: FAULTS };

function perform(
  given: Pick<RunOptions, 'system'> & Partial<RunOptions>,
  limits: RunLimits,
  more?: Partial<TrialEnvironment>,
) {
  return performTrial(runOptions(given), {
    catalogue,
    signal: new AbortController().signal,
    hashed: true,
    limits,
    ...more,
  });
}

it.each([
  { minutes: 4, reason: undefined },
  { minutes: 6, reason: 'time' },
])('three episodes of $minutes real minutes each have the cut-off $reason', async ({ minutes, reason }) => {
  let nowMs = performance.now();
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs++);
  onTestFinished(() => clock.mockRestore());
  const nemeses = ['1', '2', '3'].map((episode) => ({
    name: 'pause',
    options: { episode, rounds: '1', interval: '100ms', duration: '300ms' },
  }));
  const onEvent: TrialEnvironment['onEvent'] = (event) => {
    if (event.kind === 'fault' && event.phase === 'inject') nowMs += minutes * 60_000;
  };
  const record = await perform({ ...RAFT, nemeses, timeLimitMs: 1000 }, {}, { onEvent });
  expect(record.cutOff?.reason).toBe(reason);
});

describe('a run that is cut off', () => {
  it.each(['raft', 'pbft', 'multiraft', 'parallel-raft'])(
    'never blames a correct %s, wherever it ends',
    async (system) => {
      const workloads = workloadsFor(findPlugin('system', system, catalogue.systems), catalogue);
      for (let seed = 0; seed < sized(system === 'raft' ? workloads.length : 4, 300); seed++) {
        const workload = workloads[seed % workloads.length]?.name ?? '';
        const mostEvents = 300 + ((seed * 977) % sized(2000, 20_000));
        const record = await perform({ system, workload, nemeses: FAULTS, seed }, { mostEvents });
        expect({ seed, ...record }).toMatchObject({
          seed,
          verdict: 'unknown',
          cutOff: { reason: 'events', events: mostEvents },
        });
        expect(record.error).toBeUndefined();
        expect(unknownReasonOf(record)?.reason).toBe('cut-off');
        expect(record.checks.find(({ checker }) => checker === 'availability')?.summary).toContain('was cut off');
      }
    },
  );

  it('for lack of time has its history judged, also when it is checked or made again', async () => {
    const { store } = await smallEnvironment();
    const stale = { ...RAFT, nemeses: [], systemOptions: { reads: 'follower' } };
    let answers = 0;
    const onEvent = ({ kind }: { kind: string }) => void (kind === 'ok' && answers++);
    const record = await perform(stale, { leftMs: () => (answers < 400 ? 60_000 : 0) }, { store, onEvent });
    expect(record).toMatchObject({ verdict: 'invalid', cutOff: { reason: 'time' } });
    expect(record.counts.ok).toBeLessThan(420);
    expect(firstFailureOf(record)?.checker).toBe('linearizability');
    expect((await perform(stale, { repeats: record.cutOff })).streamHash).toBe(record.streamHash);
    expect((await checkFile(store.open(record.id).path, { catalogue, budgetMs: 60_000 })).verdict).toBe('invalid');
  });

  it('is not blamed by a checker that needs its end, but says what that saw', async () => {
    const register = findPlugin('workload', 'register', catalogue.workloads);
    const lost = (isSafety: boolean): Checker => ({
      name: 'mine',
      reads: 'history',
      class: isSafety ? 'safety' : undefined,
      observe() {},
      conclude: () => ({
        checker: 'mine',
        verdict: 'invalid',
        summary: 'A write is missing.',
        anomalies: [],
        facts: {},
      }),
    });
    const judged = (isSafety: boolean) => {
      const mine: Workload = {
        ...register,
        create: (context) => ({ ...register.create(context), checkers: () => [lost(isSafety)] }),
      };
      return perform(
        RAFT,
        { mostEvents: 500 },
        { catalogue: { ...catalogue, workloads: new Map([['register', mine]]) } },
      );
    };
    expect(unknownReasonOf(await judged(false))?.summary).toContain(
      'they declare no `class`: mine. The run was cut off, so this finding is not confirmed: A write is missing.',
    );
    expect((await judged(true)).verdict).toBe('invalid');
  });

  it('at a crash still has the lock with two holders, and leads with it', async () => {
    const raft = findPlugin('system', 'raft', catalogue.systems);
    const hosted = raft.node as HostedNode;
    const create: HostedNode['create'] = (context) => {
      const protocol = hosted.create(context);
      const step = protocol.step.bind(protocol);
      protocol.step = (input, nowUs) => {
        if (nowUs > 3_000_000) throw new Error('boom');
        return step(input, nowUs);
      };
      return protocol;
    };
    let token = 0;
    // Everybody gets the lock.
    const invoke = async () => ({ type: 'ok', value: { lease: `l${++token}`, token, ttlMs: 2000 } }) as const;
    const { needs: offers } = findPlugin('workload', 'lock', catalogue.workloads);
    const systems = new Map([['raft', { ...raft, offers, node: { ...hosted, create }, client: () => ({ invoke }) }]]);
    const given = { ...RAFT, nemeses: [], workload: 'lock', rate: 30, seed: 1 };
    const record = await perform(given, { endsAtViolation: true }, { catalogue: { ...catalogue, systems } });
    expect(record.cutOff?.reason).toBe('violation');
    expect(record.narrative[0]).toMatch(/acquired the lock with token \d+, although the lease/);
    expect(record.narrative.join(' ')).toContain('boom');
  });

  it('in real time records nothing further, and is no failure of the harness', async () => {
    const processes = {
      system: 'maelstrom',
      backend: 'process',
      workload: 'lin-kv',
      nodes: 3,
      systemOptions: { bin: DURABLE_RAFT },
    };
    let invoked = 0;
    const onEvent = ({ kind }: { kind: string }) => void (kind === 'invoke' && invoked++);
    const record = await perform(processes, { leftMs: () => (invoked < 5 ? 60_000 : 0) }, { onEvent });
    expect([record.verdict, record.cutOff?.reason, record.error]).toEqual(['unknown', 'time', undefined]);
  });
});

describe('a violation ends a run of a minute early', () => {
  it('at once if a node breaks a rule', async () => {
    const record = await perform(
      { ...RAFT, systemOptions: { mutant: 'persist-ack-before-fsync' } },
      { endsAtViolation: true },
    );
    expect(record).toMatchObject({ verdict: 'invalid', cutOff: { reason: 'violation' } });
    const brokenUs = Math.min(...record.checks.flatMap(({ anomalies }) => anomalies.map(({ fromUs = 0 }) => fromUs)));
    expect(record.durationUs - brokenUs).toBeLessThan(300_000);
  });

  it('once it has doubled if only the history of guests shows it', async () => {
    const guests = {
      system: 'maelstrom',
      workload: 'lin-kv',
      nodes: 3,
      rate: 50,
      systemOptions: { bin: DURABLE_RAFT },
    };
    const maelstrom = findPlugin('system', 'maelstrom', catalogue.systems);
    // Each read returns a value that was never written.
    const client: typeof maelstrom.client = (context) => {
      const honest = maelstrom.client(context);
      return {
        invoke: async (operation) => (operation.f === 'read' ? { type: 'ok', value: -1 } : honest.invoke(operation)),
      };
    };
    const systems = new Map([['maelstrom', { ...maelstrom, client }]]);
    const record = await perform(guests, { endsAtViolation: true }, { catalogue: { ...catalogue, systems } });
    expect(record).toMatchObject({ verdict: 'invalid', cutOff: { reason: 'violation' } });
    expect(record.cutOff?.events).toBeLessThan(300);
  });

  it('and the watch for one changes no event of a correct run', async () => {
    const guests = {
      system: 'maelstrom',
      workload: 'lin-kv',
      nodes: 3,
      rate: 50,
      timeLimitMs: 3000,
      systemOptions: { bin: DURABLE_RAFT },
    };
    const [watched, plain] = [await perform(guests, { endsAtViolation: true }), await perform(guests, {})];
    expect([watched.verdict, watched.streamHash]).toEqual(['valid', plain.streamHash]);
  });
});

it('a run that goes on after a violation ends once its cluster also serves nobody, and a valid one does not', async () => {
  const outage = (duration: string) => ({
    name: 'kill',
    options: { target: 'all', after: 'calm', interval: '1s', duration },
  });
  const run = {
    ...RAFT,
    nemeses: [outage('100ms'), outage('20s')],
    rate: 5,
    timeLimitMs: 2000,
    seed: 1,
  };
  const broken = await perform(
    { ...run, systemOptions: { mutant: 'persist-nothing' } },
    { endsAtViolation: 'if-silent' },
  );
  expect(broken).toMatchObject({ verdict: 'invalid', cutOff: { reason: 'violation' } });
  expect(broken.cutOff?.atUs).toSatisfy((us) => us > 10e6 && us < 20e6);
  expect((await perform(run, { endsAtViolation: 'if-silent' })).cutOff).toBeUndefined();
});

it('a silent run also ends at a violation that only an interim check shows, and that check knows of emptied nodes', async () => {
  const raft = findPlugin('system', 'raft', catalogue.systems);
  const traceCheckers: typeof raft.traceCheckers = ({ memberChanges }) => [
    {
      name: 'mine',
      reads: 'trace',
      class: 'safety',
      observe() {},
      conclude() {
        const verdict = memberChanges?.() ? 'invalid' : 'valid';
        return { checker: 'mine', verdict, summary: 'It knows of the change.', anomalies: [], facts: {} };
      },
    },
  ];
  const nemeses = [
    { name: 'membership', options: { change: 'replace', after: 'calm', interval: '100ms', duration: '100ms' } },
    { name: 'kill', options: { target: 'all', after: 'calm', interval: '1s', duration: '20s' } },
  ];
  const record = await perform(
    { ...RAFT, nemeses, rate: 5, timeLimitMs: 2000, seed: 1 },
    { endsAtViolation: 'if-silent' },
    { catalogue: { ...catalogue, systems: new Map([['raft', { ...raft, traceCheckers }]]) } },
  );
  expect(record).toMatchObject({ verdict: 'invalid', cutOff: { reason: 'violation' } });
  expect(record.cutOff?.atUs).toBeLessThan(20e6);
});
