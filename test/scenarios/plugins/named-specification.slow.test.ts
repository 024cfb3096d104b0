import { rmSync } from 'node:fs';
import { defineSystem, type Effect, type HostedNode, type System, type TraceStep } from 'assay/plugin';
import { defineProtocol, defineSpecification, raft as raftOfSpec } from 'assay/spec';
import { describe, expect, it } from 'vitest';
import { nodeIds } from '../../../src/core/kernel/ids.js';
import { recordedFile } from '../../../src/core/reading/recorded-file.js';
import { check, run } from '../../../src/library.js';
import { buildRunView } from '../../../src/results/report/run-view/build-run-view.js';
import { readEvents } from '../../../src/results/store/event-reader.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import type { RunOptions, RunRecord } from '../../../src/results/store/run-record.js';
import { Storyteller } from '../../../src/results/story/storyteller.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { TraceVocabulary } from '../../../src/systems/plugin/trace-vocabulary.js';
import { expectToSurvive } from '../../support/later-trouble.js';
import { sized } from '../../support/nightly.js';
import { temporaryFolder } from '../../support/program.js';
import { passing, relay } from '../../unit/conformance/spec/relay.js';
import smallRaft from './small-raft.js';

const ours = await loadCatalogue(undefined);
const raft = findPlugin('system', 'raft', ours.systems);
const catalogueWith = (system: System) => ({ ...ours, systems: new Map([[system.name, system]]) });
const FAULTS = ['kill', 'partition', 'pause'].map((name) => ({ name, options: { interval: '1s' } }));

function runOf(system: System, options: Partial<RunOptions> = {}, store?: ResultsStore): Promise<RunRecord> {
  return run(
    { system: system.name, nemeses: [], timeLimitMs: 2000, rate: 30, seed: 1, ...options },
    { catalogue: catalogueWith(system), ...(store && { store }) },
  );
}

async function storedRunOf(system: System, options: Partial<RunOptions> = {}) {
  const store = new ResultsStore(temporaryFolder());
  const record = await runOf(system, options, store);
  const folder = store.open(record.id);
  const traceFile = recordedFile(folder.file('trace.ndjson'));
  const trace = [];
  for await (const event of readEvents(traceFile)) trace.push(event);
  const again = () => check(folder.path, { catalogue: catalogueWith(system) });
  return { record, trace, traceFile, folder: folder.path, again };
}

const ofTrace = ({ checks }: { checks: readonly RunRecord['checks'][number][] }) =>
  checks.filter(({ checker }) => /-(steps|safety|partial)$/.test(checker));
const namesOf = (system: System) =>
  system.traceCheckers({ nodes: ['n1'], options: system.options.parse({}), inOrder: true }).map(({ name }) => name);

describe("a user's Raft that names raft", () => {
  const KINDS = ['all', 'no-messages', 'few-fields', 'elections', 'states', 'own-answers', 'own-steps'];

  it.each(KINDS)('is valid under faults if it records %s', async (records) => {
    const seeds = sized(1, 20);
    let withNewLeader = 0;
    for (let seed = 1; seed <= seeds; seed++) {
      const record = await runOf(smallRaft, { systemOptions: { records }, nemeses: FAULTS, timeLimitMs: 6000, seed });
      if (record.counts.leaderChanges > 0) withNewLeader++;
      expect(ofTrace(record)).toMatchObject([{ checker: 'raft-partial', verdict: 'valid' }]);
      expect(ofTrace(record)[0]?.summary).toContain('Not checked: ');
    }
    // With some seeds, the faults of so short a run hit only followers.
    expect(withNewLeader).toBeGreaterThan(seeds / 2);
  });

  it('is a Raft of the specification, although its messages wait for the disk and have no rounds or hints', async () => {
    const complete = defineSystem({ ...smallRaft, specification: { name: 'raft', complete: true } });
    for (let seed = 1; seed <= sized(1, 20); seed++) {
      const record = await runOf(complete, { nemeses: FAULTS, timeLimitMs: 20_000, rate: 30, seed });
      expect(ofTrace(record).map(({ verdict, summary }) => (verdict === 'valid' ? verdict : summary))).toEqual([
        'valid',
        'valid',
      ]);
    }
  });

  it('is told which of its steps were left out', async () => {
    const [result] = ofTrace(await runOf(smallRaft, { systemOptions: { records: 'own-steps' } }));
    expect(result?.caveat).toBe('warning');
    expect(result?.summary).toMatch(/did not check steps that raft does not have: Execute \(trace.ndjson, line \d+;/);
  });

  it('is not valid if it records nothing', async () => {
    const record = await runOf(smallRaft, { systemOptions: { records: 'nothing' } });
    expect(record.verdict).toBe('unknown');
    expect(record.narrative).toContain('The trace is empty, so no step was checked.');
  });

  it.each(['few-fields', 'all'])(
    'is refused for a second vote, also in the stored run, if it records %s',
    async (records) => {
      const systemOptions = { records, bug: 'votes-twice' };
      const { record, trace, traceFile, again } = await storedRunOf(smallRaft, {
        systemOptions,
        nodes: 15,
        timeLimitMs: 500,
      });
      expect(ofTrace(record)[0]?.anomalies[0]?.kind).toBe('VoteOnce');
      expect(ofTrace(await again())).toEqual(ofTrace(record));
      const context = { nodes: nodeIds(15), options: smallRaft.options.parse(systemOptions), inOrder: true };
      for (const checker of smallRaft.traceCheckers(context)) await expectToSurvive(checker, trace);

      const teller = new Storyteller({ checker: 'raft-partial', rule: 'VoteOnce' });
      for (const event of trace) teller.observe(event);
      expect(teller.tell(record.checks)?.join('\n')).toMatch(/n\d+ asks for votes in term 1\b/);

      rmSync(traceFile);
      expect((await again()).verdict).toBe('invalid');
    },
  );

  it('gets the check of complete traces if it records all that the reference does', async () => {
    const port = defineSystem({ ...raft, name: 'port', specification: 'raft' });
    const [correct] = ofTrace(await runOf(port));
    expect(correct).toMatchObject({ checker: 'raft-steps', verdict: 'valid' });
    expect(correct?.coverage?.filter(({ times }) => times > 0).length).toBeGreaterThan(10);
    expect(correct?.coverage?.filter(({ rarity }) => rarity)).toEqual([]);
    const buggy = await runOf(port, { systemOptions: { mutant: 'persist-ack-before-fsync' } });
    expect(firstFailureOf(buggy)?.checker).toBe('raft-steps');
  });
});

describe('a Raft that records only its commit index', () => {
  const port = defineSystem({ ...raft, name: 'port', specification: 'raft' });
  const state = (commitIndex: number) => [{ name: 'State', commitIndex } as unknown as TraceStep];
  const commits = (told: (index: number) => number) =>
    recording(port, (step) =>
      step.name === 'AdvanceCommit' ? state(told(step.commitIndex)) : step.name === 'InitState' ? state(0) : [],
    );

  it('may lose it in each restart', async () => {
    const nemeses = ['kill', 'power', 'disk', 'membership', 'upgrade'].map((name) => ({
      name,
      options: { interval: '1s', duration: '300ms' },
    }));
    const record = await runOf({ ...port, node: commits((index) => index) }, { nemeses, timeLimitMs: 10_000 });
    expect(ofTrace(record)).toMatchObject([{ anomalies: [], marked: [{ reason: 'unrecorded' }] }]);
  });

  it('may not lose it in a run without a restart, nor in the stored run', async () => {
    const { record, again } = await storedRunOf({ ...port, node: commits((index) => index % 20) });
    expect(ofTrace(record)[0]?.anomalies[0]?.kind).toBe('CommitMonotonic');
    expect(ofTrace(await again())).toEqual(ofTrace(record));
  });
});

describe('a port of a reference that never records one kind of step', () => {
  it.each([
    ['raft', { snapshotEntries: 10, trailingEntries: 2 }],
    ['pbft', { checkpointInterval: 4, logWindow: 8 }],
    ['parallel-raft', {}],
  ] as const)('differs from %s itself, whose refusals nothing excuses', async (system, systemOptions) => {
    const words = new TraceVocabulary();
    await run(
      { system, systemOptions, nemeses: FAULTS, timeLimitMs: 5000, rate: 10, seed: 2 },
      { catalogue: ours, onEvent: (event) => event.kind === 'trace' && words.note(event) },
    );
    expect(words.missing(system, [])).toEqual([]);
  });

  it.each([
    ['raft', 'Receive AppendEntriesResponse', { checker: 'raft-partial', verdict: 'valid', caveat: 'warning' }],
    ['pbft', 'Receive Commit', { verdict: 'unknown' }],
    ['parallel-raft', 'AdoptLog', { verdict: 'unknown' }],
  ] as const)('of %s, %s, is told so and not refused', async (name, left, expected) => {
    const port = defineSystem({ ...findPlugin('system', name, ours.systems), name: 'port', specification: name });
    const kindOf = (step: TraceStep) => ('message' in step ? `${step.name} ${step.message.type}` : step.name);
    const node = recording(port, (step) => (kindOf(step) === left ? [] : [step]));
    const [result] = ofTrace(await runOf({ ...port, node }));
    expect(result).toMatchObject(expected);
    expect(result?.summary).toContain(`because the nodes never recorded ${left}.`);
    expect(result?.marked).toContainEqual(expect.objectContaining({ reason: 'unrecorded', nodes: expect.any(Array) }));
  });

  it('of raft, BecomeCandidate, gets the check of partial traces', async () => {
    const port = defineSystem({ ...findPlugin('system', 'raft', ours.systems), name: 'port', specification: 'raft' });
    const node = recording(port, (step) => (step.name === 'BecomeCandidate' ? [] : [step]));
    const [result] = ofTrace(await runOf({ ...port, node }));
    expect(result).toMatchObject({ checker: 'raft-partial', verdict: 'valid' });
    expect(result?.summary).toContain('Not checked: ');
  });
});

describe.each(['pbft', 'parallel-raft'] as const)("a user's system that names %s", (name) => {
  const port = defineSystem({ ...findPlugin('system', name, ours.systems), name: 'port', specification: name });

  it('is checked if its trace is complete', async () => {
    expect(ofTrace(await runOf(port))).toMatchObject([{ verdict: 'valid' }]);
  });

  it('is neither valid nor invalid if its trace lacks steps', async () => {
    const node = recording(port, (step) => (step.name === 'Receive' ? [] : [step]));
    const [result] = ofTrace(await runOf({ ...port, node }));
    expect(result?.verdict).toBe('unknown');
    expect(result?.summary).toBe(
      `No step was checked, because ${name} needs a complete trace: it has no event Receive.`,
    );
  });
});

/** Wraps the system's nodes so that each trace step is replaced by the steps that `replace` returns. */
function recording(system: System, replace: (step: TraceStep) => readonly TraceStep[]): HostedNode {
  const node = system.node as HostedNode;
  const changed = (effects: readonly Effect<unknown>[]): Effect<unknown>[] =>
    effects.flatMap((effect): Effect<unknown>[] => {
      if (effect.kind === 'trace') return replace(effect.step).map((step) => ({ kind: 'trace', step }));
      return [effect.kind === 'persist' ? { ...effect, then: changed(effect.then) } : effect];
    });
  return {
    ...node,
    create(context) {
      const inner = node.create(context);
      return {
        start: (...given) => changed(inner.start(...given)),
        step: (...given) => changed(inner.step(...given)),
        status: () => inner.status(),
      };
    },
  };
}

describe("a user's steps with built-in names", () => {
  interface Ballot {
    readonly name: 'Prepare' | 'Commit' | 'Vote' | 'Execute' | 'Prepared';
    readonly ballot: number;
  }
  const OTHER_FIELDS: readonly TraceStep[] = [
    ...(['Prepare', 'Commit', 'Vote', 'Execute', 'Prepared'] as const).map((name): Ballot => ({ name, ballot: 3 })),
    ...[
      'InitState',
      'Apply',
      'BecomeLeader',
      'EnterView',
      'StartNode',
      'CommitEntries',
      'AdvanceCommit',
      'Durable',
    ].map((name) => ({ name, slot: 1 })),
    { name: 'Append', entries: [null, { term: 1, command: 'x' }] },
    { name: 'Execute', sequence: 4, command: 'x' },
    { name: 'GroupStep', step: null },
    { owner: { name: 'Send' }, name: 'Lock' },
    { name: 'Send', to: 'n2', message: { type: 'Prepare', ballot: 3, auth: 'a' }, urgent: true },
    { name: 'Send', to: 'n2', message: { type: 'Batch', requests: [{ f: 'read' }], placed: 2 } },
    { name: 'Send', to: 'n2', message: { type: 'AppendEntries', entries: ['x'] } },
  ];
  /** Steps with the same names and fields as built-in ones. Only the adapter's specification distinguishes them. */
  const SAME_FIELDS: readonly TraceStep[] = [
    { name: 'BecomeLeader', term: 77, voters: [] },
    { name: 'Append', term: 77, from: 1, entries: [{ term: 77, digest: 1, command: 'x' }] },
    { name: 'Execute', view: 0, sequence: 1, digest: 'd', requests: [], skipped: [] },
  ];
  const counting = (steps: readonly TraceStep[]) =>
    defineProtocol({
      name: 'counting',
      bounds: { nodes: 3 },
      specification: ({ nodes }) =>
        defineSpecification<{ steps: number }>({
          initial: { nodes: Array.from({ length: nodes }, () => ({ steps: 0 })) },
          actions: [...new Set(steps.map(({ name }) => name))].map((name) => ({
            name,
            statement: 'A node counts its steps.',
            effect(node) {
              node.steps++;
            },
          })),
          invariants: [],
        }),
    });
  const atStart = (steps: readonly TraceStep[]) =>
    recording(smallRaft, (step) => (step.name === 'InitState' ? steps : []));

  const own = [...OTHER_FIELDS.filter(({ name }) => name !== 'Send'), ...SAME_FIELDS];
  it.each([
    ['no specification', OTHER_FIELDS, { traceCheckers: () => [] }],
    ['a specification of its own', own, { specification: counting(own) }],
  ])('are stored whole and not read as built-in ones, with %s', async (_, steps, fields) => {
    const { record, trace, folder, again } = await storedRunOf(
      defineSystem({ ...smallRaft, node: atStart(steps), ...fields }),
    );
    expect([record.verdict, record.error]).toEqual(['valid', undefined]);
    expect(trace.filter((event) => 'node' in event && event.node === 'n1')).toStrictEqual(
      steps.map((step) => ({ kind: 'trace', timeUs: expect.any(Number), node: 'n1', ...step })),
    );
    expect(ofTrace(await again())).toEqual(ofTrace(record));

    const view = await buildRunView(folder, { aroundUs: 0 });
    expect(view.batchPhases).toBeUndefined();
    expect(view.nodes.flatMap(({ spans }) => spans).filter(({ state }) => state === 'leader')).toMatchObject([
      { term: 1 },
    ]);
  });

  it('are not told as built-in ones', async () => {
    const teller = new Storyteller({ checker: 'c', rule: 'r' });
    for (const step of OTHER_FIELDS) teller.observe({ ...step, kind: 'trace', timeUs: 1, node: 'n1' } as never);
    const anomalies = [{ kind: 'r', title: 'it went wrong', story: [], operations: [], toUs: 1e6 }];
    expect(teller.tell([{ checker: 'c', verdict: 'invalid', summary: '', facts: {}, anomalies }])).toEqual([
      '1.000 s: it went wrong.',
    ]);
  });

  it.each([
    ['a message has no type', 'could not be read', { name: 'Send', to: 'n2', message: { kind: 'Pay' } }],
    [
      'a sender recorded nothing',
      'n3 sent messages but recorded nothing',
      { name: 'Receive', from: 'n3', message: { type: 'Pay' } },
    ],
    [
      'a sender stopped recording',
      'n2 sent messages but recorded nothing after its event 1',
      { name: 'Receive', from: 'n2', message: { type: 'Pay' } },
    ],
  ])('are not valid if %s', async (_, unknownReason, step) => {
    const steps = [{ name: 'Start', node: 'n2' }, step];
    const system = defineSystem({ ...smallRaft, specification: counting([{ name: 'Start' }]) });
    const [checker] = system.traceCheckers({
      nodes: ['n1', 'n2', 'n3'],
      options: system.options.parse({}),
      inOrder: true,
    });
    for (const each of steps) checker?.observe({ kind: 'trace', timeUs: 1, node: 'n1', ...each } as never);
    expect(await checker?.conclude(0)).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining(unknownReason),
    });
  });

  it('are told in the words of their rules, the last 40 of them', () => {
    const system = defineSystem({ ...smallRaft, specification: counting([{ name: 'Execute' }]) });
    const teller = system.ownSteps?.(system.options.parse({}))?.teller(['n1', 'n2', 'n3']);
    for (let timeUs = 1; timeUs <= 50; timeUs++) {
      teller?.observe({ kind: 'trace', timeUs, node: 'n2', name: 'Execute', slot: timeUs } as never);
    }
    const told = teller?.tell(45).map(({ text }) => text);
    expect(told?.slice(0, 3)).toEqual([
      'the nodes take 5 steps, not shown here',
      'n2 takes Execute (slot 6) and sets steps = 6. Execute: A node counts its steps',
      'n2 takes Execute (slot 7) and sets steps = 7',
    ]);
    expect(told).toHaveLength(41);
  });

  it('are not told as steps of the specification once one is refused', () => {
    const system = defineSystem({ ...smallRaft, specification: relay() });
    const teller = system.ownSteps?.(system.options.parse({}))?.teller(['n1', 'n2', 'n3']);
    for (const laps of [1, 2]) teller?.observe({ ...passing('n1', 'n2', laps)[0], kind: 'trace', timeUs: 1 } as never);
    expect(teller?.tell(1)).toMatchObject([{ text: expect.stringContaining('laps = 1') }]);
  });

  it('must not have the fields that Assay adds', async () => {
    // @ts-expect-error
    const record = await runOf({ ...smallRaft, node: atStart([{ name: 'Grant', kind: 'shared' }]) });
    expect(record.verdict).toBe('unknown');
    expect(record.error?.message).toMatch(/^n\d recorded a step Grant with a field `kind`/);
  });

  it('are judged after each fault, and must be recorded', async () => {
    const steps = [{ name: 'Start' }];
    const protocol = counting(steps);
    const mapping = (nodes: readonly string[]) => ({
      specification: protocol.specification({ nodes: nodes.length }),
      cutsAfter: [],
    });
    const system = defineSystem({ ...smallRaft, node: atStart(steps), specification: { ...protocol, mapping } });
    const [result] = ofTrace(await runOf(system, { nemeses: FAULTS.slice(0, 1), timeLimitMs: 5000 }));
    expect(result?.facts.cuts).toBeGreaterThan(1);
    expect((await runOf({ ...system, node: atStart([]) })).verdict).toBe('unknown');
  });
});

describe('the field specification', () => {
  const mine = () => [{ name: 'mine', reads: 'trace', observe() {}, conclude: () => Promise.reject() } as const];

  it('adds to the checkers of the adapter, and replaces that of a system that is spread', () => {
    const both = defineSystem({ ...smallRaft, specification: 'raft', traceCheckers: mine });
    expect(namesOf(both)).toEqual(['raft-steps', 'mine']);
    expect(namesOf(defineSystem({ ...both, specification: 'pbft' }))).toEqual(['pbft-steps', 'mine']);
  });

  it("gives the system the specification's least number of nodes", () => {
    const specification = () => defineSpecification({ initial: { nodes: [] }, actions: [], invariants: [] });
    const large = defineProtocol({ name: 'large', bounds: { nodes: 4 }, leastNodes: 4, specification });
    expect(defineSystem({ ...smallRaft, specification: large }).leastNodes).toBe(4);
  });

  it('of a built-in system is still checked if an adapter adds its own checkers', () => {
    expect(namesOf(defineSystem({ ...raft, traceCheckers: mine }))).toEqual([...namesOf(raft), 'mine']);
    const wrapping: typeof raft.traceCheckers = (context) => [...raft.traceCheckers(context), ...mine()];
    expect(namesOf(defineSystem({ ...raft, traceCheckers: wrapping }))).toEqual([...namesOf(raft), 'mine']);
    expect(namesOf(defineSystem({ ...raft, specification: undefined as never, traceCheckers: mine }))).toEqual([
      'mine',
    ]);
  });

  it.each([
    ['Raft', 'names the unknown specification "Raft"'],
    [{ name: 'raft', prevote: true }, 'has a wrong setting (Unrecognized key: "prevote")'],
    [{ name: 'raft', leaseMs: '1s' }, 'has a wrong setting (leaseMs: '],
    [raftOfSpec({ servers: 3, elections: 1, values: 1, restarts: 0 }), 'names no specification'],
    [null, 'names no specification'],
  ])('is refused if it is none (%#)', (specification, problem) => {
    expect(() => defineSystem({ ...smallRaft, specification: specification as never })).toThrow(problem);
  });

  it('is not overlooked in a group, or without defineSystem', async () => {
    const observation = { specification: 'raft' } as never;
    expect(() => defineSystem({ ...smallRaft, observation })).toThrow('has `specification` in `observation`');
    await expect(runOf({ ...smallRaft, specification: 'pbft' } as System)).rejects.toThrow('names a specification');
  });
});
