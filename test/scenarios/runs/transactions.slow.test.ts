import { describe, expect, it } from 'vitest';
import type { IsolationLevel } from '../../../src/core/contracts/isolation.js';
import type { Answer, System } from '../../../src/core/contracts/system.js';
import type { Operation, Value } from '../../../src/core/history/events.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { RUN_DEFAULTS, runOptions } from '../../../src/run/plan/defaults.js';
import pbft from '../../../src/systems/pbft.js';
import raft from '../../../src/systems/raft.js';
import { sized } from '../../support/nightly.js';

const WORKLOADS = ['list-append', 'rw-register', 'long-fork', 'monotonic'] as const;

type Step = readonly [f: string, key: string, value: Value];
type Invoke = (operation: Operation) => Promise<Answer>;

const correct = raft as System;

/** The reference Raft with misbehaving clients. All clients of a run share the wrapper that `create` returns. */
function withClients(create: () => (id: string, invoke: Invoke) => Invoke): System {
  const wrappers = new WeakMap<object, (id: string, invoke: Invoke) => Invoke>();
  return {
    ...correct,
    client(context) {
      const client = correct.client(context);
      const wrap = wrappers.get(context.requests) ?? create();
      wrappers.set(context.requests, wrap);
      return { invoke: wrap(context.id, (operation) => client.invoke(operation)) };
    },
  };
}

const stepsOf = ({ value }: { readonly value?: Value }) => value as unknown as readonly Step[];
const onlyReads = (operation: Operation) => operation.f === 'txn' && stepsOf(operation).every(([f]) => f === 'r');
const onlyWrites = (operation: Operation) => operation.f !== 'txn' || stepsOf(operation).every(([f]) => f !== 'r');

/** Every 20th update is acknowledged, but never sent. */
const forgetful = withClients(() => {
  let updates = 0;
  return (_, invoke) => async (operation) =>
    onlyWrites(operation) && ++updates % 20 === 0 ? { type: 'ok' } : invoke(operation);
});

/** The register k1 reads as if nobody had ever written it. */
const amnesiac = withClients(() => (_, invoke) => async (operation) => {
  const answer = await invoke(operation);
  if (answer.type !== 'ok' || operation.f !== 'txn') return answer;
  return {
    ...answer,
    value: stepsOf(answer).map((step) => (step[1] === 'k1' && step[0] === 'r' ? ['r', 'k1', null] : step)),
  };
});

/** The steps of a transaction are executed one after the other, so other transactions run between them. */
const inSteps = withClients(() => (_, invoke) => async (operation) => {
  if (operation.f !== 'txn') return invoke(operation);
  const done: Value[] = [];
  for (const step of stepsOf(operation)) {
    const answer = await invoke({ f: 'txn', value: [step] });
    // If a later step fails, the transaction has taken effect in part, so its outcome is unknown.
    if (answer.type !== 'ok') return done.length === 0 ? answer : { type: 'info', error: 'only some steps are done' };
    done.push(...(answer.value as readonly Value[]));
  }
  return { type: 'ok', value: done };
});

/** Every 10th transaction that only reads gets the answer of an earlier one that read the same keys. */
const stale = withClients(() => {
  const answers = new Map<string, Answer[]>();
  let reads = 0;
  return (_, invoke) => async (operation) => {
    if (!onlyReads(operation)) return invoke(operation);
    const keys = JSON.stringify(operation.value);
    const earlier = answers.get(keys) ?? [];
    answers.set(keys, earlier);
    if (++reads % 10 === 0 && earlier[0]) return earlier[0];
    const answer = await invoke(operation);
    if (answer.type === 'ok') earlier.push(answer);
    return answer;
  };
});

/** An increment reads the number and then writes the next one, without a comparison. */
const losesUpdates = withClients(() => (_, invoke) => async (operation) => {
  if (operation.f !== 'increment') return invoke(operation);
  const read = await invoke({ f: 'read', key: operation.key ?? '' });
  if (read.type !== 'ok') return { type: 'fail', error: 'nothing was written' };
  return invoke({ f: 'write', key: operation.key ?? '', value: Number(read.value ?? 0) + 1 });
});

/**
 * Two sites with a replica each. A client sees its own site's writes at once, and those of the other site 20 reads later:
 * parallel snapshot isolation.
 */
const forked = withClients(() => {
  const replicas = [new Map<string, number>(), new Map<string, number>()] as const;
  const late: { readonly replica: Map<string, number>; readonly key: string; reads: number }[] = [];
  const grow = (replica: Map<string, number>, key: string) => replica.set(key, (replica.get(key) ?? 0) + 1);
  return (id, invoke) => async (operation) => {
    const site = Number(id.slice(1)) % 2;
    const here = replicas[site] as Map<string, number>;
    const answer = await invoke(operation);
    if (answer.type !== 'ok') return answer;
    if (onlyReads(operation)) {
      for (const each of late) if (--each.reads === 0) grow(each.replica, each.key);
      return { ...answer, value: stepsOf(operation).map(([, key]) => ['r', key, here.get(key) ?? null]) };
    }
    const key = operation.key ?? (stepsOf(operation)[0]?.[1] as string);
    grow(here, key);
    late.push({ replica: replicas[1 - site] as Map<string, number>, key, reads: 20 });
    return answer;
  };
});

const PACE = { interval: '1s', duration: '1500ms' };
const BRIEF: Record<string, Record<string, string>> = {
  partition: { ...PACE, shape: 'isolate-leader' },
  kill: PACE,
  pause: PACE,
};

interface Setting {
  readonly seed?: number;
  readonly rate?: number;
  readonly isolation?: IsolationLevel;
  readonly nemeses?: readonly string[];
}

async function run(system: System, workload: string, setting: Setting = {}): Promise<RunRecord> {
  const { seed = 3, isolation, nemeses = ['partition'], rate = sized(40, RUN_DEFAULTS.rate) } = setting;
  const tested = isolation === undefined ? system : { ...system, isolation };
  return executeRun(
    runOptions({
      system: system.name,
      workload,
      ...(system.name === 'raft' && { nodes: 3 }),
      nemeses: nemeses.map((name) => ({ name, options: sized(BRIEF[name] ?? {}, {}) })),
      timeLimitMs: sized(5000, 15_000),
      rate,
      seed,
    }),
    {
      catalogue: { ...(await loadCatalogue('test')), systems: new Map([[system.name, tested]]) },
      signal: new AbortController().signal,
      onProgress: () => {},
    },
  );
}

const judged = ({ checks, error }: RunRecord) =>
  (error ? `${error.message}\n` : '') +
  checks.map(({ checker, verdict, summary }) => `${checker}: ${verdict}: ${summary}`).join('\n');

const kindsIn = ({ checks }: RunRecord) => checks.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));

const LEVELS = ['strict-serializable', 'strong-session-serializable', 'snapshot-isolation', 'read-committed'] as const;

describe.each(WORKLOADS)('workload %s', (workload) => {
  // Except at night, each workload gets one level, a different one each, so that all levels are tried.
  it.each(
    sized(
      LEVELS.filter((_, at) => WORKLOADS[at] === workload),
      [...LEVELS],
    ),
  )('is valid on a correct cluster that promises to be %s, and invalid if updates are lost', async (isolation) => {
    const good = await run(correct, workload, { isolation });
    expect(good.verdict, judged(good)).toBe('valid');
    // If reads may be stale, a lost write to a register looks as if it was overwritten. So lose all writes of one
    // register instead.
    const mayOverwrite = workload === 'rw-register' && !isolation.startsWith('str');
    const bad = await run(mayOverwrite ? amnesiac : forgetful, workload, { isolation });
    expect(bad.verdict, judged(bad)).toBe('invalid');
  });

  it.each(sized([raft], [raft, pbft]) as System[])(
    'raises no false alarm under faults: $name',
    async (system) => {
      // Set SEEDS=200 in the environment to try more seeds.
      const seeds = Number(process.env.SEEDS ?? sized(1, 3));
      for (let seed = 1; seed <= seeds; seed++) {
        const record = await run(system, workload, { seed, nemeses: ['partition', 'kill', 'pause'] });
        expect(record.error).toBeUndefined();
        const wrong = record.checks.filter(({ checker, verdict }) => verdict !== 'valid' && checker !== 'evidence');
        expect(wrong, `seed ${seed}: ${judged(record)}`).toEqual([]);
      }
    },
    3_600_000,
  );
});

describe('a planted bug', () => {
  it.each([
    ['list-append', 'transactions that others interrupt', inSteps, 'G-single'],
    ['rw-register', 'stale snapshots', stale, 'G-single-realtime'],
    ['rw-register', 'transactions that others interrupt', inSteps, 'G-single'],
    ['list-append', 'stale snapshots', stale, 'G-single-realtime'],
    ['long-fork', 'stale snapshots', stale, 'G-single-realtime'],
    ['monotonic', 'stale snapshots', stale, 'not-monotonic'],
    ['monotonic', 'lost increments', losesUpdates, 'impossible-sum'],
    ['long-fork', 'a fork', forked, 'long-fork'],
    ['monotonic', 'a fork', forked, 'not-monotonic'],
  ] as const)('is found by %s: %s', async (workload, _, system, kind) => {
    const record = await run(system, workload, { rate: sized(80, RUN_DEFAULTS.rate) });
    expect(kindsIn(record), judged(record)).toContain(kind);
  });

  it('is no violation where the promised level allows it', async () => {
    const record = await run(forked, 'long-fork', { isolation: 'read-committed' });
    expect(record.verdict, judged(record)).toBe('valid');
  });
});
