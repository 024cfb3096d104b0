import { defineSystem, httpClient, outcomes } from 'assay/plugin';
import { expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import type { Fault } from '../../../src/core/ports/faults.js';
import { recordedFile } from '../../../src/core/reading/recorded-file.js';
import { run } from '../../../src/library.js';
import { HISTORY_FILE } from '../../../src/results/store/results.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { checkRecordedRun } from '../../../src/run/recordings/check-recorded-run.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const all = await loadCatalogue(undefined);
const STAYED_DOWN = { checker: 'at-rest', rule: 'stayed-down' };
const KILL: Fault = { kind: 'kill', nodes: ['n3'] };

interface Given {
  readonly faults?: readonly Fault[];
  readonly limits?: { mayStayDown?: boolean; mayFailUnder?: ['kill'] };
  readonly options?: Partial<RunOptions>;
}

/** The faults last from 1 s to 5 s of the load. */
async function runLate(args: string, { faults = [KILL], limits = {}, options }: Given = {}) {
  const late = defineSystem({
    name: 'late',
    offers: ['read', 'write'],
    node: { program: 'test/guests/javascript/late-server.cjs', command: `server ${args}`, clientPort: 8080 },
    client: (context) =>
      httpClient(
        { ...context, nodes: ['n1'], home: 'n1' },
        {
          request: ({ f, key, value }) => ({ method: 'GET', path: `/${f}/${key}/${value}` }),
          outcome: (_, body, { f }) => (f === 'read' ? outcomes.ok(JSON.parse(String(body))) : outcomes.ok()),
        },
      ),
    status: async (requests, node) => ({
      up: (await requests.request(node, { method: 'GET', path: '/', timeoutMs: 500 })).kind === 'answered',
    }),
    observation: { leaderless: true },
    limits,
  }) as System;
  const catalogue = { ...all, systems: new Map([['late', late]]) };
  const { store } = await smallEnvironment({ catalogue });
  const schedule = { faults: faults.map((fault) => ({ fromUs: 1e6, untilUs: 5e6, nemesis: 'kill', fault })) };
  const load = { nodes: 3, nemeses: [], schedule, rate: 8, timeLimitMs: 8000, seed: 1 };
  const record = await run({ system: 'late', ...load, ...options }, { catalogue, store });
  const checkAgain = () =>
    checkRecordedRun(recordedFile(store.open(record.id).file(HISTORY_FILE)), { catalogue, budgetMs: 60_000 });
  return { record, checkAgain };
}

it.each(['closed', 'deaf'])(
  'a node that stays %s after its restart is a violation, also when checked again',
  async (manner) => {
    const { record, checkAgain } = await runLate(`99999 ${manner}`);
    expect([record, await checkAgain()].map(({ checks }) => firstFailureOf({ checks: [...checks] }))).toEqual([
      STAYED_DOWN,
      STAYED_DOWN,
    ]);
    expect(record.checks.flatMap(({ anomalies }) => anomalies)).toMatchObject([{ nodes: ['n3'] }]);
  },
);

it.each<[string, string, string, Given]>([
  ['answers after 90 s', 'valid', '90 deaf', {}],
  ['listens after 90 s', 'unknown', '90 closed', {}],
  ['listens within the start timeout', 'valid', '40 closed', { options: { startTimeoutMs: 60_000 } }],
  ['may stay down, and does not listen', 'valid', '99999 closed', { limits: { mayStayDown: true } }],
  ['may stay down, and does not answer', 'valid', '99999 deaf', { limits: { mayStayDown: true } }],
  ['was not designed for restarts', 'unknown', '99999 deaf', { limits: { mayFailUnder: ['kill'] } }],
  [
    'may be waiting for a clock',
    'unknown',
    '99999 deaf',
    { faults: [KILL, { kind: 'clock-jump', nodes: ['n2'], byMs: 3_600_000 }] },
  ],
])('a run with a node that %s is %s', async (_, verdict, args, given) => {
  expect((await runLate(args, given)).record.verdict).toBe(verdict);
});
