// What the messages between ZooKeeper's servers say. A slot is a zxid: an epoch, and a counter of 32 bits.
import type { FactLines, NamedMessage, NodeId, PeerMessages, QuorumFacts } from 'assay/plugin';
import { longAt, type Packet, packetReader } from './packets.js';

const PER_EPOCH = 2 ** 32;
const LOOKING = 0;
/** A transaction begins with its session, request, zxid, time and type. A leader may encode the rest anew. */
const HEADER_BYTES = 32;
const RECONFIG = 16;

const nothing = (): QuorumFacts => ({});
const continues = ({ epoch, isObserver, after }: Body): QuorumFacts => ({
  epoch,
  // A follower may serve observers.
  led: !isObserver,
  proposed: { slot: after + 1, values: [] },
});
const proposes = ({ epoch, isObserver, zxid, after, header, voters }: Body): QuorumFacts => ({
  epoch,
  voters,
  led: !isObserver,
  // The proposals that follow a snapshot may repeat its end.
  proposed: { slot: zxid, values: [header], ...(after < zxid - 1 && { after }) },
});
/** A leader sends COMMITs for earlier epochs before it has a quorum. UPTODATE commits those. */
const commits = ({ epoch, isObserver, zxid }: Body): QuorumFacts =>
  isObserver || zxid < epoch * PER_EPOCH ? {} : { epoch, committed: { slot: zxid } };

const facts = {
  vote: ({ log, voters }) => ({ log, voters }),
  FOLLOWERINFO: ({ zxid }) => ({ lastPromise: zxid / PER_EPOCH }),
  LEADERINFO: ({ epoch }) => ({ epoch, asked: true }),
  // A server that has promised the epoch before, perhaps to another leader, reports no epoch of its own.
  ACKEPOCH: ({ epoch, log, mayVote }) => (log ? { epoch, promised: mayVote === true, log } : {}),
  DIFF: continues,
  TRUNC: continues,
  SNAP: continues,
  NEWLEADER: ({ epoch, isObserver, zxid, after, inherited, voters }) => ({
    epoch,
    voters,
    led: !isObserver,
    proposed: { slot: Math.max(zxid, after + 1), values: [], after },
    ...(!isObserver && { inherited }),
  }),
  // An observer answers NEWLEADER before it has stored anything.
  ACK: ({ epoch, isObserver, zxid }) => (isObserver ? {} : { epoch, accepted: { upTo: zxid } }),
  UPTODATE: ({ epoch, isObserver }) => (isObserver ? {} : { epoch, committed: { upTo: epoch * PER_EPOCH } }),
  PROPOSAL: proposes,
  INFORM: proposes,
  INFORMANDACTIVATE: proposes,
  COMMIT: commits,
  COMMITANDACTIVATE: commits,
  ...Object.fromEntries(
    ['hello', 'OBSERVERINFO', 'REQUEST', 'PING', 'REVALIDATE', 'SYNC'].map((type) => [type, nothing]),
  ),
} satisfies Record<string, (body: Body) => QuorumFacts> as FactLines;

/** A packet, with what its connection has shown before. */
type Body = NamedMessage['body'] & {
  readonly zxid: number;
  readonly epoch: number;
  readonly isObserver: boolean;
  /** The end of the learner's log before this packet's transaction. */
  readonly after: number;
  readonly header?: Buffer;
  readonly log?: QuorumFacts['log'];
  readonly inherited?: number | undefined;
  readonly voters?: number | undefined;
  /** False if no configuration has given the sender a vote. */
  readonly mayVote?: boolean;
};

/** What the connections of one cluster share. */
class Ensemble {
  readonly ids = new Map<NodeId, number>();
  /** For the zxid with which an epoch begins, the last transaction of the history that its leader inherited. */
  readonly inherited = new Map<number, number>();
  /** The ids that have a vote in any configuration so far. A leader may count one that still takes itself for an observer. */
  readonly participants = new Set<number>();

  /** Counts the voters of a configuration. With groups and weights, a single one may be a quorum. */
  votersIn(data: Buffer): number | undefined {
    const text = data.toString('latin1');
    for (const [, id] of text.matchAll(/server\.(\d+)=\S*:participant\b/g)) this.participants.add(Number(id));
    return /group\.\d+=/.test(text) ? 1 : text.match(/:participant\b/g)?.length;
  }

  /** A server may give the beginning of an epoch as its last zxid, and after a restart the transaction before that. */
  transactionAt(zxid: number): number {
    return this.inherited.get(zxid) ?? zxid;
  }
}

/** How to read the election port and the quorum port of one cluster. */
export function peerMessages(): PeerMessages {
  const ensemble = new Ensemble();
  return {
    protocol: 'zab',
    quorums: 'majority',
    facts,
    decoder(connection) {
      const [read, link] = [packetReader(), new Link(ensemble)];
      return (bytes, writer) =>
        read(bytes, writer).map((packet) => ({ body: link.bodyOf(packet, connection[writer]) }));
    },
  };
}

/** Follows the log that a leader builds on one connection. */
class Link {
  private epoch = 0;
  private isObserver = false;
  /** The end of that log, and the end of its committed part. */
  private last = 0;
  private committed = 0;
  /** What the answer to NEWLEADER stands for. A follower logs the open proposals later, and answers each. */
  private synchronized = 0;

  constructor(private readonly ensemble: Ensemble) {}

  bodyOf(packet: Packet, writer: NodeId): Body {
    const fields = this.follow(packet, writer);
    const { epoch, isObserver, last: after } = this;
    return { type: packet.type, zxid: packet.zxid, epoch, isObserver, after, ...fields };
  }

  private follow({ type, zxid, data }: Packet, writer: NodeId): Partial<Body> | undefined {
    const { ensemble, last } = this;
    switch (type) {
      case 'hello':
      case 'FOLLOWERINFO':
      case 'OBSERVERINFO':
        ensemble.ids.set(writer, longAt(data, 0));
        this.isObserver = type === 'OBSERVERINFO';
        return undefined;
      case 'vote': {
        const isOwn = data.readInt32BE() === LOOKING && longAt(data, 4) === ensemble.ids.get(writer);
        const log = isOwn ? { epoch: longAt(data, 28), upTo: ensemble.transactionAt(longAt(data, 12)) } : undefined;
        return { log, voters: ensemble.votersIn(data) };
      }
      case 'LEADERINFO':
        this.epoch = Math.floor(zxid / PER_EPOCH);
        return undefined;
      case 'ACKEPOCH':
      case 'TRUNC':
      case 'SNAP':
        this.last = this.committed = ensemble.transactionAt(zxid);
        if (type !== 'ACKEPOCH' || data.readInt32BE() < 0) return undefined;
        return {
          log: { epoch: data.readInt32BE(), upTo: this.last },
          mayVote: !this.isObserver || ensemble.participants.has(ensemble.ids.get(writer) ?? -1),
        };
      case 'PROPOSAL':
      case 'INFORM':
      case 'INFORMANDACTIVATE': {
        this.last = Math.max(last, zxid);
        // INFORMANDACTIVATE begins with the id of the next leader.
        const header = data.subarray(type === 'INFORMANDACTIVATE' ? 8 : 0).subarray(0, HEADER_BYTES);
        const isReconfig = header.readInt32BE(HEADER_BYTES - 4) === RECONFIG;
        return { after: last, header, voters: isReconfig ? ensemble.votersIn(data) : undefined };
      }
      case 'COMMIT':
        this.committed = Math.max(this.committed, zxid);
        return undefined;
      case 'NEWLEADER':
        this.synchronized = this.committed;
        if (last < zxid && !ensemble.inherited.has(zxid)) ensemble.inherited.set(zxid, last);
        return { inherited: ensemble.inherited.get(zxid), voters: ensemble.votersIn(data) };
      case 'ACK':
        return zxid % PER_EPOCH === 0 ? { zxid: this.synchronized } : undefined;
      default:
        return undefined;
    }
  }
}
