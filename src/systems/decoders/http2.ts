import type { ConnectionEnd } from '../../core/contracts/peer-messages.js';
import { loadPackage } from '../../core/modules/load-package.js';
import { framed } from './framed.js';

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const [HEAD_BYTES, MOST_HEADER_BYTES] = [9, 2 ** 20];
/** Types and flags of frames (RFC 9113 §6). */
const [DATA, HEADERS, RST_STREAM, PUSH_PROMISE, CONTINUATION] = [0, 1, 3, 5, 9];
const [END_STREAM, END_HEADERS, PADDED, PRIORITY] = [0x1, 0x4, 0x8, 0x20];

/** What one end has written on a stream. `closed` ends the stream for both ends: the answer is complete, or it was reset. */
export type StreamEvent = { readonly stream: number } & (
  | { readonly kind: 'headers'; readonly headers: ReadonlyMap<string, string> }
  | { readonly kind: 'data'; readonly bytes: Buffer }
  | { readonly kind: 'closed' }
);

/** Starts to read an HTTP/2 connection without TLS. */
export function http2Events(): (bytes: Buffer, writer: ConnectionEnd) => StreamEvent[] {
  const ends = { opener: new FrameReader('opener'), listener: new FrameReader('listener') };
  let hasPreface = false;
  return framed<StreamEvent>((bytes, writer) => {
    if (writer === 'opener' && !hasPreface) {
      const start = bytes.subarray(0, PREFACE.length);
      if (!start.equals(PREFACE.subarray(0, start.length))) throw new Error('the connection is not HTTP/2');
      hasPreface = start.length === PREFACE.length;
      return hasPreface ? { size: PREFACE.length } : undefined;
    }
    if (bytes.length < HEAD_BYTES) return undefined;
    const size = HEAD_BYTES + bytes.readUIntBE(0, 3);
    return bytes.length < size ? { size } : { size, messages: ends[writer].read(bytes.subarray(0, size)) };
  });
}

/** Reads the frames of one end. */
class FrameReader {
  private readonly decompress = headerDecompressor();
  /** The headers whose last frame has not come yet. */
  private block: { readonly parts: Buffer[]; readonly closes: boolean; bytes: number } | undefined;

  constructor(private readonly writer: ConnectionEnd) {}

  read(frame: Buffer): StreamEvent[] {
    const [type, flags, stream] = [frame.readUInt8(3), frame.readUInt8(4), frame.readUInt32BE(5) & 0x7fff_ffff];
    if ((type === CONTINUATION) !== (this.block !== undefined) || type === PUSH_PROMISE)
      throw new Error(`an HTTP/2 frame of type ${type} is out of place`);
    const closed: StreamEvent[] = [{ kind: 'closed', stream }];
    const closes = this.writer === 'listener' && (flags & END_STREAM) !== 0;
    if (type === RST_STREAM) return closed;
    if (type === DATA)
      return [{ kind: 'data', stream, bytes: payloadOf(frame, flags & PADDED) }, ...(closes ? closed : [])];
    if (type !== HEADERS && type !== CONTINUATION) return [];
    const block = this.block ?? { parts: [], closes, bytes: 0 };
    block.parts.push(payloadOf(frame, type === HEADERS ? flags : 0));
    block.bytes += frame.length;
    if (block.bytes > MOST_HEADER_BYTES) throw new Error('the headers of an HTTP/2 stream do not end');
    this.block = flags & END_HEADERS ? undefined : block;
    if (this.block) return [];
    const headers = this.decompress(Buffer.concat(block.parts));
    return [{ kind: 'headers', stream, headers }, ...(block.closes ? closed : [])];
  }
}

/** A frame without its head, and without the padding and the priority that `flags` announce. */
function payloadOf(frame: Buffer, flags: number): Buffer {
  const start = HEAD_BYTES + (flags & PADDED ? 1 : 0) + (flags & PRIORITY ? 5 : 0);
  const end = frame.length - (flags & PADDED ? (frame[HEAD_BYTES] ?? 0) : 0);
  if (end < start) throw new Error('an HTTP/2 frame is shorter than its padding');
  return frame.subarray(start, end);
}

/** The part of hpack.js that is used here. `execute` throws if the bytes are no headers. */
interface Hpack {
  readonly decompressor: {
    create(options: object): {
      write(bytes: Buffer): void;
      execute(): void;
      read(): { readonly name: string; readonly value: string } | null;
    };
  };
}
let hpack: Hpack | undefined;

function headerDecompressor(): (block: Buffer) => Map<string, string> {
  hpack ??= loadPackage<Hpack>('hpack.js');
  // The table may have any size that the ends agree on. Entries count from the newest, so a larger table reads the same.
  const decompressor = hpack.decompressor.create({ table: { maxSize: 2 ** 20 } });
  return (block) => {
    const headers = new Map<string, string>();
    if (block.length > 0) decompressor.write(block);
    decompressor.execute();
    for (let header = decompressor.read(); header; header = decompressor.read()) headers.set(header.name, header.value);
    return headers;
  };
}
