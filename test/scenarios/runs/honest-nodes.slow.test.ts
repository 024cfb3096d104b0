import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { recordedFile } from '../../../src/core/reading/recorded-file.js';
import { HISTORY_FILE, ResultsStore } from '../../../src/results/store/results.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { examineAdapter } from '../../../src/run/diagnosis/doctor/examine-adapter.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { checkRecordedRun } from '../../../src/run/recordings/check-recorded-run.js';
import pbft from '../../../src/systems/pbft.js';
import { temporaryFolder } from '../../support/program.js';
import { CATALOGUE as catalogue } from './played.js';

const environment = { catalogue, signal: new AbortController().signal, onProgress: () => {} };
const bin = 'test/guests/javascript/voting-store.cjs';

/** The traitor has a twin for the first 400 ms, which only `against` reaches. */
async function betrayed(args: string, traitor: string, against: string[], store?: ResultsStore) {
  const fault = { kind: 'byzantine', nodes: [traitor], behaviour: 'twin', against } as const;
  const schedule = { faults: [{ fromUs: 0, untilUs: 400_000, nemesis: '', fault }] };
  const cluster = {
    system: 'maelstrom',
    backend: 'sim',
    nodes: 4,
    systemOptions: { bin, traitors: 1, status: true, args },
  };
  const load = { workload: 'lin-kv', workloadOptions: { keys: 1 }, seed: 1, rate: 60, timeLimitMs: 600 };
  const events: RunEvent[] = [];
  const record = await executeRun(runOptions({ ...cluster, ...load, schedule }), {
    ...environment,
    ...(store && { store }),
    onEvent: (event) => events.push(event),
  });
  return { record, events };
}

const checkOf = ({ checks }: RunRecord, name: string) => checks.find(({ checker }) => checker === name);

it('honest nodes that twins have split are caught by their digests while the twins run', async () => {
  const { record, events } = await betrayed('2', 'n0', ['n1']);
  const [anomaly] = checkOf(record, 'reported-status')?.anomalies ?? [];
  const heal = events.find((event) => event.kind === 'fault' && event.phase === 'heal');
  expect(anomaly).toMatchObject({ kind: 'replicas-differ', nodes: expect.arrayContaining(['n1']) });
  expect(anomaly?.nodes).not.toContain('n0');
  expect(anomaly?.toUs).toBeLessThan(heal?.timeUs ?? 0);
});

it("a twin's crash is marked", async () => {
  const { record } = await betrayed('3 n3', 'n3', ['n0', 'n1', 'n2']);
  expect(checkOf(record, 'crashes')).toMatchObject({
    verdict: 'valid',
    marked: [{ reason: 'traitor', nodes: ['n3′'] }],
  });
});

it("a traitor's crash is excused, the others are still judged, and the stored run is judged the same", async () => {
  const folder = temporaryFolder();
  const { record } = await betrayed('3 n3', 'n3', [], new ResultsStore(folder));
  expect(checkOf(record, 'crashes')).toMatchObject({ verdict: 'valid', facts: { excused: 1 } });
  expect(checkOf(record, 'at-rest')?.summary).toContain('all 3 honest nodes were up');
  // Nobody reached the twin.
  expect(checkOf(record, 'evidence')?.summary).toContain('no evidence about traitors');
  const { checks } = await checkRecordedRun(recordedFile(join(folder, record.id, HISTORY_FILE)), {
    catalogue,
    budgetMs: 60_000,
  });
  for (const name of ['crashes', 'reported-status', 'at-rest'])
    expect(checks.find(({ checker }) => checker === name)?.summary).toBe(checkOf(record, name)?.summary);
});

it('the crash of an honest node beside a traitor is a violation', async () => {
  expect(checkOf((await betrayed('3 n2', 'n3', [])).record, 'crashes')?.verdict).toBe('invalid');
});

it('the doctor tries the promised quorum and a twin', async () => {
  const stepsOf = async (quorum: number) => {
    const system = { ...pbft, offers: ['read', 'write', 'cas'], byzantine: { traitors: 1, quorum } } as System;
    const own = { ...environment, catalogue: { ...catalogue, systems: new Map([['pbft', system]]) } };
    const steps = await examineAdapter(
      { system: 'pbft', systemOptions: {}, backend: 'sim', recoveryMs: 10_000 },
      own,
      () => {},
    );
    return Object.fromEntries(steps.map((step) => [step.name, step]));
  };
  const resultsOf = async (given: number) => {
    const { quorum, twin } = await stepsOf(given);
    return [quorum?.result, twin?.result];
  };
  const { quorum, restart, twin } = await stepsOf(3);
  expect([quorum?.result, twin?.result]).toEqual(['ok', 'ok']);
  // Without `durable`, only the node that was restarted may still become a traitor.
  expect(twin?.detail).toContain(`${restart?.detail.slice(-2)} has a twin`);
  expect(await resultsOf(2)).toEqual(['failed', undefined]);
  expect(await resultsOf(4)).toEqual(['warning', 'ok']);
});
