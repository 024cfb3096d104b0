import type * as Protobuf from 'protobufjs';
import { loadPackage } from '../modules/load-package.js';

/** The fields of a Protobuf message by their numbers. A field that has its default value may be absent. */
export interface ProtobufFields {
  /** Unsigned integers, booleans and enums. Numbers above 2^53 are rounded. */
  readonly numbers: readonly (number | undefined)[];
  /** Each value of a string, of bytes or of a nested message. */
  readonly bytes: readonly (readonly Buffer[] | undefined)[];
}

const VARINT = 0;
const LENGTH_DELIMITED = 2;
/** Fields with a higher number are skipped. */
const LAST_FIELD = 255;

let library: Pick<typeof Protobuf, 'Reader'> | undefined;

/** Reads a Protobuf message without its `.proto` file, for a decoder that needs only a few fields. */
export function protobufFields(message: Buffer): ProtobufFields {
  library ??= loadPackage<typeof Protobuf>('protobufjs/minimal');
  const reader = library.Reader.create(message);
  const numbers: number[] = [];
  const bytes: Buffer[][] = [];
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    const [field, wireType] = [tag >>> 3, tag & 7];
    if (field <= LAST_FIELD && wireType === VARINT) {
      const { low, high } = reader.uint64();
      numbers[field] = (high >>> 0) * 2 ** 32 + (low >>> 0);
    } else if (field <= LAST_FIELD && wireType === LENGTH_DELIMITED) {
      bytes[field] ??= [];
      bytes[field].push(reader.bytes() as Buffer);
    } else reader.skipType(wireType);
  }
  return { numbers, bytes };
}
