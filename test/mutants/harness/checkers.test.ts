import { executeRun, loadCatalogue, type RunOptions, runOptions } from 'assay';
import { describe, expect, it } from 'vitest';
import type { Checker, CheckResult, Verdict } from '../../../src/contracts/checker.js';
import type { System } from '../../../src/contracts/system.js';
import type { RunEvent } from '../../../src/history/events.js';
import { Random } from '../../../src/kernel/random.js';
import { find } from '../../../src/runner/plugins/catalogue.js';
import { planRun } from '../../../src/runner/run/plan-run.js';
import { createWorkloadAndCheckers } from '../../../src/runner/run/run-checkers.js';

const catalogue = await loadCatalogue(process.cwd());
const raft = find('system', 'raft', catalogue.systems);
const node = raft.node as Extract<System['node'], { kind: 'hosted' }>;

/** Each node is a cluster of its own, and clients ask any of them. */
const splitBrain: Partial<System> = {
  node: { ...node, create: (context) => node.create({ ...context, nodes: [context.id] }) },
  client(context) {
    const clients = context.nodes.map((id) => raft.client({ ...context, nodes: [id] }));
    return {
      async invoke(operation) {
        // Accounts exist everywhere, so that their balances can differ.
        const asked = operation.f === 'open' ? clients : [context.random.pick(clients)];
        return context.random.pick(await Promise.all(asked.map((client) => client.invoke(operation))));
      },
    };
  },
};

/** Nodes report a commit index that wraps around. */
const forgetful: Partial<System> = {
  async status(...question) {
    const status = await raft.status(...question);
    return { ...status, commitIndex: (status.commitIndex ?? 0) % 16 };
  },
};

/** Each node throws at its first request after a while. */
const crashing: System['node'] = {
  ...node,
  create(context) {
    const protocol = node.create(context);
    const step = protocol.step.bind(protocol);
    protocol.step = (input, nowUs) => {
      if (input.kind === 'request' && nowUs > 1_500_000) throw new Error('broken');
      return step(input, nowUs);
    };
    return protocol;
  },
};

const saying = (verdict: Verdict): CheckResult => ({
  checker: 'mutant',
  verdict,
  summary: '',
  anomalies: [],
  facts: {},
});

/** All events of a run of Raft with these changes. */
async function eventsOf(options: RunOptions, changes: Partial<System>): Promise<RunEvent[]> {
  const events: RunEvent[] = [];
  const recorders = (['history', 'trace'] as const).map(
    (reads): Checker => ({
      name: reads,
      reads,
      observe: (event) => events.push(event),
      conclude: () => saying('valid'),
    }),
  );
  const systems = new Map([['raft', { ...raft, ...changes, traceCheckers: () => recorders }]]);
  await executeRun(options, {
    catalogue: { ...catalogue, systems },
    signal: new AbortController().signal,
    onProgress: () => {},
  });
  return events;
}

type Mutation = (checker: Checker) => Partial<Checker>;

const MUTANTS: Readonly<Record<string, Mutation>> = {
  'always valid': () => ({ observe: () => {}, conclude: () => saying('valid') }),
  'always invalid': () => ({ observe: () => {}, conclude: () => saying('invalid') }),
  deaf: () => ({ observe: () => {} }),
  'reads the other stream': ({ reads }) => ({ reads: reads === 'trace' ? 'history' : 'trace' }),
};

/** Expects that each checker keeps the contract, and that none of its mutants does. Without names: those of the workload. */
async function expectContract(
  given: Partial<RunOptions>,
  broken: Partial<System>,
  names?: readonly string[],
): Promise<void> {
  const options = runOptions({ system: 'raft', nodes: 3, timeLimitMs: 2000, rate: 70, ...given });
  const plan = await planRun(options, catalogue);
  const create = () => createWorkloadAndCheckers(plan, new Random(options.seed).fork('workload'));
  const runs = [await eventsOf(options, {}), await eventsOf(options, broken)];
  const verdicts = (name: string, mutate: Mutation = () => ({})) =>
    Promise.all(
      runs.map(async (events) => {
        const checker = create().checkers.find((each) => each.name === name) as Checker;
        Object.assign(checker, mutate(checker));
        for (const event of events)
          if ((event.kind === 'trace') === (checker.reads === 'trace')) checker.observe(event);
        return (await checker.conclude(30_000)).verdict;
      }),
    );
  for (const name of names ??
    create()
      .workload.checkers()
      .map((checker) => checker.name)) {
    expect(await verdicts(name), name).toEqual(['valid', 'invalid']);
    for (const [mutant, mutate] of Object.entries(MUTANTS)) {
      expect(await verdicts(name, mutate), `${name}, ${mutant}`).not.toEqual(['valid', 'invalid']);
    }
    // A checker of a workload that has seen nothing must say so, which makes the run unknown.
    if (names === undefined)
      expect.soft(await verdicts(name, MUTANTS.deaf), `${name}, deaf`).toEqual(['unknown', 'unknown']);
  }
}

describe('a checker accepts a correct cluster and rejects a broken one, and none of its mutants does', () => {
  const offered = [...catalogue.workloads.values()].filter(({ needs }) => needs.every((f) => raft.offers.includes(f)));

  it.each(offered)('those of the workload $name', ({ name }) => expectContract({ workload: name }, splitBrain));

  it('those of traces', () => expectContract({}, splitBrain, ['raft-safety', 'raft-steps']));

  it('that of statuses', () => expectContract({}, forgetful, ['reported-status']));

  it('those of crashes and recovery', () => expectContract({}, { node: crashing }, ['crashes', 'availability']));
});
