// etcd's transport between members (rafthttp), from 3.4 on. A member asks each peer for two endless responses, which carry
// that peer's messages. Snapshots, and any message while those streams are down, come as requests.
import { type Frame, framed, type HttpBodyReader, type HttpHead, httpReader, type PeerMessages } from 'assay/plugin';
import { type EtcdMessage, parseMessage, TYPES, translate } from './raft-messages.js';

type BodyReader = HttpBodyReader<EtcdMessage>;

/** The first byte of a frame in the stream of appends. */
const FRAMES = { keepAlive: 0, continued: 1, whole: 2 } as const;

export function peerMessages(): PeerMessages {
  return {
    groups: [],
    quorums: 'majority',
    decoder() {
      const read = httpReader(readerOf);
      return (bytes, writer) =>
        read(bytes, writer).flatMap((message) => {
          const raft = translate(message);
          return raft === undefined ? [] : [{ raft }];
        });
    },
  };
}

/** Undefined for the rest of the peers' API, such as probes and leases. */
function readerOf({ method, url, status }: HttpHead): BodyReader | undefined {
  if (status === 200 && url.startsWith('/raft/stream/message/')) return streamOf((bytes) => sized(bytes, 0));
  if (status === 200 && url.startsWith('/raft/stream/msgapp/')) return streamOf(appendFrames());
  if (status === 200 && url.startsWith('/raft/stream/')) throw new Error(`the stream ${url} has an unknown format`);
  if (status !== undefined || method !== 'POST') return undefined;
  if (url === '/raft/snapshot') return firstMessage();
  if (url !== '/raft') return undefined;
  let body: Buffer = Buffer.alloc(0);
  // The body is one frame, so that the limit on a frame's size applies.
  const collect = streamOf((bytes) => {
    body = bytes;
    return undefined;
  });
  return (piece, isLast) => (isLast ? [parseMessage(body)] : collect(piece, isLast));
}

function streamOf(readFrame: (bytes: Buffer) => Frame<EtcdMessage> | undefined): BodyReader {
  const read = framed<EtcdMessage>(readFrame);
  return (piece) => read(piece, 'listener');
}

/** A snapshot's message is followed by the database. */
function firstMessage(): BodyReader {
  let isRead = false;
  const read = streamOf((bytes) => {
    if (isRead) return { size: bytes.length };
    const frame = sized(bytes, 0);
    isRead = frame?.messages !== undefined;
    return frame;
  });
  return (piece, isLast) => (isRead ? [] : read(piece, isLast));
}

function numberAt(bytes: Buffer, at: number): number {
  return bytes.readUInt32BE(at) * 2 ** 32 + bytes.readUInt32BE(at + 4);
}

/** A message after its size. */
function sized(bytes: Buffer, at: number): Frame<EtcdMessage> | undefined {
  if (bytes.length < at + 8) return undefined;
  const size = at + 8 + numberAt(bytes, at);
  return bytes.length < size ? { size } : { size, messages: [parseMessage(bytes.subarray(at + 8, size))] };
}

/** Reads msgappv2. An append that continues the previous one in the same term has only entries and a commit index. */
function appendFrames(): (bytes: Buffer) => Frame<EtcdMessage> | undefined {
  let [term, index] = [0, 0];
  return (bytes) => {
    if (bytes[0] === FRAMES.keepAlive) return { size: 1 };
    if (bytes[0] !== FRAMES.continued && bytes[0] !== FRAMES.whole) throw new Error('an append has an unknown format');
    const frame = bytes[0] === FRAMES.whole ? sized(bytes, 1) : continued(bytes, term, index);
    const [message] = frame?.messages ?? [];
    if (message) [term, index] = [message.term, message.index + message.entries.length];
    return frame;
  };
}

function continued(bytes: Buffer, term: number, index: number): Frame<EtcdMessage> | undefined {
  if (bytes.length < 9) return undefined;
  const entries: Buffer[] = [];
  let at = 9;
  // Eight bytes follow in any case: the size of the next entry, or the commit index.
  for (let left = numberAt(bytes, 1); left > 0 && at + 8 <= bytes.length; left--) {
    const end = at + 8 + numberAt(bytes, at);
    entries.push(bytes.subarray(at + 8, end));
    at = end;
  }
  const size = at + 8;
  if (bytes.length < size) return { size };
  return { size, messages: [{ type: TYPES.append, term, logTerm: term, index, entries, commit: numberAt(bytes, at) }] };
}
