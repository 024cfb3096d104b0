import { describe, expect, it } from 'vitest';
import { FEATURES, type Feature } from '../../spec/raft/features.js';
import { type RaftSpecification, raft } from '../../spec/raft/raft.js';
import { tracedRaft } from '../../spec/raft/traced.js';
import { raftStepsChecker as checker } from '../../src/conformance/raft/raft-steps.js';
import { breakagesOf, isNoticed, judged } from '../support/broken-specifications.js';
import { record } from './raft-specification.setup.js';

const OPTIONS = { electionTimeoutMs: 100, heartbeatMs: 30, snapshotEntries: 8, trailingEntries: 1 };
const FAULTS =
  'partition:shape=isolate-leader,duration=350ms,interval=250ms,kill:target=one,duration=200ms,interval=300ms';
const LATE = 'packet:kind=reorder,probability=0.3,delay=400ms,links=all,duration=10s,interval=1ms';
const RUNS: readonly (readonly [nemesis: string, options: object])[] = [
  [`${FAULTS},${LATE}`, { snapshotChunkCharacters: 128, reads: 'read-index' }],
  ['transfer:interval=200ms,kill:target=one,duration=300ms,interval=100ms', { reads: 'lease' }],
  ['transfer:to=down,rounds=1,interval=200ms,duration=400ms', {}],
  ['membership:change=replace,duration=200ms,interval=100ms', { reads: 'follower' }],
  ['membership:change=shrink,duration=200ms,interval=100ms', { membershipChanges: 'joint' }],
];
const correct = await Promise.all(
  RUNS.map(([nemesis, options]) =>
    record({
      nemesis,
      seed: 1,
      nodes: 3,
      timeLimitMs: 2500,
      load: { rate: 40, operationTimeoutMs: 1000 },
      systemOptions: { ...OPTIONS, ...options },
    }),
  ),
);
const TRACED = tracedRaft({ servers: 3, preVote: true });

/**
 * Steps that the reference Raft never takes: it adds a server as a learner first. `steps/configurations.test.ts` has
 * traces with this step.
 */
const NOT_BY_THE_REFERENCE = ['AddServer'];
/** Steps of which only the guards are tested, because their effects change nothing that a trace must show. */
const ONLY_GUARDS = ['TakeSnapshot', 'FollowerRead', 'LeaseRead', 'Compact', 'ReadIndex', 'ResumeLeadership'];

describe('correct runs of Raft', () => {
  it('take every step of the specification, and its invariants judge each leader and restart', async () => {
    const taken = new Set<string>();
    for (const { events, context } of correct) {
      const { verdict, coverage = [], facts } = await judged(checker(context), events);
      expect(verdict).toBe('valid');
      expect(facts.cuts).toBe(events.filter(({ name }) => name === 'BecomeLeader' || name === 'InitState').length - 1);
      for (const { name, times } of coverage) if (times > 0) taken.add(name);
    }
    const steps = [...TRACED.actions, ...TRACED.handlers].map(({ name }) => name);
    expect(steps.filter((name) => !taken.has(name))).toEqual(NOT_BY_THE_REFERENCE);
  });

  it('are judged by all rules of the model, except those that compare clocks', () => {
    const namesOf = ({ actions, handlers, invariants, stepInvariants }: RaftSpecification) =>
      [...actions, ...handlers, ...invariants, ...stepInvariants].map(({ name }) => name);
    const model = raft({
      servers: 3,
      elections: 1,
      values: 1,
      restarts: 1,
      features: Object.keys(FEATURES) as Feature[],
    });
    expect(namesOf(model).filter((name) => !namesOf(TRACED).includes(name))).toEqual(['Tick', 'LeaseDisjoint']);
  });

  const excused = [
    ...NOT_BY_THE_REFERENCE.map((name) => `${name} `),
    ...ONLY_GUARDS.map((name) => `${name} does nothing`),
  ];
  const breakages = breakagesOf(TRACED).filter(({ title }) => !excused.some((start) => title.startsWith(start)));
  it.for(breakages)('are no longer valid if $title', async ({ applyTo }) => {
    const extend = (specification: RaftSpecification) => applyTo(specification) as RaftSpecification;
    expect(await isNoticed(correct, ({ context }) => checker({ ...context, extend }))).toBe(true);
  });

  it('are valid if the trace of one node is read after the other, as from containers', async () => {
    for (const { events, context } of correct) {
      const byNode = context.nodes.flatMap((id) => events.filter(({ node }) => node === id));
      const { verdict, facts } = await judged(checker({ ...context, inOrder: false }), byNode);
      expect({ verdict, unobserved: facts.unobserved }).toEqual({ verdict: 'valid', unobserved: 0 });
      expect(facts.cuts).toBeGreaterThan(0);
    }
  });

  it.for([1, 3, 8, 40])('are valid if each killed process has lost its last %i events', async (lost) => {
    for (const { events, context } of correct) {
      const byNode = context.nodes.flatMap((id) => {
        const own = events.filter(({ node }) => node === id);
        const isBeforeStart = (at: number) => own.slice(at + 1, at + 1 + lost).some(({ name }) => name === 'InitState');
        return own.filter(({ name }, at) => name === 'InitState' || !isBeforeStart(at));
      });
      const { verdict, summary } = await judged(checker({ ...context, inOrder: false }), byNode);
      expect(verdict, summary).toBe('valid');
    }
  });
});
