import type { ConnectionEnd } from '../../core/contracts/peer-messages.js';
import { inflate } from '../../core/reading/decompress.js';
import { framed, MOST_FRAME_BYTES } from './framed.js';
import { http2Events } from './http2.js';

/** A flag for compression, and the message's length. */
const PREFIX_BYTES = 5;

/** A request of a gRPC call if the opener wrote it, and otherwise an answer. */
export interface GrpcMessage {
  /** `/raft.Peer/AppendEntries`. */
  readonly method: string;
  /** Identifies the call within its connection. */
  readonly call: number;
  readonly bytes: Buffer;
}

type Reader = (bytes: Buffer, writer: ConnectionEnd) => GrpcMessage[];

/**
 * Starts to read a gRPC connection, for a decoder that translates the messages itself. It skips unwanted methods.
 *
 * @param reportsSkipped whether the start of each skipped call is returned too, as a message without bytes
 * @example
 * const read = grpcMessages((method) => method.startsWith('/raft.Peer/'));
 * const reader: ConnectionReader = (bytes, writer) => read(bytes, writer).map((message) => translate(message, writer));
 */
export function grpcMessages(isWanted: (method: string) => boolean, { reportsSkipped = false } = {}): Reader {
  const readEvents = http2Events();
  const calls = new Map<number, Reader>();
  return (bytes, writer) =>
    readEvents(bytes, writer).flatMap((event) => {
      if (event.kind === 'data') return calls.get(event.stream)?.(event.bytes, writer) ?? [];
      if (event.kind === 'closed') calls.delete(event.stream);
      const method = event.kind === 'headers' ? event.headers.get(':path') : undefined;
      if (method === undefined) return [];
      if (isWanted(method)) calls.set(event.stream, callReader(method, event.stream));
      else if (reportsSkipped) return [{ method, call: event.stream, bytes: Buffer.alloc(0) }];
      return [];
    });
}

function callReader(method: string, call: number): Reader {
  return framed<GrpcMessage>((bytes) => {
    if (bytes.length < PREFIX_BYTES) return undefined;
    const size = PREFIX_BYTES + bytes.readUInt32BE(1);
    if (bytes.length < size) return { size };
    const sent = bytes.subarray(PREFIX_BYTES, size);
    return { size, messages: [{ method, call, bytes: bytes[0] === 0 ? sent : inflate(sent, MOST_FRAME_BYTES) }] };
  });
}
