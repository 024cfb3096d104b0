import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  defineSystem,
  httpClient,
  type NamedSpecification,
  outcomes,
  type RunEvent,
  type System,
  z,
} from 'assay/plugin';
import { defineProtocol, defineSpecification } from 'assay/spec';
import { describe, expect, it } from 'vitest';
import { run } from '../../../src/library.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import goRaft from '../../guests/go/raft/adapter.js';
import { temporaryFolder } from '../../support/program.js';
import { lacksGo } from '../../support/requirements.js';

const ours = await loadCatalogue(undefined);

async function runOf(system: System, options: Partial<RunOptions> = {}) {
  const events: RunEvent[] = [];
  const record = await run(
    { system: system.name, nodes: system.defaultNodes, nemeses: [], timeLimitMs: 2000, rate: 20, seed: 1, ...options },
    { catalogue: { ...ours, systems: new Map([[system.name, system]]) }, onEvent: (event) => events.push(event) },
  );
  const checks = record.checks.filter(({ checker }) => /-(steps|safety|partial)$/.test(checker));
  return { record, checks, events, trace: events.filter((event) => event.kind === 'trace') };
}

function recording(
  specification: NamedSpecification | undefined,
  env: { AT_START?: string; AT_WRITE?: string; ROTATES?: string },
): System {
  return defineSystem({
    name: 'recording',
    description: '',
    options: z.object({}),
    offers: ['read', 'write'],
    defaultNodes: 1,
    node: {
      kind: 'guest',
      program: new URL('../../guests/javascript/recording-server.cjs', import.meta.url),
      command: () => ({ command: ['server'], env }),
      clientPort: 8080,
    },
    client: (context) =>
      httpClient(context, {
        request: (operation) => ({ path: '/', body: operation }),
        outcome: (_, body, { f }) => (f === 'read' ? outcomes.ok(z.json().parse(body)) : outcomes.ok()),
      }),
    status: async (requests, node) => ({
      up: (await requests.request(node, { method: 'GET', path: '/' })).kind === 'answered',
    }),
    leaderless: true,
    ...(specification && { specification }),
  });
}

/** Allows writes of values up to `most`. */
const bounded = (most: number) =>
  defineProtocol({
    name: 'bounded',
    bounds: { nodes: 1 },
    specification: () =>
      defineSpecification<{ last: number }>({
        initial: { nodes: [{ last: 0 }] },
        actions: [
          {
            name: 'Write',
            statement: 'The node stores a value.',
            guards: [{ name: 'Small', statement: 'It is small.', holds: (_, { value }) => value <= most }],
            effect: (node, { value }) => void Object.assign(node, { last: value }),
          },
        ],
        invariants: [],
      }),
  });
const WRITES = { AT_WRITE: '{"name":"Write","value":VALUE}\n' };

describe('the steps that a guest writes to its file', () => {
  it('survive kills, power failures and a full disk, and have the time of the run', async () => {
    const nemeses = ['kill', 'power', 'disk'].map((name) => ({
      name,
      options: { target: 'all', interval: '500ms', duration: '200ms' },
    }));
    const { record, checks, events, trace } = await runOf(recording(bounded(1e6), WRITES), {
      nemeses,
      timeLimitMs: 8000,
    });
    for (const kind of ['kill', 'power', 'disk-full'] as const)
      expect(record.counts.faults[kind]?.confirmed, kind).toBeGreaterThan(0);
    const writes = events.flatMap((event) => (event.kind === 'ok' && event.f === 'write' ? [event] : []));
    expect(writes.length).toBeGreaterThan(10);
    for (const { value, timeUs } of writes) {
      const step = trace.find((each) => Object(each).value === value);
      expect(timeUs - (step?.timeUs ?? 0), `write ${value}`).toSatisfy((us: number) => us > 0 && us < 1e6);
    }
    expect(checks).toMatchObject([{ checker: 'bounded-steps', verdict: 'valid' }]);
    expect(record.narrative).toContain('The specification bounded was executed.');
  });

  it("are refused by the user's specification", async () => {
    const { checks } = await runOf(recording(bounded(5), WRITES));
    expect(checks).toMatchObject([{ verdict: 'invalid', summary: expect.stringContaining('Write') }]);
  });

  it.each([
    ['{"name":', 'its line 1 is no step'],
    ['{"term":1}', 'it needs a "name"'],
    ['{"name":"Send","to":2,"message":{}}', 'it needs a node\'s id in "to"'],
  ])('are not judged after the line %s', async (line, problem) => {
    const { record, checks } = await runOf(recording(bounded(5), { ...WRITES, AT_START: `${line}\n` }));
    expect(checks).toMatchObject([{ verdict: 'unknown', summary: expect.stringContaining(problem) }]);
    expect(record.verdict).toBe('unknown');
  });

  it('are missed if there are none, and not asked for without a specification', async () => {
    const { record } = await runOf(recording('raft', {}));
    expect(record.verdict).toBe('unknown');
    expect(record.narrative.join(' ')).toContain('no node wrote a line to the file that ASSAY_TRACE names');
    expect((await runOf(recording(undefined, WRITES))).trace).toEqual([]);
  });

  it('are missed if the node replaces the file', async () => {
    const AT_START = '{"name":"Write","value":1}\n';
    const { checks } = await runOf(recording(bounded(5), { ...WRITES, AT_START, ROTATES: 'yes' }));
    expect(checks).toMatchObject([{ verdict: 'unknown', summary: expect.stringContaining('it replaced the file') }]);
  });

  it('are missed if writes succeed after the last one', async () => {
    const AT_START = '{"name":"BecomeLeader","term":1}\n{"name":"AdvanceCommit","commitIndex":1}\n';
    const { checks } = await runOf(recording('raft', { AT_START }));
    expect(checks).toMatchObject([{ verdict: 'unknown', summary: expect.stringContaining('later writes succeeded') }]);
  });

  it("are missed too if they are for the user's specification, or `recorded` names them", async () => {
    const own = recording(bounded(5), { AT_START: '{"name":"Write","value":1}\n' });
    const AT_START = '{"name":"BecomeLeader","term":1}\n{"name":"AdvanceCommit","commitIndex":1}\n';
    for (const system of [own, recording({ name: 'raft', recorded: ['commits'] }, { AT_START })]) {
      const summary = expect.stringMatching(/its last step \(on n1\) is at .* later writes succeeded/);
      expect((await runOf(system)).checks).toMatchObject([{ verdict: 'unknown', summary }]);
    }
  });

  it('are judged by raft-partial if some are missing, and the result names these', async () => {
    const AT_START = '{"name":"BecomeCandidate","term":1}\n{"name":"BecomeLeader","term":1}\n';
    const { record, checks } = await runOf(recording('raft', { AT_START }));
    expect(checks).toMatchObject([{ checker: 'raft-partial' }]);
    expect(record.narrative).toContain(
      'The specification raft was not executed; raft-partial checked the steps, because the trace lacks InitState, UpdateTerm, BecomeFollower, Vote, Append, Durable, AdvanceCommit, Apply, Send, Receive, BecomeLeader.voters.',
    );
  });

  it('are actions of a file in Quint, whose invariants hold or are violated', async () => {
    const quint = join(temporaryFolder(), 'store.qnt');
    const actions = "action init = last' = 0\naction write(value: int): bool = last' = value";
    writeFileSync(quint, `module store {\nvar last: int\n${actions}\nval Small = last <= 5\n}`);
    const env = { AT_WRITE: '{"action":"write","args":[VALUE],"state":{}}\n' };
    const [valid] = (await runOf(recording(quint as `${string}.qnt`, env))).checks;
    expect(valid).toMatchObject({ checker: 'quint-steps', verdict: 'valid' });
    expect(valid?.coverage?.map(({ name }) => name)).toEqual(['write', 'write after write']);
    const { checks, trace } = await runOf(recording({ quint, invariants: ['Small'] }, env));
    const wrong = trace.find((step) => Object(step).args[0] > 5);
    expect(checks[0]?.anomalies).toMatchObject([{ kind: 'Small', toUs: wrong?.timeUs }]);
  });
});

describe.skipIf(await lacksGo())('a Raft in Go', () => {
  const isolating = {
    nemeses: [{ name: 'partition', options: { shape: 'isolate-one', interval: '1s', duration: '2s' } }],
  };

  it('is a Raft of the specification, although it syncs its term before it votes', async () => {
    const nemeses = ['partition', 'kill', 'power'].map((name) => ({ name, options: { interval: '1s' } }));
    const { record, checks, trace } = await runOf(goRaft, { nemeses, timeLimitMs: 8000, rate: 10 });
    expect(checks.map(({ verdict, summary }) => (verdict === 'valid' ? verdict : summary))).toEqual(['valid', 'valid']);
    expect(record.narrative).toContain('The specification raft was executed.');

    const context = { nodes: ['n1', 'n2', 'n3'], options: goRaft.options.parse({}), inOrder: true };
    for (const checker of goRaft.traceCheckers(context)) {
      for (const step of trace) if (step.node !== 'n2' || step.timeUs < 3e6) checker.observe(step);
      expect(await checker.conclude(10_000)).toMatchObject({
        verdict: 'unknown',
        summary: expect.stringContaining('the last step of n2'),
      });
    }
  });

  it('is refused at the vote for a stale candidate, by both specifications', async () => {
    const buggy = (spec: string, seed: number) =>
      runOf(goRaft, {
        ...isolating,
        systemOptions: { bug: 'stale-candidate', spec },
        timeLimitMs: 8000,
        rate: 5,
        seed,
      });
    // Try several seeds, because a seed's run depends on the version of Go. About two of three seeds show the bad vote.
    let seed = 1;
    let found = await buggy('raft', seed);
    while (found.record.verdict !== 'invalid' && seed < 20) found = await buggy('raft', ++seed);
    const [refusal] = found.checks.find(({ checker }) => checker === 'raft-steps')?.anomalies ?? [];
    expect(refusal?.kind).toBe('HandleRequestVoteRequest');
    const [inQuint] = (await buggy('quint', seed)).checks[0]?.anomalies ?? [];
    expect(inQuint).toMatchObject({ place: 'HandleRequestVoteRequest', toUs: refusal?.toUs });
  });
});
