import { describe, expect, it } from 'vitest';
import { entriesOf } from '../../../../spec/log.js';
import { type Fact, type History, quorumInvariants, withFacts } from '../../../../spec/quorum/rules.js';
import type { RaftBounds } from '../../../../spec/raft/actions.js';
import { DEFECTS, type Defect } from '../../../../spec/raft/defects.js';
import { type RaftSpecification, raft } from '../../../../spec/raft/raft.js';
import type { Server } from '../../../../spec/raft/server.js';
import { explore } from '../../../../spec/search/explore.js';
import { simulate } from '../../../../spec/search/simulate.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { sized } from '../../../support/nightly.js';
import { figure8, type Start, startingFrom } from '../raft/starts.js';

/** A leader proposes its whole log. A server accepts its whole log anew when that ends with an entry of its term. */
function factsOf({ currentTerm: epoch, votedFor, state, log, commitIndex }: Server): Fact[] {
  const entries = entriesOf(log).map(({ value }, at) => ({ slot: at + 1, value: value as number }));
  const inEpoch = (is: 'proposed' | 'accepted'): Fact[] => entries.map((entry) => ({ is, epoch, ...entry }));
  return [
    ...(votedFor === null ? [] : [{ is: 'promised', epoch, leader: votedFor } as const]),
    ...(state === 'Leader' ? [{ is: 'led', epoch } as const, ...inEpoch('proposed')] : []),
    ...(entriesOf(log).at(-1)?.term === epoch ? inEpoch('accepted') : []),
    ...entries.slice(0, commitIndex).map((entry): Fact => ({ is: 'committed', ...entry })),
  ];
}

/** Raft with the shared rules in place of its own invariants. */
function underSharedRules(model: RaftSpecification): RaftSpecification {
  const noted = (node: Server & Partial<History>) => ({ facts: withFacts(node.facts ?? [], ...factsOf(node)) });
  const noting = <Rule extends RaftSpecification['actions' | 'handlers'][number]>(rule: Rule): Rule => ({
    ...rule,
    effect(node, input, step) {
      rule.effect(node, input, step);
      Object.assign(node, noted(node));
    },
  });
  return {
    ...model,
    initial: { ...model.initial, nodes: model.initial.nodes.map((node) => ({ ...node, ...noted(node) })) },
    actions: model.actions.map(noting),
    handlers: model.handlers.map(noting),
    invariants: quorumInvariants() as unknown as RaftSpecification['invariants'],
    stepInvariants: [],
  };
}

const bounds = (servers: number, elections: number, values: number, restarts = 0): RaftBounds => ({
  servers,
  elections,
  values,
  restarts,
});

/** n1 and n2 have accepted a value in term 2, and n3 has missed it. */
const holder = { currentTerm: 2, votedFor: 0, log: [{ term: 2, value: 0 }] };
const CHOSEN: Start = { nodes: [holder, holder, { currentTerm: 2 }], shared: { elections: 1, acked: [false, null] } };

const BROKEN: Readonly<Partial<Record<Defect, readonly [rule: string, RaftBounds, Start?]>>> = {
  'double-vote': ['OneLeader', bounds(2, 2, 0)],
  'no-up-to-date-check': ['ChosenKept', bounds(3, 2, 2), CHOSEN],
  'vote-lost-on-restart': ['OneLeader', bounds(3, 2, 0, 1)],
  'half-is-a-quorum': ['ElectionQuorum', bounds(2, 1, 0)],
  'commits-old-terms': ['CommitQuorum', bounds(3, 3, 2), figure8(2)],
  'no-previous-term-check': ['CommitQuorum', bounds(3, 3, 3), figure8(3)],
  'keeps-conflicting-entries': ['CommitQuorum', bounds(3, 3, 3), figure8(3)],
  'leader-overwrites': ['ChosenKept', bounds(3, 2, 2), CHOSEN],
};

function search(size: RaftBounds, start?: Start, defect?: Defect) {
  const model = raft(size, defect);
  return explore(underSharedRules(start ? startingFrom(model, start) : model));
}

describe("Raft's specification", () => {
  it('obeys the shared rules in every state of two servers with two elections and a value', () => {
    expect(search(bounds(2, 2, 1)).verdict).toBe('valid');
  });

  it('obeys them in long behaviours of three servers with restarts', () => {
    const random = new Random(1);
    const walks = { walks: sized(20, 60), steps: 120, random: () => random.float() };
    const { violation, coverage } = simulate(underSharedRules(raft(bounds(3, 5, 3, 2))), walks);
    expect(violation).toBeUndefined();
    expect(coverage.find(({ name }) => name === 'AdvanceCommitIndex')?.distinct).toBeGreaterThan(0);
  });

  it.each(Object.entries(DEFECTS).flatMap(([name, defect]) => ('of' in defect ? [] : [name as Defect])))(
    'breaks one with the defect %s',
    (defect) => {
      const [rule, size, start] = BROKEN[defect] ?? [];
      expect(search(size as RaftBounds, start, defect).violation?.rule).toBe(rule);
    },
  );
});
