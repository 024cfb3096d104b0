import { describe, expect, it } from 'vitest';
import type { RaftBounds } from '../../../../spec/raft/actions.js';
import type { Defect } from '../../../../spec/raft/defects.js';
import { FEATURES, type Feature } from '../../../../spec/raft/features.js';
import { raft } from '../../../../spec/raft/raft.js';
import type { Server } from '../../../../spec/raft/server.js';
import { explore } from '../../../../spec/search/explore.js';
import { sized } from '../../../support/nightly.js';
import { exploreNaively } from '../twin.js';
import { elected, type Start, shrunk, startingFrom } from './starts.js';
import { handledBy } from './taken.js';

interface Counted {
  readonly bounds: RaftBounds;
  readonly symmetry?: true;
  readonly distinct: number;
  readonly generated: number;
  /** Actions that are impossible within these bounds. */
  readonly never: readonly string[];
}

/** The actions of a leadership transfer, which needs a second election. */
const TRANSFERS = ['TransferLeadership', 'TimeoutNow', 'ResumeLeadership', 'HandleTimeoutNow'];
const CHANGES = [
  ...['AddServer', 'RemoveServer', 'EnterJointConsensus', 'LeaveJointConsensus', 'AddLearner', 'PromoteLearner'],
];
/** All features but three, with which there would be too many states. See all-features.slow.test.ts. */
const MOST = (Object.keys(FEATURES) as Feature[]).filter(
  (name) => !['pipelining', 'step-down', 'chunks'].includes(name),
);
const NEVER_REJECTED = ['RejectAppendEntriesRequest', 'RejectSnapshot'];

/**
 * Models of each feature alone, and of features that depend on each other. Together they take every action of these
 * features, except FollowerRead, which only traces take.
 */
const COUNTED: readonly Counted[] = [
  { bounds: having(['pre-vote'], 2, 2, 1, 1), symmetry: true, distinct: 684_992, generated: 1_622_681, never: [] },
  { bounds: having(['snapshots'], 2, 2, 1, 1), distinct: 77_428, generated: 174_745, never: [] },
  { bounds: having(['sessions'], 2, 2, 1), distinct: 87_346, generated: 210_035, never: ['Restart'] },
  {
    bounds: having(['snapshots', 'sessions'], 2, 1, 1, 1),
    distinct: 108_530,
    generated: 348_797,
    never: NEVER_REJECTED,
  },
  { bounds: having(['reads'], 2, 2, 1, 1), distinct: 29_794, generated: 50_947, never: ['FollowerRead'] },
  { bounds: { ...having(['leases'], 2, 2, 1, 1), ticks: 1 }, distinct: 120_214, generated: 271_309, never: [] },
  {
    bounds: having(['membership'], 3, 1, 1),
    symmetry: true,
    distinct: 494_281,
    generated: 1_228_151,
    never: ['Restart', 'RejectAppendEntriesRequest'],
  },
  { bounds: having(['transfer'], 2, 2, 1, 1), symmetry: true, distinct: 18_957, generated: 38_243, never: [] },
  {
    bounds: having(['pre-vote', 'transfer'], 2, 2, 1),
    symmetry: true,
    distinct: 261_703,
    generated: 723_425,
    never: ['Restart'],
  },
  { bounds: having(['durability'], 2, 2, 1, 2), distinct: 86_643, generated: 207_449, never: [] },
  {
    bounds: having(['snapshots', 'sessions', 'durability'], 2, 1, 1, 1),
    symmetry: true,
    distinct: 259_064,
    generated: 964_656,
    never: NEVER_REJECTED,
  },
  {
    bounds: { ...having(MOST, 2, 1, 1), ticks: 0, retries: 0, members: 2, changes: 0 },
    symmetry: true,
    distinct: 46_143,
    generated: 166_927,
    never: ['Restart', 'ClientRetry', 'FollowerRead', 'Tick', ...CHANGES, ...TRANSFERS, ...NEVER_REJECTED],
  },
];

/** Bounds of features that have too many states for a simple search. */
const SMALLER: Readonly<Partial<Record<Feature, Partial<RaftBounds>>>> = {
  'joint-consensus': { restarts: 0, members: 2 },
  learners: { restarts: 0 },
};

describe('a model with features', () => {
  for (const { bounds, symmetry = false, distinct, generated, never } of COUNTED.filter(
    ({ distinct }) => distinct < sized(80_000, Infinity),
  )) {
    it(`has ${distinct} states, and all invariants hold in them: ${titleOf(bounds)}`, () => {
      const { verdict, coverage, ...counts } = explore(raft(bounds), { symmetry });
      expect({ verdict, ...counts }).toMatchObject({ verdict: 'valid', distinct, generated });
      const missing = coverage.filter((action) => action.generated === 0).map(({ name }) => name);
      expect(missing.sort()).toEqual([...never].sort());
    });
  }

  for (const feature of sized(['reads', 'durability'], Object.keys(FEATURES)) as Feature[]) {
    it(`has the states that a simple search finds, with and without symmetry: ${feature}`, () => {
      const specification = raft({ ...having([feature], 2, 1, 1, 1), ...SMALLER[feature], ticks: 0, retries: 0 });
      for (const symmetry of [false, true]) {
        const { broken, ...counts } = exploreNaively(specification, symmetry);
        expect(explore(specification, { symmetry })).toMatchObject({ ...counts, verdict: 'valid' });
        expect(broken).toEqual([]);
        expect(counts.distinct).toBeGreaterThan(100);
      }
    });
  }

  it('confirms neither a round nor a lease by rejecting a message of an earlier term', () => {
    const { initial, handlers } = raft(having(['reads', 'leases'], 2, 2, 1));
    const reject = handlers.find(({ name }) => name === 'RejectAppendEntriesRequest');
    const node = { ...initial.nodes[0], currentTerm: 3 } as Server;
    const old = { type: 'AppendEntriesRequest', from: 1, to: 0, prevLogIndex: 4, prevLogTerm: 2, entries: [] } as const;
    const message = { ...old, commitIndex: 0, round: 7, sentAt: 5 };
    const confirmed = { round: 7, sentAt: 5 };
    expect(handledBy(reject, node, { ...message, term: 3 })?.reply).toMatchObject(confirmed);
    const refusal = handledBy(reject, node, { ...message, term: 2 })?.reply;
    expect(refusal).toMatchObject({ term: 3, success: false, round: 0 });
    expect(refusal).not.toMatchObject({ sentAt: 5 });
  });

  it('has no lease of a leader that told another server to campaign, even if that server answers late', () => {
    const specification = raft({ ...having(['leases', 'transfer'], 3, 2, 0), ticks: 0 });
    const { verdict, coverage } = explore(startingFrom(specification, elected()), { symmetry: true });
    expect(verdict).toBe('valid');
    const times = Object.fromEntries(coverage.map(({ name, generated }) => [name, generated]));
    for (const name of ['ResumeLeadership', 'HandleTimeoutNow', 'BecomeLeader']) expect(times[name]).toBeGreaterThan(0);
  });

  it('does not depend on the order of its features', () => {
    const [one, other] = [having(['snapshots', 'sessions'], 2, 1, 1), having(['sessions', 'snapshots'], 2, 1, 1)].map(
      (bounds) => explore(raft(bounds)),
    );
    expect(one).toEqual(other);
  });

  it('has exactly the variables of its features', () => {
    const variables = (features: readonly Feature[]) =>
      Object.keys(raft(having(features, 2, 1, 1)).initial.nodes[0] ?? {});
    const plain = variables([]);
    expect(plain).toHaveLength(9);
    expect(variables(['snapshots', 'durability'])).toEqual([...plain, 'snapshotIndex', 'disk', 'durableIndex', 'held']);
  });

  it('has each rule once, and checks LinearizableReads with every feature that serves reads', () => {
    for (const features of [['reads'], ['leases'], ['reads', 'leases']] as const) {
      const { invariants, stepInvariants, actions, handlers } = raft(having(features, 2, 1, 1));
      const names = [...invariants, ...stepInvariants, ...actions, ...handlers].map(({ name }) => name);
      expect(names).toContain('LinearizableReads');
      expect(names).toEqual([...new Set(names)]);
    }
  });
});

interface Consequence {
  readonly bounds: RaftBounds;
  readonly from?: Start;
  /** The invariants that directly forbid the defect. They are not checked here. */
  readonly without: readonly string[];
  readonly rule: string;
}

/** Defects that also violate an invariant that does not directly forbid them. */
const CONSEQUENCES: Readonly<Partial<Record<Defect, Consequence>>> = {
  'votes-before-sync': {
    bounds: having(['durability'], 3, 2, 0, 1),
    without: ['PersistentBeforeAnswer'],
    rule: 'ElectionSafety',
  },
  'acknowledges-before-sync': {
    bounds: having(['durability'], 3, 1, 1, 1),
    without: ['PersistentBeforeAnswer', 'CommittedIsDurable'],
    rule: 'CommittedEntriesReachMajority',
  },
  'counts-unsynced-self': {
    bounds: having(['durability'], 3, 2, 1, 1),
    from: elected(),
    without: ['CommittedIsDurable'],
    rule: 'LeaderHasAllAckedValues',
  },
  'installs-older-snapshot': {
    bounds: having(['snapshots'], 3, 1, 2),
    from: elected(),
    without: ['SnapshotMonotonic'],
    rule: 'CommittedEntriesReachMajority',
  },
  'snapshot-omits-configuration': {
    bounds: { ...having(['membership', 'snapshots'], 3, 2, 2), members: 3, changes: 2 },
    from: shrunk(),
    without: ['CommittedEntriesReachMajority'],
    rule: 'LeaderCompleteness',
  },
  'snapshot-omits-sessions': {
    bounds: having(['snapshots', 'sessions'], 2, 1, 1, 1),
    without: ['AppliedStatesAgree'],
    rule: 'ExactlyOnce',
  },
};

/** Only at night, because their searches take seconds. */
const SLOW = ['counts-unsynced-self', 'snapshot-omits-configuration'];

describe('the other invariants', () => {
  for (const [defect, { bounds, from, without, rule }] of Object.entries(CONSEQUENCES)) {
    if (sized(SLOW.includes(defect), false)) continue;
    it(`notice ${defect} without ${without.join(' and ')}: ${rule} fails`, () => {
      const whole = raft(bounds, defect as Defect);
      const others = {
        ...whole,
        invariants: whole.invariants.filter(({ name }) => !without.includes(name)),
        stepInvariants: whole.stepInvariants.filter(({ name }) => !without.includes(name)),
      };
      const { violation } = explore(from ? startingFrom(others, from) : others, { symmetry: true });
      expect(violation?.rule).toBe(rule);
    });
  }
});

function having(
  features: readonly Feature[],
  servers: number,
  elections: number,
  values: number,
  restarts = 0,
): RaftBounds {
  return { servers, elections, values, restarts, features };
}

function titleOf({ features = [], servers, elections, values, restarts, ticks }: RaftBounds): string {
  const clocks = ticks === undefined ? '' : `, ticks: ${ticks}`;
  return `${features.join(', ')}; servers: ${servers}, elections: ${elections}, values: ${values}, restarts: ${restarts}${clocks}`;
}
