// The bytes between ZooKeeper's servers (QuorumCnxManager, FastLeaderElection and Leader). Numbers are big-endian.
import { type ConnectionEnd, type Frame, framed } from 'assay/plugin';

/** The types of the quorum port, from 1 on. */
const TYPES = [
  ...['REQUEST', 'PROPOSAL', 'ACK', 'COMMIT', 'PING', 'REVALIDATE', 'SYNC', 'INFORM', 'COMMITANDACTIVATE', 'NEWLEADER'],
  ...[
    'FOLLOWERINFO',
    'UPTODATE',
    'DIFF',
    'TRUNC',
    'SNAP',
    'OBSERVERINFO',
    'LEADERINFO',
    'ACKEPOCH',
    'INFORMANDACTIVATE',
  ],
];
/** A snapshot follows SNAP without a length, and ends with this. */
const SIGNATURE = Buffer.from('\0\0\0\nBenWasHere');
/** A packet of SASL begins with this, on either port. */
const SASL = 0x5f2435013501edccn;

/** On the election port, the type is `hello` or `vote`, and there is no zxid. */
export interface Packet {
  readonly type: string;
  readonly zxid: number;
  readonly data: Buffer;
}

/** Reads a connection to either port. The opener's first bytes tell which it is. */
export function packetReader(): (bytes: Buffer, writer: ConnectionEnd) => Packet[] {
  let port: 'election' | 'quorum' | undefined;
  let isInSnapshot = false;
  return framed<Packet>((bytes, writer) => {
    if (bytes.length < 8) return undefined;
    if (isInSnapshot && writer === 'listener') {
      if (bytes.length < SIGNATURE.length) return undefined;
      const at = bytes.indexOf(SIGNATURE);
      isInSnapshot = at < 0;
      return { size: at < 0 ? bytes.length - SIGNATURE.length + 1 : at + SIGNATURE.length };
    }
    if (bytes.readBigUInt64BE() === SASL) return { size: endOfBuffer(bytes, 12) };
    if (port === 'election') return frameOf(bytes, 'vote', 4, endOfBuffer(bytes, 0));
    if (port === undefined && bytes.readInt32BE() <= 0) {
      // A version, the opener's id and its address. Before 3.5, there is only the id.
      const hello = bytes[0] === 0 ? frameOf(bytes, 'hello', 0, 8) : frameOf(bytes, 'hello', 8, endOfBuffer(bytes, 16));
      if (hello.messages) port = 'election';
      return hello;
    }
    const type = TYPES[bytes.readInt32BE() - 1];
    if (!type || !(port || type.endsWith('ERINFO')))
      throw new Error(`${bytes.readInt32BE()} is no type of Zab's packets`);
    port = 'quorum';
    const dataEnd = endOfBuffer(bytes, 12);
    let size = dataEnd + 4;
    // A list of identities follows, each with two texts.
    for (let left = size > bytes.length ? 0 : 2 * bytes.readInt32BE(dataEnd); left > 0 && size <= bytes.length; left--)
      size = endOfBuffer(bytes, size);
    if (size > bytes.length) return { size };
    isInSnapshot ||= type === 'SNAP';
    return { size, messages: [{ type, zxid: longAt(bytes, 4), data: bytes.subarray(16, dataEnd) }] };
  });
}

export function longAt(bytes: Buffer, at: number): number {
  return Number(bytes.readBigInt64BE(at));
}

function frameOf(bytes: Buffer, type: string, start: number, size: number): Frame<Packet> {
  return size > bytes.length ? { size } : { size, messages: [{ type, zxid: 0, data: bytes.subarray(start, size) }] };
}

/** Where the bytes end whose length stands at `at`, or at least the length itself. -1 stands for null. */
function endOfBuffer(bytes: Buffer, at: number): number {
  return at + 4 + (bytes.length < at + 4 ? 0 : Math.max(0, bytes.readInt32BE(at)));
}
