import type { ConnectionEnd, PeerConnection, PeerTraffic } from '../../../core/contracts/peer-messages.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { ECHO_PORT } from '../containers/sidecar-contract.js';

const [FIN, SYN, RST, ACK] = [0x01, 0x02, 0x04, 0x10];
/** A closed connection is forgotten once it has been silent for this long. */
const FORGET_US = 10_000_000;

/** The bytes that one end writes. Positions count from the first byte, and do not wrap as sequence numbers do. */
interface Stream {
  /** The sequence number of the first byte. */
  readonly first: number;
  /** How often the writer's node had started when it opened or accepted the connection. */
  readonly starts: number;
  /** Segments that were sent before an earlier one, in the order of their positions. */
  readonly early: { readonly position: number; readonly bytes: Buffer }[];
  written: number;
  /** The end of the furthest segment that may have reached the reader. */
  passed: number;
  delivered: number;
  acknowledged: number;
  /** The position of the FIN, which is acknowledged like a byte. */
  end?: number;
}

interface Connection {
  readonly connection: PeerConnection;
  readonly opener: Stream;
  listener?: Stream;
  closedUs?: Micros | undefined;
}

/**
 * Reassembles the TCP connections between nodes from the packets that each node sends, in the order of their times.
 *
 * A segment counts as delivered when it is sent, unless its link is cut. Its acknowledgement would come too late: the
 * reader may have answered on another connection by then.
 */
export class TcpStreams {
  /** By the opener's node and port, and the listener's. */
  private readonly connections = new Map<string, Connection>();
  private readonly starts = new Map<NodeId, number>();
  private readonly cutSenders = new Map<NodeId, readonly NodeId[]>();
  private sweptUs = 0;

  constructor(
    /** By IPv4 address. */
    private readonly nodes: ReadonlyMap<string, NodeId>,
    private readonly report: (timeUs: Micros, traffic: PeerTraffic) => void,
  ) {}

  started(timeUs: Micros, node: NodeId): void {
    this.starts.set(node, this.startsOf(node) + 1);
    this.report(timeUs, { kind: 'started', node });
  }

  /** From now on, the node surely drops the packets of exactly these senders. */
  cut(node: NodeId, senders: readonly NodeId[]): void {
    this.cutSenders.set(node, senders);
  }

  /** @returns why traffic was missed, if this IPv4 packet shows that */
  add(timeUs: Micros, packet: Buffer): string | undefined {
    const from = this.nodes.get(packet.subarray(12, 16).join('.')) as NodeId;
    const to = this.nodes.get(packet.subarray(16, 20).join('.')) as NodeId;
    // The length in the header is not used: it may be 0 in a large segment that the kernel has not split.
    const segment = packet.subarray(4 * (packet.readUInt8(0) & 0xf));
    const [fromPort, toPort, flags] = [segment.readUInt16BE(0), segment.readUInt16BE(2), segment.readUInt8(13)];
    const sequence = segment.readUInt32BE(4) + (flags & SYN ? 1 : 0);
    const [forth, back] = [`${from} ${fromPort} ${to} ${toPort}`, `${to} ${toPort} ${from} ${fromPort}`];
    this.forgetClosed(timeUs);
    if ((flags & (SYN | ACK)) === SYN && toPort !== ECHO_PORT) {
      const known = this.connections.get(forth);
      const connection = { opener: from, listener: to, port: toPort };
      if (known?.opener.first !== sequence)
        this.connections.set(forth, { connection, opener: this.open(from, sequence) });
      this.connections.delete(back);
    }
    const writer = this.connections.has(forth) ? 'opener' : 'listener';
    const known = this.connections.get(forth) ?? this.connections.get(back);
    // The capture precedes all servers, so this packet is a late one of a closed connection.
    if (!known) return undefined;
    const isAccepted = flags & SYN && writer === 'listener' && known.listener?.first !== sequence;
    if (isAccepted && !known.listener?.written) known.listener = this.open(from, sequence);
    const [own, other] = writer === 'opener' ? [known.opener, known.listener] : [known.listener, known.opener];
    if (own && !(flags & RST)) {
      if (other && flags & ACK) {
        other.acknowledged = Math.max(other.acknowledged, positionOf(other, segment.readUInt32BE(8)));
        if (other.acknowledged > other.delivered + (other.delivered === other.end ? 1 : 0))
          return `${from} acknowledged bytes of ${to} that the capture lacks`;
      }
      const [position, bytes] = [positionOf(own, sequence), segment.subarray(4 * (segment.readUInt8(12) >> 4))];
      if (flags & FIN) own.end = position + bytes.length;
      if (bytes.length > 0) this.write(timeUs, known, writer, position, bytes);
    }
    known.closedUs = flags & RST || (isClosed(own) && isClosed(other)) ? timeUs : undefined;
    return undefined;
  }

  private write(timeUs: Micros, known: Connection, writer: ConnectionEnd, position: number, bytes: Buffer): void {
    const { connection } = known;
    const stream = known[writer] as Stream;
    const [from, to] = [connection[writer], connection[writer === 'opener' ? 'listener' : 'opener']];
    const about = { connection, writer, isFormer: stream.starts < this.startsOf(from) };
    const { early } = stream;
    early.splice(early.findLastIndex((each) => each.position <= position) + 1, 0, { position, bytes });
    for (let next = early[0]; next && next.position <= stream.written; next = early[0]) {
      early.shift();
      // A copy, so that a decoder that keeps it does not keep a larger buffer.
      const fresh = Buffer.from(next.bytes.subarray(stream.written - next.position));
      stream.written += fresh.length;
      if (fresh.length > 0) this.report(timeUs, { kind: 'written', bytes: fresh, ...about });
    }
    if (!this.cutSenders.get(to)?.includes(from)) stream.passed = Math.max(stream.passed, position + bytes.length);
    const delivered = Math.min(stream.passed, stream.written);
    if (delivered > stream.delivered) this.report(timeUs, { kind: 'delivered', bytes: delivered, ...about });
    stream.delivered = delivered;
  }

  private open(node: NodeId, first: number): Stream {
    return { first, starts: this.startsOf(node), early: [], written: 0, passed: 0, delivered: 0, acknowledged: 0 };
  }

  private startsOf(node: NodeId): number {
    return this.starts.get(node) ?? 0;
  }

  private forgetClosed(timeUs: Micros): void {
    if (timeUs < this.sweptUs + FORGET_US) return;
    this.sweptUs = timeUs;
    for (const [key, { closedUs = timeUs }] of this.connections)
      if (closedUs < timeUs - FORGET_US) this.connections.delete(key);
  }
}

/** The position nearest to the stream's current one that has this sequence number. */
function positionOf({ first, written }: Stream, sequence: number): number {
  return written + ((sequence - first - written) | 0);
}

function isClosed(stream: Stream | undefined): boolean {
  return stream?.end !== undefined && stream.acknowledged > stream.end;
}
