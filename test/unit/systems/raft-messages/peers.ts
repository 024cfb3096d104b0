import { type CheckResult, type DecodedMessage, framed, type PartialMessage, type PeerDecoder } from 'assay/plugin';
import { type ConnectionSettings, PeerReader } from '../../../../src/systems/messages/peer-reader.js';
import { type RaftSettings, RaftTranslation } from '../../../../src/systems/messages/raft/translation.js';
import { DIALECTS } from '../maelstrom/raft/dialects.js';
import { type Bug, runThreaded } from '../maelstrom/raft/threaded-raft.js';
import { FIVE, THREE } from '../maelstrom/raft/wire.js';

export type ReaderSettings = ConnectionSettings & RaftSettings;

/** Each line is a decoded message. */
const decoder: PeerDecoder = () =>
  framed((bytes) => {
    const size = bytes.indexOf('\n') + 1;
    return size === 0 ? undefined : { size, messages: [JSON.parse(bytes.toString('utf8', 0, size))] };
  });

/** Shows a reader the bytes of a transcript. Each message has a connection of its own. */
export class Peers {
  readonly reader: PeerReader<unknown>;
  timeUs = 0;

  constructor(settings: Partial<ReaderSettings> = {}) {
    const { nodes = THREE } = settings;
    const all = { nodes, decoder, mapping: {}, ports: [], durable: true, mayHaveForgotten: () => false, ...settings };
    this.reader = new PeerReader(all, new RaftTranslation(all));
  }

  wait(ms: number): void {
    this.timeUs += 1000 * ms;
  }

  start(node: string): void {
    this.reader.observe(++this.timeUs, { kind: 'started', node });
  }

  /** Returns the function that delivers the message. */
  write(opener: string, listener: string, message: DecodedMessage | Buffer, port = 7000): () => void {
    const bytes = Buffer.isBuffer(message) ? message : Buffer.from(`${JSON.stringify(message)}\n`);
    const stream = { connection: { opener, listener, port }, writer: 'opener' } as const;
    this.reader.observe(++this.timeUs, { kind: 'written', ...stream, bytes });
    return () => this.reader.observe(++this.timeUs, { kind: 'delivered', ...stream, bytes: bytes.length });
  }

  pass(from: string, to: string, raft: PartialMessage, more: { group?: string; voters?: number } = {}): void {
    this.write(from, to, { raft, ...more })();
  }

  /** Lets these nodes show that they are voters. */
  campaign(...nodes: string[]): void {
    for (const node of nodes) this.pass(node, 'n0', { type: 'RequestVote', term: 1, preVote: true });
  }

  elect(
    leader: string,
    term: number,
    voters: readonly string[],
    [lastLogIndex, lastLogTerm] = [0, 0],
    more = {},
  ): void {
    for (const voter of voters) {
      this.pass(leader, voter, { type: 'RequestVote', term, lastLogIndex, lastLogTerm }, more);
      this.pass(voter, leader, { type: 'RequestVoteResponse', term, granted: true }, more);
    }
  }

  /** Sends one entry of the leader's term after `previous`, which these followers acknowledge. Then announces its commit. */
  commit(leader: string, term: number, followers: readonly string[], previous = [0, 0], more = {}): void {
    const [prevLogIndex = 0, prevLogTerm] = previous;
    const [type, index] = ['AppendEntries', prevLogIndex + 1] as const;
    for (const follower of followers) {
      this.pass(leader, follower, { type, term, prevLogIndex, prevLogTerm, entries: [{ term }] }, more);
      this.pass(follower, leader, { type: 'AppendEntriesResponse', term, success: true, matchIndex: index }, more);
    }
    const raft = { type, term, prevLogIndex: index, prevLogTerm: term, entries: [], leaderCommit: index };
    this.write(leader, leader === 'n0' ? 'n1' : 'n0', { raft, ...more });
  }
}

/** Judges a run of a Raft with threads, under loss, duplication, reordering and kills. */
export function judgePeers(seed: number, quirk?: Bug): CheckResult {
  const nodes = seed % 2 === 0 ? FIVE : THREE;
  const peers = new Peers({ nodes });
  const deliveries = new WeakMap<object, () => void>();
  runThreaded(
    { seed, nodes, steps: 6000, quirk, dialect: DIALECTS.tutorial },
    {
      started: (_, node) => peers.start(node),
      sent: (_, { writer, dest, body }) => deliveries.set(body, peers.write(writer, dest, { body })),
      delivered: (_, { body }) => deliveries.get(body)?.(),
    },
  );
  return peers.reader.conclude();
}
