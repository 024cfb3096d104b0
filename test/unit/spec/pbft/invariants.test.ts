import { describe, expect, it } from 'vitest';
import { type Facts, NO_FACTS } from '../../../../spec/pbft/facts.js';
import type { Content } from '../../../../spec/pbft/messages.js';
import { pbft } from '../../../../spec/pbft/pbft.js';
import {
  type Decision,
  NEW_REPLICA,
  type Replica,
  type SignedViewChange,
  type Slot,
} from '../../../../spec/pbft/replica.js';
import type { PreparedCertificate } from '../../../../spec/pbft/view-change.js';

/** n4 is a traitor; n1 leads view 0 and n2 view 1. Requests are 0 and 1. */
const { invariants, stepInvariants } = pbft({
  replicas: 4,
  traitors: [3],
  views: 3,
  requests: 2,
  sequences: 4,
  window: 2,
});

const at = (sequence: number, view: number, digest: number | null): PreparedCertificate<number> => ({
  sequence,
  view,
  digest,
});
const slot = (sequence: number, digest: number | null, phase: Slot['phase'] = 'pre-prepared'): Slot => ({
  sequence,
  digest,
  phase,
  votes: [],
});
/** A replica that executed these requests in view 0, from sequence number 1 on. */
const executed = (...digests: (number | null)[]): Partial<Replica> => ({
  executed: digests.map((digest, index) => ({ sequence: index + 1, view: 0, digest })),
  service: digests.filter((digest): digest is number => digest !== null),
});
const signed = (certificate: PreparedCertificate<number>, ...replicas: number[]): Pick<Facts, 'proposals'> => ({
  proposals: [{ ...certificate, replicas }],
});

/** The violated invariants with their descriptions, for the initial state with these changes. */
function told(nodes: readonly Partial<Replica>[], facts: Partial<Facts> = {}): [name: string, what: string][] {
  const cluster = {
    nodes: [...[0, 1, 2].map((replica) => ({ ...NEW_REPLICA, ...nodes[replica] })), null],
    shared: { ...NO_FACTS, ...facts },
  };
  return invariants.flatMap(({ name, violation }) => {
    const what = violation(cluster);
    return what === undefined ? [] : [[name, what]];
  });
}

function broken(nodes: readonly Partial<Replica>[], facts: Partial<Facts> = {}): string[] {
  return told(nodes, facts).map(([name]) => name);
}

describe('the invariants of states', () => {
  it('hold in the initial state', () => {
    expect(broken([])).toEqual([]);
  });

  it('Agreement: a sequence number has the same request at all replicas that committed or executed it', () => {
    const prepared = [{ prepared: [at(1, 0, 0)] }, { prepared: [at(1, 0, 0)] }];
    expect(
      broken([
        { ...executed(0), ...prepared[0] },
        { ...executed(0), ...prepared[1] },
      ]),
    ).toEqual([]);
    const [one, other] = [executed(0), executed(1)];
    expect(broken([one, other])).toContain('Agreement');
    expect(broken([{}, one, executed(null)])).toContain('Agreement');
    expect(broken([one, { committed: [at(1, 0, 1)] }])).toContain('Agreement');
    expect(broken([{ committed: [at(1, 0, 0)] }, { slots: [slot(1, 1, 'committed')] }])).toContain('Agreement');
    // The invariant also compares what one replica executed in one view and committed in the next.
    expect(broken([{ ...one, view: 1, slots: [slot(1, 1, 'committed')] }])).toContain('Agreement');
    expect(broken([one, { slots: [slot(1, 1, 'prepared')] }])).not.toContain('Agreement');
    expect(broken([one, { committed: [at(2, 0, 1)] }])).not.toContain('Agreement');
  });

  it('AppliedContiguous: a replica executes all sequence numbers from 1 on, without a gap', () => {
    const covered = { low: 2, checkpoints: [] };
    const decisions = (...sequences: number[]): Decision[] =>
      sequences.map((sequence) => ({ sequence, view: null, digest: null }));
    expect(broken([{ executed: decisions(1, 2) }])).toEqual([]);
    expect(broken([{ executed: decisions(2) }])).toEqual(['AppliedContiguous']);
    expect(broken([{}, { executed: decisions(2, 1), ...covered, low: 0 }])).toEqual(['AppliedContiguous']);
    expect(broken([{ executed: decisions(1, 3) }])).toEqual(['AppliedContiguous']);
  });

  it('ExactlyOnce: no request takes effect twice', () => {
    expect(broken([{ service: [0, 1, 0] }])).toEqual(['ExactlyOnce']);
    expect(broken([{ service: [0, 1] }, { service: [0, 1] }])).toEqual([]);
  });

  it('Validity: replicas accept only requests that clients have signed', () => {
    expect(broken([{ slots: [slot(1, 2)] }])).toEqual(['Validity']);
    expect(broken([{}, {}, { committed: [{ sequence: 1, view: null, digest: 7 }] }])).toEqual(['Validity']);
    expect(broken([{ executed: [{ sequence: 1, view: null, digest: 2 }] }])).toEqual(['Validity']);
    expect(broken([{ slots: [slot(1, 0), slot(2, null), slot(3, 1)] }])).toEqual([]);
  });

  it('PreparedUnique: at most one digest prepares for a view and sequence number, even in certificates that could be made', () => {
    const first = { prepared: [at(1, 0, 0)] };
    expect(broken([first, { prepared: [at(1, 0, 1)] }])).toEqual(['PreparedUnique']);
    expect(broken([first, { prepared: [at(1, 1, 1)] }])).toEqual([]);
    expect(broken([first, { prepared: [at(2, 0, 1)] }])).toEqual([]);
    // Together with the traitor's vote, two votes are a quorum.
    expect(broken([first], signed(at(1, 0, 1), 1, 2))).toEqual(['PreparedUnique']);
    expect(broken([first], signed(at(1, 0, 1), 2))).toEqual([]);
    const [one, other] = [at(1, 0, 0), at(1, 0, null)];
    const both = (left: number[], right: number[]) => ({
      proposals: [
        { ...one, replicas: left },
        { ...other, replicas: right },
      ],
    });
    expect(broken([], both([0], [1]))).toEqual([]);
    expect(broken([], both([0, 1], [2]))).toEqual([]);
    expect(told([], both([0, 2], [2]))).toEqual([
      ['PreparedUnique', 'n3 signed two digests for sequence number 1 in view 0'],
    ]);
    expect(told([], both([0, 1], [1, 2]))).toEqual([
      ['PreparedUnique', 'in view 0, r1 and null have both prepared at sequence number 1'],
    ]);
  });

  it('CommittedImpliesPrepared: a committed request has prepared at two honest replicas, or is below their checkpoints', () => {
    const committed = { committed: [at(1, 1, 0)] };
    const prepared = { prepared: [at(1, 1, 0)] };
    expect(told([{ ...committed, ...prepared }])).toEqual([
      [
        'CommittedImpliesPrepared',
        'n1 committed sequence number 1 in view 1, but the request has prepared at only 1 of the honest replicas',
      ],
    ]);
    expect(broken([committed, prepared, prepared])).toEqual([]);
    expect(broken([committed, prepared, { prepared: [at(1, 2, 0)] }])).toEqual([]);
    expect(broken([committed, prepared, { prepared: [at(1, 0, 0)] }])).toEqual(['CommittedImpliesPrepared']);
    expect(broken([committed, prepared, { prepared: [at(1, 1, 1)] }])).toContain('CommittedImpliesPrepared');
    expect(broken([committed, prepared, { prepared: [at(2, 1, 0)] }])).toEqual(['CommittedImpliesPrepared']);
    expect(broken([committed, prepared, { low: 1 }])).toEqual(['StableCheckpointCert']);
    expect(broken([{ view: 1, slots: [slot(1, 0, 'committed')] }, prepared])).toEqual(['CommittedImpliesPrepared']);
    expect(broken([executed(0)])).toEqual(['CommittedImpliesPrepared']);
    // No violation if the replica got the request through a checkpoint of other replicas.
    expect(broken([{ executed: [{ sequence: 1, view: null, digest: 0 }], service: [0] }])).toEqual([]);
  });

  it('NewViewJustified: later views contain every committed request that is above the checkpoint', () => {
    const prepared = { prepared: [at(1, 0, 0)] };
    const committed = { committed: [at(1, 0, 0)], ...prepared };
    const entered = (...slots: Slot[]) => ({ ...prepared, view: 1, slots });
    expect(told([committed, entered()])).toEqual([
      [
        'NewViewJustified',
        'n1 committed r1 at sequence number 1 in view 0, but n2 entered view 1 with nothing at that sequence number',
      ],
    ]);
    expect(told([committed, entered(slot(1, null))])).toEqual([
      [
        'NewViewJustified',
        'n1 committed r1 at sequence number 1 in view 0, but n2 entered view 1 with null at that sequence number',
      ],
    ]);
    expect(broken([committed, entered(slot(1, 0))])).toEqual([]);
    expect(broken([committed, { ...entered(), active: false }])).toEqual([]);
    expect(broken([committed, { ...entered(), view: 0 }])).toEqual([]);
    expect(broken([committed, { ...entered(), low: 1 }])).toEqual(['StableCheckpointCert']);
    expect(broken([{ ...executed(0), ...prepared, view: 2, active: false }, entered()])).toEqual(['NewViewJustified']);
    // A replica is also compared with itself.
    expect(broken([{ ...committed, view: 1 }, prepared])).toEqual(['NewViewJustified']);
  });

  it('StableCheckpointCert: a stable checkpoint has CHECKPOINTs of two honest replicas with the same history', () => {
    const stable = { ...executed(0, 1), low: 1 };
    const votes = (sequence: number, history: number[], ...replicas: number[]) => ({
      checkpoints: [{ sequence, history, replicas }],
    });
    const prepared = { prepared: [at(2, 0, 1)] };
    const others = [
      { ...stable, ...prepared },
      { low: 0, prepared: [at(1, 0, 0), at(2, 0, 1)] },
    ];
    expect(broken(others, votes(1, [0], 0, 2))).toEqual([]);
    expect(told(others, votes(1, [0], 0))).toEqual([
      ['StableCheckpointCert', 'checkpoint 1 of n1 has CHECKPOINTs from only 1 of the honest replicas'],
    ]);
    expect(broken(others, votes(1, [1], 0, 2))).toEqual(['StableCheckpointCert']);
    expect(broken(others, votes(2, [0], 0, 2))).toEqual(['StableCheckpointCert']);
    expect(broken(others)).toEqual(['StableCheckpointCert']);
  });

  it('ReplyCertificate: clients cannot accept two different results of one request', () => {
    expect(broken([{ service: [0, 1] }, { service: [0, 1] }, { service: [0] }])).toEqual([]);
    // Together with the traitor's reply, one reply is enough.
    expect(told([{ service: [0, 1] }, { service: [1] }])).toEqual([
      ['ReplyCertificate', 'clients accept different results of r2'],
    ]);
    expect(broken([{ service: [0, 1] }, { service: [1, 0] }])).toEqual(['ReplyCertificate']);
    // Without a traitor, two replicas must agree. With two traitors, clients may accept anything.
    const services = [
      [0, 1],
      [1, 0],
      [1, 0],
      [2, 0, 1],
    ].map((service) => ({ ...NEW_REPLICA, service }));
    const judged = (traitors: number[], ...replicas: number[]) => {
      const { invariants } = pbft({ replicas: 4, traitors, views: 0, requests: 2 });
      const nodes = replicas.map((replica) => services[replica] ?? null);
      const { violation } = invariants.find(({ name }) => name === 'ReplyCertificate') ?? {};
      return violation?.({ nodes, shared: NO_FACTS });
    };
    expect(judged([], 0, 1, 2, 3)).toBeUndefined();
    expect(judged([], 0, 1, 2, 0)).toBe('clients accept different results of r1');
    expect(judged([2, 3], 0, 1)).toBeUndefined();
  });
});

/** The invariants that this step of n1 violates. */
function brokenBy(before: Partial<Replica>, after: Partial<Replica>, ...tells: Content[]): string[] {
  const sent = tells.map((content) => ({ ...content, from: 0, to: 1 }));
  const [left, right] = [before, after].map((variables) => ({ ...NEW_REPLICA, ...variables }));
  return stepInvariants.flatMap(({ name, violation }) =>
    violation(left ?? null, right ?? null, 0, sent) === undefined ? [] : [name],
  );
}

describe('the invariants of steps', () => {
  const viewChange = (replica: number, ...prepared: PreparedCertificate<number>[]): SignedViewChange => ({
    view: 1,
    stable: 0,
    history: [],
    prepared,
    replica,
  });

  it('ViewMonotonic: the view of a replica never decreases', () => {
    expect(brokenBy({ view: 2 }, { view: 1 })).toEqual(['ViewMonotonic']);
    expect(brokenBy({ view: 1 }, { view: 1 })).toEqual([]);
    expect(brokenBy({ view: 1 }, { view: 3 })).toEqual([]);
  });

  it('NoVoteAfterViewChange: a replica votes only in its own view, and not between two views', () => {
    const vote = { view: 1, sequence: 1, digest: 0 };
    for (const type of ['PrePrepare', 'Prepare', 'Commit'] as const) {
      expect(brokenBy({ view: 1 }, { view: 1 }, { type, ...vote })).toEqual([]);
      expect(brokenBy({ view: 1, active: false }, { view: 1, active: true }, { type, ...vote })).toEqual([]);
      expect(brokenBy({ view: 1, active: false }, { view: 1, active: false }, { type, ...vote })).toEqual([
        'NoVoteAfterViewChange',
      ]);
      expect(brokenBy({ view: 2 }, { view: 2 }, { type, ...vote })).toEqual(['NoVoteAfterViewChange']);
      expect(brokenBy({ view: 0 }, { view: 0 }, { type, ...vote })).toEqual(['NoVoteAfterViewChange']);
    }
    const checkpoint = { type: 'Checkpoint', sequence: 1, history: [0] } as const;
    expect(brokenBy({ view: 2 }, { view: 2, active: false }, checkpoint)).toEqual([]);
  });

  it('NoVoteAfterViewChange: a VIEW-CHANGE has the checkpoint and every request that prepared above it', () => {
    const before = { prepared: [at(1, 0, 0), at(2, 0, 1)] };
    const leaves = (content: SignedViewChange) =>
      brokenBy(before, { ...before, view: 1, active: false }, { type: 'ViewChange', content });
    expect(leaves(viewChange(0, at(2, 0, 1), at(1, 0, 0)))).toEqual([]);
    expect(leaves(viewChange(0, at(1, 0, 0)))).toEqual(['NoVoteAfterViewChange']);
    expect(leaves(viewChange(0, at(1, 0, 0), at(2, 0, 0)))).toEqual(['NoVoteAfterViewChange']);
    expect(leaves(viewChange(0, at(1, 0, 0), at(3, 0, 1)))).toEqual(['NoVoteAfterViewChange']);
    expect(leaves({ ...viewChange(0, ...before.prepared), stable: 1 })).toEqual(['NoVoteAfterViewChange']);
  });

  it('NewViewRecomputable: the proposals of a NEW-VIEW follow from its VIEW-CHANGEs, which are a quorum', () => {
    const viewChanges = [viewChange(0, at(1, 0, 0)), viewChange(1), viewChange(2)];
    const sends = (prePrepares: { sequence: number; digest: number }[], among = viewChanges) =>
      brokenBy(
        { view: 1, active: false },
        { view: 1, slots: [] },
        { type: 'NewView', view: 1, viewChanges: among, prePrepares },
      );
    expect(sends([{ sequence: 1, digest: 0 }])).toEqual([]);
    expect(sends([{ sequence: 1, digest: 1 }])).toEqual(['NewViewRecomputable']);
    expect(sends([])).toEqual(['NewViewRecomputable']);
    expect(sends([{ sequence: 1, digest: 0 }], viewChanges.slice(0, 2))).toEqual(['NewViewRecomputable']);
  });

  it('WatermarksHold: a replica accepts only between its watermarks, and keeps what prepared above the low one', () => {
    expect(brokenBy({}, { slots: [slot(1, 0), slot(2, 1)] })).toEqual([]);
    expect(brokenBy({}, { slots: [slot(3, 0)] })).toEqual(['WatermarksHold']);
    expect(brokenBy({ low: 1 }, { low: 1, slots: [slot(1, 0)] })).toEqual(['WatermarksHold']);
    expect(brokenBy({ low: 1 }, { low: 1, slots: [slot(3, 0)] })).toEqual([]);
    // A request of an earlier view is accepted again.
    expect(brokenBy({ slots: [slot(3, 0)] }, { view: 1, slots: [slot(3, 0)] })).toEqual(['WatermarksHold']);
    expect(brokenBy({ slots: [slot(3, 0)] }, { slots: [slot(3, 0, 'prepared')] })).toEqual([]);
    expect(brokenBy({ low: 2 }, { low: 1 })).toEqual(['WatermarksHold']);
    const prepared = [at(1, 0, 0), at(2, 0, 1)];
    expect(brokenBy({ prepared }, { prepared: prepared.slice(1) })).toEqual(['WatermarksHold']);
    expect(brokenBy({ prepared }, { low: 1, prepared: prepared.slice(1) })).toEqual([]);
    expect(brokenBy({ prepared }, { view: 1, prepared: [at(1, 1, 1), at(2, 0, 1)] })).toEqual([]);
  });

  it('do not apply to traitors', () => {
    expect(stepInvariants.map(({ violation }) => violation(null, null, 3, []))).toEqual(
      stepInvariants.map(() => undefined),
    );
  });
});
