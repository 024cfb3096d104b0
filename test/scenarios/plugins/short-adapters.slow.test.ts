import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { RunDrawer } from '../../../src/campaign/drawing/draw-run.js';
import type { System } from '../../../src/core/contracts/system.js';
import type { Workload } from '../../../src/core/contracts/workload.js';
import { run } from '../../../src/library.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { type Catalogue, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { examineAdapter } from '../../../src/run/diagnosis/doctor/examine-adapter.js';
import {
  type ClientContext,
  httpClient,
  type Operation,
  outcomes,
  type SetUpContext,
  z,
} from '../../../src/systems/plugin/index.js';
import careless from '../../guests/javascript/systems/careless.js';
import { lacksSupervisor } from '../../support/native.js';
import { sized } from '../../support/nightly.js';
import { temporaryFolder } from '../../support/program.js';
import { catalogueOf, pathOf, REGISTERS, SEALED, SINGLE, whenReady } from '../../support/short-adapters.js';

type Adapter = { readonly name: string; readonly [field: string]: unknown };

const noSupervisor = await lacksSupervisor();

const KILLS = [{ name: 'kill', options: { interval: '1s', duration: '200ms' } }];

const CARELESS = { ...SINGLE, clientPort: 80, client: careless.client };

async function runOf(adapter: Adapter, options: Partial<RunOptions> = {}) {
  const catalogue = await catalogueOf(adapter);
  return run({ system: adapter.name, timeLimitMs: 1000, rate: 20, ...options }, { catalogue });
}

describe('an adapter with only the required fields', () => {
  it('runs three nodes, and says what it leaves unchecked', async () => {
    const record = await runOf(REGISTERS, { nemeses: KILLS, timeLimitMs: 4000 });
    expect([record.verdict, record.options.nodes]).toEqual(['valid', 3]);
    expect(record.checks.find(({ checker }) => checker === 'reported-status')).toMatchObject({
      caveat: 'not-judged',
      summary: expect.stringContaining('has no `status`'),
    });
  });

  it("may compute any field from the run's options", async () => {
    const adapter = {
      ...REGISTERS,
      options: z.object({ size: z.number().default(2), port: z.number().default(1) }),
      defaultNodes: ({ size }: { size: number }) => size,
      node: { ...REGISTERS.node, clientPort: ({ port }: { port: number }) => port },
    };
    const record = await runOf(adapter, { systemOptions: { size: 1, port: 8080 } });
    expect([record.verdict, record.options.nodes]).toEqual(['valid', 1]);
  });
});

it.each([
  [{ defaultNodes: 1 }, [1]],
  [{ defaultNodes: 1, intolerable: ['power'] }, [1]],
  [{ defaultNodes: 2 }, [2]],
  [{ defaultNodes: 3 }, [3]],
  [{ varies: false }, [3]],
  [{ defaultNodes: 1, varies: true }, [3, 4, 5]],
  [{}, [3, 4, 5]],
])('a hunt of an adapter with %j has clusters of %j nodes', async (fields, sizes) => {
  const drawer = new RunDrawer(
    { system: 'registers', systemOptions: {} },
    await catalogueOf({ ...REGISTERS, ...fields }),
  );
  const drawn = new Set<number>();
  for (let seed = 1; seed <= sized(10, 30); seed++) drawn.add((await drawer.draw(seed)).nodes);
  expect([...drawn].sort()).toEqual(sizes);
});

it('a server that stops answering gets no more time for its backlog than its history took', async () => {
  const adapter = { ...SINGLE, node: { ...SINGLE.node, command: 'server 10' } };
  const load = { timeLimitMs: 4000, recoveryMs: 4000, rate: 100, concurrency: 30, operationTimeoutMs: 200 };
  const { counts, checks, narrative } = await runOf(adapter, load);
  expect(counts.info).toBeGreaterThan(300);
  expect(narrative.join(' ')).toContain('stuck, not slow');
  expect(checks.find(({ checker }) => checker === 'at-rest')?.facts.restedMs).toBeLessThan(400_000);
});

describe('a run is valid, and warns of what it ignores', () => {
  const warningOf = async (record: ReturnType<typeof run>) => {
    const { checks } = await record;
    expect(checks.filter((check) => check.verdict !== 'valid')).toEqual([]);
    return checks.find(({ checker, caveat }) => checker === 'plugin-errors' && caveat === 'warning')?.summary;
  };
  const short = { timeLimitMs: 1000, rate: 50, nemeses: [], seed: 1 };

  it('in the requests of a client, in its options, and beside `node`', async () => {
    expect(await warningOf(runOf(CARELESS, { ...short, nodes: 1 }))).toMatch(
      /`clientPort` outside `node`.*`retries` of the options of httpClient.*`timeout` of a request\. Did you mean "timeoutMs".*`moreBodies`/,
    );
  });

  it.skipIf(noSupervisor)("in the clients' own process", async () => {
    const catalogue = await loadCatalogue('test/guests/javascript');
    expect(await warningOf(run({ ...short, system: 'careless', nodes: 1 }, { catalogue }))).toMatch(
      /`retries` of the options of httpClient.*`timeout` of a request/,
    );
  });

  it.each([
    ['raft', {}],
    ['maelstrom', { bin: 'test/guests/javascript/durable-raft.cjs' }],
  ])('in the `port` for a node of %s, which is no server', async (name, systemOptions) => {
    const own = await loadCatalogue(undefined);
    const system = own.systems.get(name) as System;
    const client: System['client'] = ({ requests, ...context }) =>
      system.client({
        ...context,
        requests: { request: (node, each) => requests.request(node, { ...each, port: 1 }) },
      });
    const catalogue = { ...own, systems: new Map([['mine', { ...system, name: 'mine', client }]]) };
    const record = run({ ...short, system: 'mine', systemOptions, backend: 'sim', nodes: 3 }, { catalogue });
    expect(await warningOf(record)).toContain('ignores the `port`');
  });
});

describe('a server that needs an operator', () => {
  it('is unsealed after each start, with the token that `setUp` returned', async () => {
    const tokens = new Set<unknown>();
    const adapter = {
      ...SEALED,
      setUp: whenReady,
      status: (...[requests, node, , , prepared]: [never, string, never, never, { token: string }]) => {
        tokens.add(prepared?.token);
        return SEALED.status(requests, node);
      },
    };
    const record = await runOf(adapter, { nemeses: KILLS, timeLimitMs: 8000 });
    expect([record.verdict, record.error]).toEqual(['valid', undefined]);
    expect(record.counts.faults).toHaveProperty('kill');
    expect([...tokens]).toEqual([expect.stringMatching(/^[\da-f-]{36}$/)]);
  });

  it('is set up only when it answers, not when its port opens', async () => {
    const { afterStart, ...rest } = SEALED;
    const setUp = async (context: SetUpContext<never>) => {
      const prepared = await SEALED.setUp(context);
      await afterStart({ ...context, node: 'n1', prepared });
      return prepared;
    };
    expect((await runOf({ ...rest, setUp })).verdict).toBe('valid');
  });

  it('does not start if `afterStart` keeps failing', async () => {
    const { error } = await runOf({ ...SEALED, setUp: async () => ({ token: 'guessed' }) });
    expect(error?.message).toMatch(/`afterStart` did not succeed for n1 within 60 s: .*wrong token/);
  });
});

describe("an adapter's timers", () => {
  it("follow the run's time", async () => {
    const times: number[] = [];
    const setUp = async ({ clock }: SetUpContext<never>) => {
      const startUs = clock.nowUs();
      await new Promise((resolve) => setTimeout(resolve, 20_000));
      times.push(clock.nowUs() - startUs);
      await wait(30_000);
      times.push(clock.nowUs() - startUs);
    };
    expect((await runOf({ ...REGISTERS, setUp })).verdict).toBe('valid');
    expect(times).toEqual([20e6, 50e6]);
  });

  it('do not let `setUp` wait for ever', async () => {
    const setUp = async () => {
      for (;;) await wait(1000);
    };
    expect((await runOf({ ...REGISTERS, setUp })).error?.message).toContain('it did not end within 60 s');
  });
});

describe.skipIf(noSupervisor)('a Linux program', () => {
  it('has `beside`, `envFile` and `execute`, as an image has', async () => {
    let output = '';
    const command = {
      command: 'server n1',
      files: { '/assay/env': 'GREETING=hello' },
      envFile: '/assay/env',
      beside: { greeter: ['sh', '-c', 'echo $GREETING > greeting; sleep 1000'] },
    };
    const { verdict } = await runOf({
      ...REGISTERS,
      node: { ...REGISTERS.node, native: true, command },
      defaultNodes: 1,
      async setUp({ execute }: SetUpContext<never>) {
        ({ output } = await execute('n1', ['cat', 'greeting']));
      },
    });
    expect([verdict, output]).toEqual(['valid', 'hello\n']);
  });
});

describe('the doctor', () => {
  async function examine(adapter: Adapter, more: { catalogue?: Catalogue; store?: ResultsStore } = {}) {
    const environment = {
      ...more,
      catalogue: more.catalogue ?? (await catalogueOf(adapter)),
      signal: new AbortController().signal,
      onProgress() {},
    };
    return examineAdapter({ system: adapter.name, systemOptions: {}, nodes: 1 }, environment, () => {});
  }
  const complaints = async (adapter: Adapter) =>
    (await examine(adapter)).filter(({ result }) => result !== 'ok' && result !== 'skipped');
  const answering = (outcome: (body: { value: unknown }) => ReturnType<typeof outcomes.ok>) => ({
    ...REGISTERS,
    client: (context: ClientContext<unknown>) =>
      httpClient(context, {
        request: (operation) => ({ path: pathOf(operation) }),
        outcome: (_, body, { f }) => (f === 'read' ? outcome(Object(body)) : outcomes.ok()),
      }),
  });

  it('passes a correct adapter', async () => {
    expect((await examine(REGISTERS)).map(({ name, result }) => `${name} ${result}`).join(', ')).toBe(
      'fields ok, start ok, write ok, read ok, refusal ok, timeout ok, partition skipped, restart ok, outcomes ok',
    );
  });

  it('listens to the servers, and only gives a hint if they run no Raft', async () => {
    const environment = {
      catalogue: await catalogueOf(REGISTERS),
      signal: new AbortController().signal,
      onProgress() {},
    };
    const steps = await examineAdapter({ system: 'registers', systemOptions: {}, nodes: 2 }, environment, () => {});
    expect(steps.at(-1)).toMatchObject({
      name: 'messages',
      result: 'skipped',
      detail: expect.stringContaining('json-lines'),
    });
  });

  it.skipIf(noSupervisor)('passes an adapter with `ports`, whose requests reach the port that they name', async () => {
    const steps = await examine({ name: 'two-ports' }, { catalogue: await loadCatalogue('test/guests/javascript') });
    expect(steps.filter(({ result }) => result !== 'ok' && result !== 'skipped')).toEqual([]);
  });

  it('warns of what the requests and clients give in vain, and goes on', async () => {
    expect(await complaints({ ...SINGLE, client: careless.client })).toMatchObject([
      { name: 'ignored', result: 'warning', detail: expect.stringMatching(/`retries`.*`timeout`/s) },
    ]);
  });

  it('keeps the logs only if a step fails', async () => {
    const store = new ResultsStore(temporaryFolder());
    await examine(SINGLE, { store });
    expect(store.names()).toEqual([]);
    const steps = await examine({ ...SINGLE, client: answering(() => outcomes.ok(7)).client }, { store });
    expect(readFileSync(join(steps.at(-1)?.logs ?? '', 'n1.log'), 'utf8')).toContain('listening');
  });

  it('fails if no read succeeds of a write that was "definitely not executed"', async () => {
    const refused = new Set<unknown>();
    const client = (context: ClientContext<unknown>) => ({
      async invoke(operation: Operation) {
        if (refused.has(operation.key)) return outcomes.unknown('no answer');
        const answer = await REGISTERS.client(context).invoke(operation);
        if (answer.type === 'fail') refused.add(operation.key);
        return answer;
      },
    });
    expect(await complaints({ ...REGISTERS, client })).toMatchObject([{ name: 'outcomes', result: 'failed' }]);
  });

  it('skips an operation that a workload invokes only with other options', async () => {
    const catalogue = await catalogueOf({ ...SINGLE, offers: ['read', 'write', 'rare'] });
    const plain = [...catalogue.workloads.values()].find(({ needs }) => needs.join() === 'read,write') as Workload;
    const workloads = new Map([[plain.name, { ...plain, uses: ['rare'] }]]);
    const steps = await examine(SINGLE, { catalogue: { ...catalogue, workloads } });
    expect(steps.at(-1)).toMatchObject({
      name: 'rare',
      result: 'skipped',
      detail: expect.stringContaining('short run'),
    });
  });

  it('does not call a short run ok if its verdict is unknown', async () => {
    const undecided = { checker: 'mine', verdict: 'unknown', summary: 'No idea.', anomalies: [], facts: {} };
    const traceCheckers = () => [{ name: 'mine', reads: 'trace', observe() {}, conclude: () => undecided }];
    const client = (context: ClientContext<unknown>) => ({
      invoke: async (operation: Operation) =>
        operation.f === 'generate'
          ? outcomes.ok(`${context.id} ${context.clock.nowUs()}`)
          : REGISTERS.client(context).invoke(operation),
    });
    const adapter = { ...REGISTERS, offers: ['read', 'write', 'generate'], client, traceCheckers };
    expect(await complaints(adapter)).toMatchObject([
      { name: 'generate', result: 'unknown', detail: expect.stringContaining('No idea.') },
    ]);
  });

  const { afterStart: _, ...sealedForEver } = SEALED;
  it.each([
    ['start', 'clientPort', { ...REGISTERS, node: { ...REGISTERS.node, clientPort: 81 } }],
    ['read', 'outcomes.ok(null)', answering(({ value }) => outcomes.ok(value ?? undefined))],
    ['read', 'of the same type', answering(({ value }) => outcomes.ok(value && String(value)))],
    ['cas', 'casMismatch', { ...answering(({ value }) => outcomes.ok(value)), offers: ['read', 'write', 'cas'] }],
    [
      'restart',
      'afterStart',
      {
        ...sealedForEver,
        async setUp(context: SetUpContext<never>) {
          const prepared = await SEALED.setUp(context);
          await SEALED.afterStart({ ...context, node: 'n1', prepared });
          return prepared;
        },
      },
    ],
  ])('names the step %s, and advises %s', async (name, advice, adapter) => {
    expect(await complaints(adapter)).toMatchObject([
      { name, result: 'failed', wayOut: expect.stringContaining(advice) },
    ]);
  });

  it('warns of a write that was "definitely not executed", and then appears', async () => {
    const client = (context: ClientContext<unknown>) => {
      const honest = REGISTERS.client(context);
      return {
        async invoke(operation: Operation) {
          const answer = await honest.invoke(operation);
          return answer.type === 'info' ? outcomes.fail(answer.error) : answer;
        },
      };
    };
    expect(await complaints({ ...REGISTERS, client })).toMatchObject([
      { name: 'outcomes', result: 'warning', detail: expect.stringContaining('while all nodes were paused') },
    ]);
  });
});
