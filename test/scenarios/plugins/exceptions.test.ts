import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Protocol } from '../../../src/core/contracts/protocol.js';
import type { System } from '../../../src/core/contracts/system.js';
import type { AssayError } from '../../../src/core/kernel/errors.js';
import { check, run } from '../../../src/library.js';
import { type Catalogue, findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { asPluginError } from '../../../src/run/catalogue/plugin-stack.js';
import type { RunEnvironment } from '../../../src/run/context/environment.js';
import { smallEnvironment } from '../../support/small-campaign.js';

// Uncatchable errors are tested in `test/e2e/plugins.test.ts`, because here they would also reach the test runner.

const own = await loadCatalogue(undefined);
const raft = findPlugin('system', 'raft', own.systems);
const register = findPlugin('workload', 'register', own.workloads);
const kill = findPlugin('nemesis', 'kill', own.nemeses);

function boom(): never {
  throw new Error('boom');
}

function catalogueWith({ system = {}, workload = {}, nemesis = {} }): Catalogue {
  return {
    ...own,
    systems: new Map([['mine', { ...raft, name: 'mine', ...system }]]),
    workloads: new Map([['mine', { ...register, name: 'mine', ...workload }]]),
    nemeses: new Map([['mine', { ...kill, name: 'mine', disturbsLeader: false, ...nemesis }]]),
  };
}

function runWith(plugins: Parameters<typeof catalogueWith>[0], environment: Partial<RunEnvironment> = {}) {
  const catalogue = catalogueWith(plugins);
  const nemeses = [{ name: 'mine', options: { interval: '200ms', duration: '200ms' } }];
  const short = { nodes: 3, timeLimitMs: 2000, recoveryMs: 6000, rate: 100 };
  return run({ system: 'mine', workload: 'mine', nemeses, ...short }, { catalogue, hashed: true, ...environment });
}

/** Raft, in which `change` wraps or replaces the protocol of n2. */
function withNode(change: (protocol: Protocol<unknown>) => unknown): { system: Partial<System> } {
  const { node } = raft;
  if (node.kind !== 'hosted') throw new Error('Raft is hosted');
  const create: typeof node.create = (context) =>
    (context.id === 'n2' ? change(node.create(context)) : node.create(context)) as Protocol<unknown>;
  return { system: { node: { ...node, create } } };
}

it("a built-in system's status that throws ends the run", async () => {
  const { status } = raft;
  let polls = 0;
  const spy = vi
    .spyOn(raft, 'status')
    .mockImplementation(async (...given) => (given[1] === 'n2' && ++polls > 10 ? boom() : status(...given)));
  onTestFinished(() => spy.mockRestore());
  const { verdict, error } = await run(
    { system: 'raft', nodes: 3, nemeses: [], timeLimitMs: 5000, rate: 20 },
    { catalogue: own },
  );
  expect([verdict, error?.message]).toEqual(['unknown', expect.stringContaining('boom')]);
});

it('a frozen system keeps its fields while its exceptions are watched', async () => {
  const catalogue = { ...own, systems: new Map([['mine', Object.freeze({ ...raft, name: 'mine' })]]) };
  const { verdict } = await run({ system: 'mine', nodes: 3, timeLimitMs: 1000, rate: 20 }, { catalogue });
  expect(verdict).toBe('valid');
});

it('a node with a hook that is gone is refused, and not blamed for a crash', async () => {
  const { verdict, error } = await runWith(withNode((protocol) => Object.assign(protocol, { readsWallClock: true })));
  expect(verdict).toBe('unknown');
  expect(error).toMatchObject({ code: 'plugin', message: expect.stringContaining('`readsWallClock`') });
});

describe("an exception in a user's node is its crash", () => {
  it.each<[string, (protocol: Protocol<unknown>) => unknown]>([
    ['create', boom],
    ['an async create', async () => boom()],
    ['status', (protocol) => Object.assign(protocol, { status: boom })],
    ['an async status', (protocol) => Object.assign(protocol, { status: async () => boom() })],
    ['an async start', (protocol) => Object.assign(protocol, { start: async () => boom() })],
    ['an async step', (protocol) => Object.assign(protocol, { step: async () => boom() })],
  ])('in %s, with the stack', async (_, change) => {
    const { verdict, error, checks } = await runWith(withNode(change));
    expect({ verdict, error }).toEqual({ verdict: 'invalid', error: undefined });
    expect(checks[0]?.summary).toMatch(/^n2 panicked at .*: boom/);
    expect(checks[0]?.anomalies[0]?.story[1]).toMatch(/Error: boom\n +at .*boom.*\(exceptions\.test\.ts:/);
  });

  it.each([
    ['{"code":7}', () => Promise.reject({ code: 7 })],
    ['the protocol returned a promise', async () => []],
  ])('also without an Error: %s', async (reason, step) => {
    const { checks } = await runWith(withNode((protocol) => Object.assign(protocol, { step })));
    expect(checks[0]?.summary).toContain(reason);
  });
});

describe('an exception in another part of a plugin names it, with the stack', () => {
  const workloadWith = (members: object) => ({
    workload: { create: (context: never) => ({ ...register.create(context), ...members }) },
  });
  const checker = { name: 'picky', reads: 'history', observe: boom, conclude: boom };
  const status: System['status'] = async (...given) => (given[1] === 'n2' ? boom() : raft.status(...given));

  it.each([
    ['boom (system mine threw in client)', { system: { client: boom } }],
    ['boom (system mine threw in status)', { system: { status } }],
    ['boom (workload mine threw in next)', workloadWith({ next: boom })],
    ['workload mine threw in learn: boom', workloadWith({ learn: boom })],
    ['boom (workload mine threw in finalReads)', workloadWith({ finalReads: boom })],
    ['the checker picky threw in observe: boom', workloadWith({ checkers: () => [checker] })],
    ['boom (nemesis mine threw in next)', { nemesis: { next: boom } }],
  ])('%s', async (what, plugins) => {
    const { verdict, error } = await runWith(plugins);
    expect(verdict).toBe('unknown');
    expect(error?.code).toBe('plugin');
    expect(error?.message.split('\n')[0]).toBe(what);
    expect(error?.message).toMatch(/\n +at .*exceptions\.test\.ts:/);
  });

  it('as a warning if the run goes on', async () => {
    const stateDigest: System['stateDigest'] = async (...given) =>
      given[1] === 'n2' ? boom() : raft.stateDigest?.(...given);
    const { checks } = await runWith({ system: { stateDigest } });
    expect(checks.find(({ checker: name }) => name === 'plugin-errors')).toMatchObject({
      caveat: 'warning',
      summary: expect.stringMatching(
        /^The system mine threw in stateDigest, \d+ times?: boom, at .*exceptions\.test\.ts:/,
      ),
    });
  });

  it('as unknown if no digest could be compared', async () => {
    const { checks } = await runWith({ system: { stateDigest: async () => boom() } });
    expect(checks.find(({ checker: name }) => name === 'plugin-errors')).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('The `stateDigest` of system mine could not be checked'),
    });
  });

  it("outside of a run too, unless the stack has only Assay's code", () => {
    const ofAssay = Object.assign(new Error('boom'), {
      stack: `Error: boom\n    at f (${process.cwd()}/src/a.ts:1:1)`,
    });
    expect(asPluginError(ofAssay)).toBeUndefined();
    expect(asPluginError(new Error('boom'))?.message).toMatch(/^the plugin .*exceptions\.test\.ts threw: boom/);
    expect(asPluginError('boom')?.message).toBe('a plugin threw: boom');
  });
});

describe('a malformed result of a plugin names the wrong fields, and shows the right form', () => {
  const workloadWith = (members: object) => ({
    workload: { create: (context: never) => ({ ...register.create(context), ...members }) },
  });
  const checkerWith = (members: object) =>
    workloadWith({ checkers: () => [{ name: 'picky', reads: 'history', observe() {}, conclude: boom, ...members }] });
  const invalid = { checker: 'picky', verdict: 'invalid', summary: 'Bad.', anomalies: [], facts: {} };
  const returning = (episode: unknown) => ({ nemesis: { needs: () => ['cut', 'kill'], next: () => episode } });
  const cut = { kind: 'cut', links: [{ from: 'n1', to: 'n2' }] };

  it.each([
    [
      'conclude: anomalies[0] lacks kind, title, story and operations',
      checkerWith({ conclude: () => ({ ...invalid, anomalies: [{ type: 'went-back', message: 'bad' }] }) }),
    ],
    [
      'conclude: it lacks checker, verdict, summary, anomalies and facts',
      checkerWith({ conclude: async () => ({ valid: true }) }),
    ],
    [
      "conclude: verdict is 'pass', not one of valid,",
      checkerWith({ conclude: () => ({ ...invalid, verdict: 'pass' }) }),
    ],
    // Such a checker would get no events, and so pass.
    ["checkers: [0].reads is 'operations', not one of history, trace", checkerWith({ reads: 'operations' })],
    [
      'create: it lacks finalReads; checkers is [], not a function',
      workloadWith({ finalReads: undefined, checkers: [] }),
    ],
    ['next: it lacks f', workloadWith({ next: () => ({ type: 'read', key: 'x' }) })],
    ['next: it is a promise', workloadWith({ next: async () => ({ f: 'read', key: 'x' }) })],
    ["finalReads: [0] is 'x', not an object", workloadWith({ finalReads: () => ['x'] })],
    [
      "next: faults[0].links[0] is [ 'n1', 'n2' ], not an object",
      returning({ faults: [{ ...cut, links: [['n1', 'n2']] }] }),
    ],
    ['next: faults[0] lacks nodes', returning({ faults: [{ kind: 'kill', node: 'n1' }] })],
    ['next: faults[0].kind must be one of', returning({ faults: [{ ...cut, kind: 'partition' }] })],
    ['next: it lacks faults', returning(cut)],
    ['moves: [0] lacks links', returning({ faults: [cut], moves: () => [{ kind: 'cut' }] })],
  ])('%s', async (problem, plugins) => {
    // An error before the cluster starts is thrown.
    const { error } = await runWith(plugins).catch((thrown: AssayError) => ({ error: thrown }));
    expect(error?.code).toBe('plugin');
    expect(error?.message).toContain(` mine returned a malformed result from ${problem}`);
    expect(error?.wayOut).toMatch(/^Return [[{]/);
  });

  it("but a workload's checker without `reads` gets the history", async () => {
    let answers = 0;
    const observe = ({ kind }: { kind: string }) => {
      if (kind === 'ok') answers++;
    };
    const plugins = checkerWith({ reads: undefined, observe, conclude: () => invalid });
    const { store } = await smallEnvironment();
    const { id, error, counts } = await runWith(plugins, { store });
    expect(error).toBeUndefined();
    expect(counts.ok).toBeGreaterThan(0);
    expect(answers).toBe(counts.ok);
    await check(join(store.path, id), { catalogue: catalogueWith(plugins) });
    expect(answers).toBe(2 * counts.ok);
  });

  it('but a fault may have further fields, and `moves` may be false', async () => {
    const { error } = await runWith(
      returning({ faults: [{ ...cut, links: [{ from: 'n1', to: 'n2', why: 'x' }] }], moves: false }),
    );
    expect(error).toBeUndefined();
  });
});
