import { describe, expect, it } from 'vitest';
import { Transcript } from './transcript.js';

const propose = (epoch: number, slot: number, ...values: string[]) => ({ epoch, proposed: { slot, values } });
const accept = (epoch: number, slot: number) => ({ epoch, accepted: { slot } });
const acceptLog = (epoch: number, upTo: number) => ({ epoch, accepted: { upTo } });

function elect(cluster: Transcript, epoch: number, leader: string, voter: string, report = {}): Transcript {
  return cluster
    .send(leader, voter, { epoch, asked: true, fromSlot: 1 })
    .send(voter, leader, { epoch, promised: true, ...report });
}

/** n1 leads epoch 1, and has committed `a` in slot 1 with n2. */
function committed(cluster = new Transcript(), acceptance: typeof accept | typeof acceptLog = accept): Transcript {
  return elect(cluster, 1, 'n1', 'n2')
    .send('n1', 'n2', propose(1, 1, 'a'))
    .send('n2', 'n1', acceptance(1, 1))
    .send('n1', 'n2', { epoch: 1, committed: { upTo: 1 } });
}

const lacksOf = ({ result }: Transcript, rule: string) =>
  result.properties?.find(({ brokenBy }) => brokenBy?.includes(rule))?.lacks;

describe('PromiseKept', () => {
  const late = (cluster: Transcript) => cluster.send('n1', 'n2', propose(1, 2, 'b'));

  it('is broken by an acceptance after a later promise and a restart, and the story has those steps', () => {
    const { result } = late(elect(committed(), 2, 'n3', 'n2').restart('n2')).send('n2', 'n1', accept(1, 2));
    expect(result.anomalies).toMatchObject([
      {
        kind: 'PromiseKept',
        title: 'n2 accepted slot 2 in ballot 1, although it had promised ballot 2',
        story: [
          '0.013 s: n2 promises ballot 2 (said to n3).',
          '0.015 s: n2 restarts.',
          '0.016 s: n1 proposes slot 2 in ballot 1 (said to n2).',
          '0.018 s: n2 accepts slot 2 in ballot 1 (said to n1).',
          'PromiseKept (Paxos Made Simple §2.2, P1a): A node accepts nothing below the ballot that it has promised, even after a crash.',
        ],
      },
    ]);
  });

  it('gets its tick only once a node has turned such a proposal down', () => {
    const cluster = elect(committed(), 2, 'n3', 'n2');
    expect(lacksOf(cluster, 'PromiseKept')).toContain('no proposal reached');
    expect(lacksOf(late(cluster), 'PromiseKept')).toBeUndefined();
  });

  it('is broken in a hole, although a later slot had arrived in time', () => {
    const cluster = committed().send('n1', 'n2', propose(1, 3, 'c'));
    expect(late(elect(cluster, 2, 'n3', 'n2')).send('n2', 'n1', accept(1, 2)).broken).toEqual(['PromiseKept']);
  });

  it('gets no tick for a proposal that the node might have accepted without blame', () => {
    const again = elect(committed(), 2, 'n3', 'n2').send('n1', 'n3', propose(1, 1, 'a'));
    expect(lacksOf(elect(again, 3, 'n2', 'n1').send('n1', 'n2', propose(1, 1, 'a')), 'PromiseKept')).toBeDefined();
  });

  it('allows a node with threads to write its promise before an earlier acceptance', () => {
    expect(elect(late(committed()), 2, 'n3', 'n2').send('n2', 'n1', accept(1, 2)).broken).toEqual([]);
  });

  it('does not hold a node to what it promised before its disk was wiped', () => {
    expect(late(elect(committed(), 2, 'n3', 'n2').restart('n2', true)).send('n2', 'n1', accept(1, 2)).broken).toEqual(
      [],
    );
  });

  it.each([
    ['paxos', accept, []],
    ['paxos', acceptLog, []],
    ['vsr', acceptLog, ['PromiseKept']],
  ] as const)('takes an acceptance for a promise only if the protocol does: %s', (protocol, acceptance, broken) => {
    const cluster = elect(committed(new Transcript(3, { protocol }), acceptance), 2, 'n1', 'n2')
      .send('n1', 'n3', propose(2, 2, 'c'))
      .send('n3', 'n1', acceptance(2, 2));
    expect(cluster.send('n1', 'n3', propose(1, 2, 'b')).send('n3', 'n1', acceptance(1, 2)).broken).toEqual(broken);
  });
});

describe('PromiseComplete', () => {
  const accepted = (acceptance: typeof accept | typeof acceptLog) =>
    committed(undefined, acceptance)
      .send('n1', 'n2', propose(1, 2, 'b'))
      .send('n2', 'n1', acceptance(1, 2));
  /** The leader of epoch 2 takes the promises for complete. */
  const goesOn = (cluster: Transcript) => cluster.send('n3', 'n2', propose(2, 2, 'b'));

  it.each([
    [[{ slot: 2, epoch: 1 }], []],
    [[{ slot: 1, epoch: 1 }], ['PromiseComplete']],
    [[{ slot: 2, epoch: 0 }], ['PromiseComplete']],
  ])('needs each slot that is not committed: %j', (entries, broken) => {
    expect(goesOn(elect(accepted(accept), 2, 'n3', 'n2', { entries })).broken).toEqual(broken);
  });

  it.each([
    ['an entry', { epoch: 2, promised: true, entries: [{ slot: 2, epoch: 1 }] }],
    ['a commit', { committed: { slot: 2, value: 'b' } }],
    ['what the lines do not say', { epoch: 2, promised: true }],
    ['an unknown type', { type: 'more' }],
  ])('waits for a further part, which has %s', (_, part) => {
    const cluster = elect(accepted(accept), 2, 'n3', 'n2', { entries: [] }).send('n2', 'n3', part);
    expect(goesOn(cluster).broken).toEqual([]);
  });

  it('does not count what an earlier process has reported to nobody', () => {
    const cluster = accepted(accept).send('n3', 'n2', { epoch: 2, asked: true, fromSlot: 1 });
    cluster.write('n2', 'n3', { epoch: 2, promised: true, entries: [{ slot: 2, epoch: 1 }] }, 'lost');
    expect(goesOn(elect(cluster.restart('n2'), 2, 'n3', 'n2', { entries: [] })).broken).toEqual(['PromiseComplete']);
  });

  it.each([
    [{ epoch: 1, upTo: 2 }, []],
    [{ epoch: 1, upTo: 1 }, ['PromiseComplete']],
    [{ epoch: 0, upTo: 9 }, ['PromiseComplete']],
  ])('needs the whole log: %j', (log, broken) => {
    expect(elect(accepted(acceptLog), 2, 'n3', 'n2', { log }).broken).toEqual(broken);
  });

  it('does not take a refusal with the type of an acceptance for one', () => {
    const cluster = committed()
      .send('n1', 'n3', propose(1, 2, 'b'))
      .send('n2', 'n3', accept(1, 2));
    expect(goesOn(elect(cluster, 2, 'n3', 'n2', { entries: [] })).broken).toEqual([]);
  });

  it('allows for a log that a later leader had begun to replace', () => {
    const cluster = elect(accepted(acceptLog), 2, 'n3', 'n1').send('n3', 'n2', propose(2, 2)).restart('n2');
    expect(elect(cluster, 3, 'n3', 'n2', { log: { epoch: 1, upTo: 1 } }).broken).toEqual([]);
  });
});

describe('the rules of a leader', () => {
  it('count only the promises of its epoch that have arrived', () => {
    const cluster = elect(committed(), 2, 'n3', 'n2').send('n3', 'n1', { epoch: 3, asked: true });
    cluster.write('n1', 'n3', { epoch: 3, promised: true });
    expect(cluster.send('n3', 'n2', { epoch: 3, led: true }).broken).toEqual(['ElectionQuorum']);
  });

  it('let the first epoch begin without an election', () => {
    expect(
      new Transcript().send('n2', 'n3', { epoch: 1, promised: true }).send('n1', 'n2', propose(0, 1, 'a')).broken,
    ).toEqual([]);
  });

  it.each([
    ['a chosen value', [], []],
    ['an open proposal', [propose(1, 2, 'b')], ['ElectionQuorum']],
  ])('let a new configuration begin without an election only after %s', (_, open, broken) => {
    const cluster = committed();
    for (const proposal of open) cluster.write('n1', 'n2', proposal, 'lost');
    expect(cluster.send('n2', 'n3', { epoch: [2, 0], led: true }).broken).toEqual(broken);
    if (broken.length === 0)
      expect(lacksOf(cluster, 'ElectionQuorum')).toContain('n2 led ballot 2.0 without an election');
  });

  it.each([
    [true, []],
    [false, ['ElectionQuorum']],
  ])('count the promises that another node has collected only if that has spoken since: %s', (hasSpoken, broken) => {
    const cluster = elect(new Transcript(5).send('n1', 'n5', {}), 2, 'n1', 'n2');
    if (hasSpoken) cluster.send('n1', 'n5', {});
    expect(cluster.send('n5', 'n1', { epoch: 2, led: true }).broken).toEqual(broken);
  });

  it('do not take a node that passes a proposal on for a leader', () => {
    const cluster = committed()
      .send('n1', 'n2', propose(1, 2, 'b'))
      .send('n2', 'n3', propose(1, 1, 'a', 'b'));
    expect(cluster.broken).toEqual([]);
    expect(cluster.send('n2', 'n3', propose(1, 3, 'c')).broken).toContain('OneLeader');
  });

  it('allow one leader, which another node may help', () => {
    const cluster = elect(committed(), 1, 'n3', 'n2').send('n3', 'n2', { ...propose(1, 1, 'a'), led: false });
    expect(cluster.broken).toEqual([]);
    expect(cluster.send('n3', 'n2', propose(1, 2, 'b')).broken).toEqual(['OneLeader']);
  });

  it("count a second leader's own acceptance too", () => {
    const cluster = elect(committed(), 1, 'n3', 'n2').send('n3', 'n2', propose(1, 2, 'b'));
    expect(cluster.send('n3', 'n2', { epoch: 1, committed: { slot: 2 } }).broken).toEqual(['OneLeader']);
  });

  it('blame the later of a commit and a proposal that contradict each other', () => {
    const cluster = elect(committed(), 2, 'n3', 'n2').send('n3', 'n1', propose(2, 2, 'c'));
    cluster.send('n1', 'n2', propose(1, 2, 'b')).send('n2', 'n1', accept(1, 2));
    const { anomalies } = cluster.send('n1', 'n2', { epoch: 1, committed: { slot: 2 } }).result;
    expect(anomalies.toSorted((one, other) => (one.fromUs ?? 0) - (other.fromUs ?? 0))).toMatchObject([
      { kind: 'PromiseKept' },
      { kind: 'ChosenKept', title: 'n1 committed slot 2 in ballot 1, although ballot 2 had proposed another value' },
    ]);
  });

  it('judge each instance by itself', () => {
    const cluster = new Transcript().send('n1', 'n2', { ...propose(1, 1, 'a'), instance: 1 });
    expect(cluster.send('n3', 'n2', { ...propose(1, 1, 'b'), instance: 2 }).broken).toEqual([]);
  });

  it.each([
    ['a', []],
    ['b', ['OneValue']],
  ])('allow one value in a slot: %s', (value, broken) => {
    expect(
      committed()
        .restart('n1')
        .send('n1', 'n3', propose(1, 1, value)).broken,
    ).toEqual(broken);
  });

  it.each([
    ['a', []],
    ['b', ['ChosenKept']],
  ])('keep a committed value: %s', (value, broken) => {
    expect(elect(committed(), 2, 'n3', 'n2').send('n3', 'n2', propose(2, 1, value)).broken).toEqual(broken);
  });

  it.each([
    [['n2'], []],
    [['n2', 'n3'], ['ChosenKept']],
  ])("keep a value that a quorum has surely accepted, which the leader's own vote is not: %j", (nodes, broken) => {
    const cluster = committed();
    for (const node of nodes) cluster.send('n1', node, propose(1, 2, 'b')).write(node, 'n1', accept(1, 2), 'lost');
    expect(elect(cluster, 2, 'n3', 'n2').send('n3', 'n2', propose(2, 2, 'c')).broken).toEqual(broken);
  });

  it.each([
    [1, []],
    [0, ['ChosenKept']],
  ])('keep a chosen slot in a log that skips slots: after %i', (after, broken) => {
    const cluster = elect(committed(undefined, acceptLog), 2, 'n3', 'n2');
    expect(cluster.send('n3', 'n2', { epoch: 2, proposed: { slot: 100, values: [], after } }).broken).toEqual(broken);
  });
});

describe('the rules of a commit', () => {
  const proposed = (cluster?: Transcript) => committed(cluster).send('n1', 'n2', propose(1, 2, 'b'));
  const commit = { epoch: 1, committed: { upTo: 2 } };

  it('need an acceptance that has arrived', () => {
    const cluster = proposed();
    cluster.write('n2', 'n1', accept(1, 2));
    expect(cluster.send('n1', 'n3', commit).result.anomalies[0]?.title).toBe(
      'n1 committed slot 2, which at most 1 of 3 nodes had accepted in ballot 1',
    );
  });

  it('count a node that passes a proposal on only for those slots', () => {
    const relayed = (slot: number, value: string) => proposed().send('n2', 'n3', propose(1, slot, value));
    expect(relayed(2, 'b').send('n1', 'n3', commit).broken).toEqual([]);
    expect(relayed(1, 'a').send('n1', 'n3', commit).broken).toEqual(['CommitQuorum']);
  });

  it('let a later leader learn a chosen value from its promises', () => {
    expect(elect(proposed(), 2, 'n3', 'n2').send('n3', 'n2', { committed: { slot: 2, value: 'b' } }).broken).toEqual(
      [],
    );
  });

  it('count an unknown message or a guess as an acceptance, at the cost of the tick', () => {
    for (const unknown of [{ type: 'gossip' }, { ...accept(1, 9), isGuess: true }]) {
      const cluster = proposed().send('n2', 'n1', unknown).send('n1', 'n3', commit);
      expect(cluster.broken).toEqual([]);
      expect(lacksOf(cluster, 'CommitQuorum')).toMatch(/unknown or guessed: (gossip|said)/);
    }
  });

  it('count an acceptance of a proposal that was only guessed', () => {
    const cluster = committed()
      .send('n1', 'n2', { ...propose(1, 2, 'b'), isGuess: true })
      .send('n2', 'n1', accept(1, 2));
    expect(cluster.send('n1', 'n3', propose(1, 2, 'b')).send('n1', 'n3', commit).broken).toEqual([]);
  });

  it('infer no value if the leader has sent an unknown message', () => {
    const cluster = elect(proposed(), 2, 'n3', 'n2').send('n3', 'n2', { type: 'batch' });
    cluster.send('n3', 'n2', { epoch: 2, committed: { upTo: 2 } });
    expect(cluster.send('n3', 'n1', { committed: { slot: 2, value: 'y' } }).broken).toEqual([]);
  });

  it('compare the commits of a slot whose proposal was not seen', () => {
    const told = (value: string) => ({ committed: { slot: 9, value } });
    expect(
      committed()
        .send('n1', 'n2', { committed: { slot: 1, value: 'a' } })
        .send('n1', 'n2', propose(1, 2, 'b'))
        .send('n2', 'n1', accept(1, 2))
        .send('n1', 'n2', { committed: { slot: 2, value: 'b' } })
        .send('n1', 'n2', told('x'))
        .send('n1', 'n3', told('y')).broken,
    ).toEqual(['Agreement']);
  });

  it.each([
    [[2, 3], []],
    [[2], ['CommitQuorum']],
  ])('read a batch of acceptances as a list: %j', (slots, broken) => {
    const cluster = committed()
      .send('n1', 'n2', propose(1, 2, 'b', 'c'))
      .send(
        'n2',
        'n1',
        slots.map((slot) => accept(1, slot)),
      );
    expect(cluster.send('n1', 'n3', { epoch: 1, committed: { upTo: 3 } }).broken).toEqual(broken);
  });

  it('take half of the nodes for a quorum, without a tick, until the adapter declares majorities', () => {
    const half = (cluster: Transcript) => committed(elect(cluster, 1, 'n1', 'n3'));
    expect(lacksOf(half(new Transcript(4)), 'CommitQuorum')).toContain("`quorums: 'majority'`");
    expect(half(new Transcript(4, { quorums: 'majority' })).broken).toEqual(['CommitQuorum']);
  });

  it.each([
    ['a', []],
    ['b', ['Agreement']],
  ])('compare all commits of a slot: %s', (value, broken) => {
    expect(committed().send('n2', 'n3', { committed: { slot: 1, value } }).broken).toEqual(broken);
  });
});

describe('an answer without a sync since its request', () => {
  it.each([
    [0, ['vote', 'acknowledgement']],
    [1, []],
  ])('is a warning that a hunt can follow: %i syncs', (step, places) => {
    let syncs = 0;
    const cluster = committed(new Transcript(3, {}, { syncsOf: () => (syncs += step) }));
    expect(cluster.result.verdict).toBe('valid');
    expect(cluster.result.marked?.map(({ place }) => place) ?? []).toEqual(places);
    expect(cluster.result.suspect?.node).toBe(places.length > 0 ? 'n2' : undefined);
  });

  it.each([
    ['the first under load', 5000, 'ballot 2'],
    ['the last, if no load has begun', Number.POSITIVE_INFINITY, 'ballot 3'],
  ])('is told once: %s', (_, loadUs, epoch) => {
    const cluster = new Transcript(3, {}, { syncsOf: () => 0, loadUs: () => loadUs });
    for (const each of [1, 2, 3]) elect(cluster, each, 'n1', 'n2');
    expect(cluster.result.marked).toMatchObject([{ title: expect.stringContaining(`n2 promised ${epoch}`) }]);
  });

  it('is none from a node that has begun the epoch itself', () => {
    const cluster = new Transcript(3, {}, { syncsOf: () => 0 }).send('n2', 'n1', { epoch: 1, asked: true });
    expect(elect(cluster, 1, 'n1', 'n2').result.marked).toBeUndefined();
  });

  it('is none for a value that the node need not store, because it keeps a later one', () => {
    const { marked } = new Transcript(3, {}, { syncsOf: () => 0 })
      .send('n3', 'n2', propose(2, 1, 'c'))
      .send('n1', 'n2', propose(1, 1, 'b'))
      .send('n2', 'n1', accept(1, 1)).result;
    expect(marked).toBeUndefined();
  });

  it('is found although a later proposal has arrived meanwhile', () => {
    const { marked = [] } = new Transcript(3, {}, { syncsOf: () => 0 })
      .send('n1', 'n2', { epoch: 1, proposed: { slot: 1, values: ['a'] } })
      .send('n1', 'n2', { epoch: 1, proposed: { slot: 2, values: ['b'] } })
      .send('n2', 'n1', { epoch: 1, accepted: { slot: 1 } }).result;
    expect(marked.map(({ title }) => title)).toEqual([expect.stringContaining('n2 accepted slot 1')]);
  });
});

describe("an adapter's lines", () => {
  describe('without the slot of a proposal', () => {
    const next = (value: string) => ({ epoch: 1, proposed: { values: [value] } });
    const synchronized = () => committed(undefined, acceptLog);

    it.each([accept, acceptLog])(
      'make no violation of a counted slot, and cost the ticks of the values',
      (acceptance) => {
        // A repeated synchronization rewinds the count, so that `c` seems to be for slot 2.
        const cluster = committed(undefined, acceptance)
          .send('n1', 'n2', next('b'))
          .send('n1', 'n2', propose(1, 1, 'a'))
          .send('n1', 'n2', next('c'))
          .send('n2', 'n1', acceptance(1, 2))
          .send('n2', 'n1', acceptance(1, 3))
          .send('n1', 'n2', { epoch: 1, committed: { upTo: 3 } });
        expect(elect(cluster, 2, 'n3', 'n2').send('n3', 'n2', propose(2, 1, 'a', 'b', 'c')).broken).toEqual([]);
        for (const rule of ['OneValue', 'ChosenKept']) expect(lacksOf(cluster, rule)).toContain('gives no `slot`');
      },
    );

    it('still show a commit without a quorum', () => {
      const cluster = synchronized().send('n1', 'n2', next('b'));
      expect(cluster.send('n1', 'n2', { epoch: 1, committed: { upTo: 2 } }).broken).toEqual(['CommitQuorum']);
    });

    it.each([
      [2, []],
      [3, ['PromiseKept']],
    ])('still show that a log has grown beyond all that came before a promise: up to %i', (upTo, broken) => {
      const cluster = elect(synchronized().send('n1', 'n2', next('b')), 2, 'n3', 'n2').send('n1', 'n2', next('c'));
      expect(cluster.send('n2', 'n1', acceptLog(1, upTo)).broken).toEqual(broken);
    });
  });

  it('compare ballots part by part, and values without regard to the order of their fields', () => {
    const cluster = new Transcript()
      .send('n1', 'n2', { epoch: [9, 3], proposed: { slot: 1, values: [{ a: 1, b: 2 }] } })
      .send('n1', 'n3', { epoch: [9, 3], proposed: { slot: 1, values: [{ b: 2, a: 1 }] } })
      .send('n2', 'n3', { epoch: [10, 1], promised: true })
      .send('n1', 'n2', { epoch: [9, 3], proposed: { slot: 2, values: [0] } });
    expect(cluster.send('n2', 'n1', { epoch: [9, 3], accepted: { slot: 2 } }).broken).toEqual(['PromiseKept']);
  });

  it.each([
    [() => ({ accepted: { slot: 1 } }), 'returned undefined as `epoch` (is missing)'],
    [() => ({ epoch: { round: 1 } }), 'returned {"round":1} as `epoch` (must be a whole number below 2^53, or a list'],
    [() => ({ epoch: 2 ** 60 }), 'as `epoch`'],
    [() => ({ epoch: 1, accepted: { slot: undefined } }), 'must have either `slot` or `upTo`'],
    [() => ({ epoch: 1, proposed: { slot: undefined, values: [] } }), 'as `proposed.slot`'],
    [() => ({ epoch: 1, proposed: { slot: 1, values: [undefined] } }), 'as `proposed.values.0`'],
    [() => ({ epoch: 1, instance: undefined }), 'as `instance`'],
    [() => ({ epoch: 1, promise: true }), 'Unrecognized key: "promise"'],
    [({ ballot }: { ballot: { round: number } }) => ({ epoch: ballot.round }), 'threw "Cannot read'],
  ])('make the verdict unknown if they return no facts: %s', (line, why) => {
    const { result } = new Transcript(3, { facts: { accept: line as never } }).send('n1', 'n2', {
      type: '/peer/accept',
      n: 1,
    });
    expect(result).toMatchObject({ verdict: 'unknown', lacks: expect.stringContaining(why) });
    expect(result.lacks).toMatch(/the line `accept` of `facts` .* The message has the fields n, type$/);
  });

  it('make the verdict unknown if only some name an instance', () => {
    const { result } = new Transcript()
      .send('n1', 'n2', { epoch: 1, instance: 1, asked: true })
      .send('n2', 'n1', { epoch: 1, promised: true });
    expect(result).toMatchObject({ verdict: 'unknown', lacks: expect.stringContaining('has an `instance`') });
  });

  it("are refused beside Raft's mapping", () => {
    expect(() => new Transcript(3, { groups: 'shard' })).toThrow('has both `facts` and `groups`');
  });

  it('make the verdict unknown if none fits any message', () => {
    expect(new Transcript().send('n1', 'n2', { type: 'constructor' }).result).toMatchObject({
      verdict: 'unknown',
      lacks: expect.stringContaining('constructor'),
    });
  });
});
