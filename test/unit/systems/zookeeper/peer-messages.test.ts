import { describe, expect, it } from 'vitest';
import type { ConnectionEnd } from '../../../../src/core/contracts/peer-messages.js';
import { nodeIds } from '../../../../src/core/kernel/ids.js';
import { readerOf } from '../../../../src/systems/messages/reader-of.js';
import { packetReader } from '../../../../src/systems/zookeeper/packets.js';
import { peerMessages } from '../../../../src/systems/zookeeper/peer-messages.js';

const TYPE = {
  REQUEST: 1,
  PROPOSAL: 2,
  ACK: 3,
  COMMIT: 4,
  NEWLEADER: 10,
  FOLLOWERINFO: 11,
  UPTODATE: 12,
  DIFF: 13,
  TRUNC: 14,
  SNAP: 15,
  OBSERVERINFO: 16,
  LEADERINFO: 17,
  ACKEPOCH: 18,
};
const SNAPSHOT = Buffer.concat([Buffer.alloc(50, 0xff), sized('BenWasHere')]);

function int(value: number): Buffer {
  return Buffer.from(BigInt.asUintN(32, BigInt(value)).toString(16).padStart(8, '0'), 'hex');
}
function long(value: number): Buffer {
  return Buffer.concat([int(Math.floor(value / 2 ** 32)), int(value)]);
}
function sized(data: Buffer | string): Buffer {
  return Buffer.concat([int(data.length), Buffer.from(data)]);
}
function packet(type: keyof typeof TYPE, zxid: number, data?: Buffer | string, identities = int(-1)): Buffer {
  return Buffer.concat([int(TYPE[type]), long(zxid), data ? sized(data) : int(-1), identities]);
}
const zxid = (epoch: number, counter = 0): number => epoch * 2 ** 32 + counter;
const hello = (id: number): Buffer => Buffer.concat([long(-65536), long(id), sized(`n${id}:3888`)]);
const vote = (id: number, epoch: number, last: number): Buffer =>
  sized(Buffer.concat([int(0), long(id), long(last), long(1), long(epoch), int(2), sized('')]));

/** Three servers whose bytes arrive at once. */
class Ensemble {
  private timeUs = 0;
  private isWiped = false;
  private readonly declared = peerMessages();
  readonly reader = readerOf(this.declared, {
    nodes: nodeIds(3),
    system: 'zookeeper',
    ports: [],
    mayHaveForgotten: () => this.isWiped,
  });

  get broken(): string[] {
    const { anomalies, verdict } = this.reader.conclude();
    expect(verdict).not.toBe('unknown');
    return anomalies.map(({ kind }) => kind);
  }

  connect(opener: number, listener: number): (writer: ConnectionEnd, ...parts: Buffer[]) => void {
    const connection = { opener: `n${opener}`, listener: `n${listener}`, port: 2888 };
    const written = { opener: 0, listener: 0 };
    return (writer, ...parts) => {
      const bytes = Buffer.concat(parts);
      written[writer] += bytes.length;
      this.reader.observe(++this.timeUs, { kind: 'written', connection, writer, bytes });
      this.reader.observe(++this.timeUs, { kind: 'delivered', connection, writer, bytes: written[writer] });
    };
  }

  /** Plays the discovery, and returns the later steps. */
  join(
    learner: number,
    leader: number,
    epoch: number,
    [current, last]: readonly [number, number],
    as: keyof typeof TYPE = 'FOLLOWERINFO',
  ) {
    const write = this.connect(learner, leader);
    write('opener', packet(as, 0, long(learner)));
    write('listener', packet('LEADERINFO', zxid(epoch)));
    write('opener', packet('ACKEPOCH', last, int(current)));
    const link = {
      send(type: keyof typeof TYPE, at: number, data?: string) {
        const header = Buffer.concat([Buffer.alloc(12), long(at), Buffer.alloc(12)]);
        write(
          'listener',
          packet(type, at, type === 'PROPOSAL' ? header : data),
          ...(type === 'SNAP' ? [SNAPSHOT] : []),
        );
        return link;
      },
      ack(at: number) {
        write('opener', packet('ACK', at));
        return link;
      },
      catchUp: (at: number) => link.send('PROPOSAL', at).send('COMMIT', at),
      finish: () => link.send('NEWLEADER', zxid(epoch)).ack(zxid(epoch)).send('UPTODATE', -1).ack(zxid(epoch)),
    };
    return link;
  }

  /** The server restarts, and votes for itself. */
  restart(id: number, epoch: number, last: number, isWiped = false): this {
    this.isWiped = isWiped;
    this.reader.observe(++this.timeUs, { kind: 'started', node: `n${id}` });
    this.connect(id, (id % 3) + 1)('opener', hello(id), vote(id, epoch, last));
    return this;
  }
}

const [FIRST, SECOND, OPEN] = [zxid(1, 1), zxid(1, 2), zxid(1, 3)];

/** n3 leads epoch 1, and commits two transactions with n2. */
function begun() {
  const ensemble = new Ensemble();
  const n2 = ensemble.join(2, 3, 1, [0, 0]).send('DIFF', 0).finish();
  for (const each of [FIRST, SECOND]) n2.send('PROPOSAL', each).ack(each).send('COMMIT', each);
  return { ensemble, n2 };
}

describe("ZooKeeper's packets", () => {
  const sasl = Buffer.concat([Buffer.from('5f2435013501edcc', 'hex'), int(1), sized('token')]);
  const request = packet('REQUEST', -1, 'data', Buffer.concat([int(1), sized('ip'), sized('10.0.0.1')]));

  it.each([1, 7, 1000])('are read in pieces of %i bytes, past SASL and a snapshot', (size) => {
    const typesOf = (...writes: [ConnectionEnd, ...Buffer[]][]): string[] => {
      const read = packetReader();
      return writes.flatMap(([writer, ...parts]) => {
        const bytes = Buffer.concat(parts);
        const starts = [...bytes.keys()].filter((at) => at % size === 0);
        return starts.flatMap((at) => read(bytes.subarray(at, at + size), writer)).map(({ type }) => type);
      });
    };
    expect(typesOf(['opener', hello(1), sasl], ['listener', sasl, vote(2, 0, 0)])).toEqual(['hello', 'vote']);
    expect(
      typesOf(
        ['opener', sasl, packet('FOLLOWERINFO', 0, long(1))],
        ['listener', sasl, packet('SNAP', 0), SNAPSHOT, packet('NEWLEADER', 0)],
        ['opener', request, packet('ACK', 0)],
      ),
    ).toEqual(['FOLLOWERINFO', 'SNAP', 'NEWLEADER', 'REQUEST', 'ACK']);
  });

  it('are not checked under TLS, and the message names the way out', () => {
    const ensemble = new Ensemble();
    ensemble.connect(1, 2)('opener', Buffer.from([22, 3, 3, 1, 0, 1, 0, 0]));
    expect(ensemble.reader.conclude().summary).toMatch(/encrypted with TLS.*`peerMessages: undefined`/);
  });
});

describe("Zab's rules", () => {
  it.each([
    [[FIRST, SECOND], []],
    [[SECOND], ['ChosenKept']],
    [[FIRST], ['ChosenKept']],
  ])('a new leader whose DIFF has %j breaks %j', (sent, broken) => {
    const { ensemble } = begun();
    const n1 = ensemble.join(1, 2, 2, [0, 0]).send('DIFF', SECOND);
    for (const each of sent) n1.catchUp(each);
    n1.finish();
    expect(ensemble.broken).toEqual(broken);
  });

  it.each([
    [SECOND, []],
    [FIRST, ['ChosenKept']],
  ])('a TRUNC to %i breaks %j', (last, broken) => {
    const { ensemble, n2 } = begun();
    n2.send('PROPOSAL', OPEN);
    ensemble.join(2, 1, 2, [1, OPEN]).send('TRUNC', last).finish();
    expect(ensemble.restart(2, 2, last).broken).toEqual(broken);
  });

  it.each([
    [1, 0, false, []],
    [2, SECOND, false, []],
    [2, FIRST, false, ['PromiseComplete']],
    [2, FIRST, true, []],
  ])(
    'a crash before the answer to NEWLEADER, and a vote with epoch %i and zxid %i (wiped: %s), break %j',
    (epoch, last, isWiped, broken) => {
      const { ensemble } = begun();
      ensemble.join(1, 2, 2, [1, 0]).send('DIFF', SECOND).catchUp(FIRST).catchUp(SECOND).send('NEWLEADER', zxid(2));
      expect(ensemble.restart(1, epoch, last, isWiped).broken).toEqual(broken);
    },
  );

  it.each([
    ['FOLLOWERINFO', SECOND, []],
    ['FOLLOWERINFO', FIRST, ['PromiseComplete']],
    ['OBSERVERINFO', FIRST, []],
  ] as const)('after %s and an answer to NEWLEADER, a log that ends at %i breaks %j', (as, last, broken) => {
    const { ensemble } = begun();
    ensemble
      .join(1, 3, 1, [0, 0], as)
      .send('DIFF', SECOND)
      .catchUp(FIRST)
      .catchUp(SECOND)
      .send('PROPOSAL', OPEN)
      .finish();
    expect(ensemble.restart(1, 1, last).broken).toEqual(broken);
  });

  it.each([
    [1, []],
    [0, ['PromiseKept']],
  ])('a follower of epoch 1 that restarts with the promise %i breaks %j', (promised, broken) => {
    const ensemble = begun().ensemble.restart(2, 1, SECOND);
    ensemble.connect(2, 1)('opener', packet('FOLLOWERINFO', zxid(promised), long(2)));
    expect(ensemble.broken).toEqual(broken);
  });

  it('a snapshot at the beginning of an epoch stands for the transaction before that', () => {
    const { ensemble } = begun();
    ensemble.join(2, 3, 2, [1, SECOND]).send('DIFF', SECOND).finish();
    ensemble.join(1, 3, 2, [0, 0]).send('SNAP', zxid(2)).finish();
    expect(ensemble.restart(1, 2, SECOND).broken).toEqual([]);
    expect(ensemble.restart(1, 2, FIRST).broken).toEqual(['PromiseComplete']);
  });

  it.each([
    [3, ['CommitQuorum']],
    [1, []],
  ])('a commit without an answer, with %i voters, breaks %j', (voters, broken) => {
    const { ensemble, n2 } = begun();
    n2.send('NEWLEADER', zxid(1), 'server.1=n1:2888:3888:participant\n'.repeat(voters)).catchUp(OPEN);
    expect(ensemble.broken).toEqual(broken);
  });

  it.each([
    [1, []],
    [-1, ['ElectionQuorum']],
  ])('a leader whose only follower answers with the epoch %i breaks %j', (current, broken) => {
    const { ensemble } = begun();
    ensemble.join(2, 3, 2, [current, SECOND]).send('DIFF', SECOND);
    expect(ensemble.broken).toEqual(broken);
  });

  it.each([
    ['observer', ['ElectionQuorum']],
    ['participant', []],
  ])('a leader whose only promise is that of an observer, which is listed as %s, breaks %j', (role, broken) => {
    const { ensemble, n2 } = begun();
    const lines = [`1=n1:2888:3888:${role}`, '2=n2:2888:3888:participant', '3=n3:2888:3888:participant'];
    n2.send('NEWLEADER', zxid(1), lines.map((line) => `server.${line}\n`).join(''));
    ensemble.join(1, 3, 2, [0, 0], 'OBSERVERINFO');
    ensemble.join(2, 3, 2, [-1, SECOND]).send('DIFF', SECOND);
    expect(ensemble.broken).toEqual(broken);
  });

  it("no tick has the name of one of Zab's properties, which are about the order of deliveries", () => {
    const names =
      begun()
        .ensemble.reader.conclude()
        .properties?.map(({ name }) => name) ?? [];
    expect(names).toContain('One value per epoch');
    expect(names.filter((name) => /Primary|Order|Integrity|^Agreement/.test(name))).toEqual([]);
  });
});
