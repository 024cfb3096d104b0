import type {
  ConnectionEnd,
  ConnectionReader,
  DecodedMessage,
  PeerDecoder,
} from '../../core/contracts/peer-messages.js';
import { framed, MOST_FRAME_BYTES } from './framed.js';
import { bytesAfter, hashicorpAnswer, hashicorpRequest, isOfHashicorp, mayBeginRequest } from './hashicorp-raft.js';
import { type LengthReader, SHORT_LENGTH, WIDE_LENGTHS } from './json-values.js';
import { msgpackEnd, msgpackValues } from './msgpack-values.js';
import { isRecord, namedBody } from './named.js';

/** So many bytes show how the messages are framed: the longest length, and the first byte of a value. */
const TELLING_BYTES = 9;

/**
 * Reads MessagePack. The first bytes of a connection show whether a length or a type precedes each value. A server that
 * shares its port opens a connection of hashicorp/raft with one byte of its own choice.
 */
export const msgpackDecoder: PeerDecoder = () => {
  const firstRequest = { at: 2, missing: 1 };
  let read: ConnectionReader | undefined;
  return framed((bytes, writer) => {
    if (read) return { size: bytes.length, messages: read(bytes, writer) };
    if (bytes.length < TELLING_BYTES) return undefined;
    // That byte and the request's type also look like a length, or like the start of an array. Only the fields tell.
    if (writer === 'opener' && mayBeginRequest(bytes.subarray(1))) {
      const size = msgpackEnd(bytes, firstRequest);
      if (bytes.length < size) return { size };
      const [request] = msgpackValues(bytes.subarray(2, size), { rawStrings: true });
      if (isRecord(request) && isOfHashicorp(request)) {
        read = callReader();
        return { size: 1 };
      }
    }
    read = readerFor(bytes);
    return { size: bytes.length, messages: read(bytes, writer) };
  });
};

function readerFor(start: Buffer): ConnectionReader {
  /** Whether a map or an array begins there. */
  const opensAt = (at: number): boolean =>
    (start.readUInt8(at) & 0xe0) === 0x80 || (start.readUInt8(at) & 0xfc) === 0xdc;
  const length = WIDE_LENGTHS.find((read) => {
    const { length = 0, end = 0 } = read(start, 0) ?? {};
    return opensAt(end) && length > 0 && length < MOST_FRAME_BYTES / 4;
  });
  if (length !== undefined || opensAt(0)) return valueReader(length);
  if (start.readUInt8(0) < 0x80 && opensAt(1) && !opensAt(2)) return callReader();
  if (opensAt(2)) return valueReader(SHORT_LENGTH);
  throw new Error('it does not begin with a MessagePack map or array');
}

/** Finds the size of frames of `count` values, in linear time. */
function frameSizes(count: number): (bytes: Buffer, writer: ConnectionEnd) => number {
  const scans = { opener: { at: 0, missing: count }, listener: { at: 0, missing: count } };
  return (bytes, writer) => {
    const size = msgpackEnd(bytes, scans[writer]);
    if (size <= bytes.length) scans[writer] = { at: 0, missing: count };
    return size;
  };
}

function valueReader(readLength: LengthReader | undefined): ConnectionReader {
  const sizeOf = frameSizes(1);
  return framed((bytes, writer) => {
    const prefix = readLength ? readLength(bytes, 0) : { length: sizeOf(bytes, writer), end: 0 };
    if (prefix === undefined) return undefined;
    const size = prefix.end + prefix.length;
    return bytes.length < size
      ? { size }
      : { size, messages: msgpackValues(bytes.subarray(prefix.end, size)).map(messageIn) };
  });
}

/** msgpack-rpc has requests `[0, id, method, params]`, answers `[1, id, error, result]` and `[2, method, params]`. */
function messageIn(value: unknown): DecodedMessage {
  const [kind, id, third, fourth] = Array.isArray(value) ? value : [];
  if (kind === 0 && typeof third === 'string') return { body: namedBody(fourth, third), asks: Number(id) };
  if (kind === 1 && fourth !== undefined)
    return { body: third ? { type: 'error' } : namedBody(fourth), answers: Number(id) };
  if (kind === 2 && typeof id === 'string') return { body: namedBody(third, id) };
  return { body: namedBody(value) };
}

/**
 * Reads calls as hashicorp/raft writes them. A request is a byte for its type and a map, and an answer is an error's text
 * and a map. Answers come in the order of the requests. That library's own messages need no mapping.
 */
function callReader(): ConnectionReader {
  const open: { readonly call: number; readonly method: number; readonly request: Record<string, unknown> }[] = [];
  let [calls, snapshotBytes] = [0, 0];
  const sizeOf = frameSizes(2);
  return framed((bytes, writer) => {
    if (writer === 'opener' && snapshotBytes > 0) {
      const size = Math.min(snapshotBytes, bytes.length);
      snapshotBytes -= size;
      return { size };
    }
    const size = sizeOf(bytes, writer);
    if (bytes.length < size) return { size };
    const [head, fields] = msgpackValues(bytes.subarray(0, size), { rawStrings: true });
    const asked = writer === 'listener' ? open.shift() : undefined;
    if (asked && head instanceof Uint8Array && head.length > 0) return { size };
    if (!isRecord(fields) || (!asked && (writer === 'listener' || typeof head !== 'number')))
      throw new Error('a MessagePack value is neither a request nor the answer to one');
    const { call, method, request } = asked ?? { call: ++calls, method: Number(head), request: fields };
    if (!asked) open.push({ call, method, request });
    const ids = asked ? { answers: call } : { asks: call };
    if (!isOfHashicorp(request)) {
      const [, value] = msgpackValues(bytes.subarray(0, size));
      return { size, messages: [{ body: namedBody(value, asked ? undefined : `${method}`), ...ids }] };
    }
    if (!asked) snapshotBytes = bytesAfter(method, request);
    const raft = asked ? hashicorpAnswer(method, request, fields) : hashicorpRequest(method, request);
    return { size, messages: raft ? [{ raft, ...ids }] : [] };
  });
}
