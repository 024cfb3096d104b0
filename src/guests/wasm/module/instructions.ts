import { type Reader, signedLeb128, UnknownEncoding, unsignedLeb128 } from './binary.js';

/** Opcodes. A prefixed opcode is represented as the prefix times 256 plus its number. */
export const OP = {
  unreachable: 0x00,
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  end: 0x0b,
  br: 0x0c,
  return: 0x0f,
  call: 0x10,
  drop: 0x1a,
  globalGet: 0x23,
  globalSet: 0x24,
  memorySize: 0x3f,
  memoryGrow: 0x40,
  const: 0x41,
  equal: 0x46,
  less: 0x48,
  greaterUnsigned: 0x4b,
  add: 0x6a,
  subtract: 0x6b,
  shiftRight: 0x76,
  memoryCopy: 0xfc0a,
  memoryFill: 0xfc0b,
} as const;

export const I32 = 0x7f;
const NO_RESULT = 0x40;
/** References with a heap type, which come with garbage collection. */
const TYPED_REFERENCES = [0x63, 0x64];

export type Bytecode = readonly number[];

export const globalGet = (global: number): Bytecode => [OP.globalGet, ...unsignedLeb128(global)];
export const globalSet = (global: number): Bytecode => [OP.globalSet, ...unsignedLeb128(global)];
export const i32Const = (value: number): Bytecode => [OP.const, ...signedLeb128(value)];
/** Runs the code if the top of the stack is not 0. */
export const ifNonZero = (...code: Bytecode): Bytecode => [OP.if, NO_RESULT, ...code, OP.end];

/** How many immediates follow each unprefixed opcode. -1 if the opcode needs special handling. */
const NUMBERS = new Int8Array(256).fill(-1).fill(0, 0x45, 0xc5).fill(1, 0x20, 0x27).fill(2, 0x28, 0x3f);
for (const op of [0x00, 0x01, 0x05, 0x0a, 0x0b, 0x0f, 0x19, 0x1a, 0x1b, 0xd1]) NUMBERS[op] = 0;
for (const op of [0x07, 0x08, 0x09, 0x0c, 0x0d, 0x10, 0x12, 0x18, 0x3f, 0x40, 0x41, 0x42, 0xd0, 0xd2]) NUMBERS[op] = 1;
for (const op of [0x11, 0x13]) NUMBERS[op] = 2;
/** How many immediates follow each opcode with the prefix 0xfc. */
const BULK_NUMBERS = [0, 0, 0, 0, 0, 0, 0, 0, 2, 1, 2, 1, 2, 1, 2, 1, 1, 1];

/** Moves past the declarations at the start of a function's body. */
export function skipLocals(reader: Reader): void {
  for (let left = reader.number(); left > 0; left--) {
    reader.number();
    skipType(reader);
  }
}

/**
 * Moves past one instruction. It knows WebAssembly 2.0, tail calls and exceptions.
 *
 * @returns its opcode
 * @throws UnknownEncoding
 */
export function skipInstruction(reader: Reader): number {
  const op = reader.byte();
  const numbers = NUMBERS[op] as number;
  if (numbers >= 0) skipNumbers(reader, numbers);
  else if (op === OP.block || op === OP.loop || op === OP.if || op === 0x06) skipType(reader);
  else if (op === 0x0e) skipNumbers(reader, reader.number() + 1);
  else if (op === 0x43 || op === 0x44) reader.at += op === 0x43 ? 4 : 8;
  else if (op === 0x1c) reader.list(() => skipType(reader));
  else if (op === 0x1f) {
    skipType(reader);
    reader.list(() => skipNumbers(reader, reader.byte() < 2 ? 2 : 1));
  } else if (op === 0xfc) {
    const bulk = reader.number();
    skipNumbers(reader, BULK_NUMBERS[bulk] ?? unknown(op));
    return 0xfc00 + bulk;
  } else if (op === 0xfd) skipVectorInstruction(reader);
  else unknown(op);
  return op;
}

function skipVectorInstruction(reader: Reader): void {
  const op = reader.number();
  if (op <= 11 || (op >= 84 && op <= 93)) skipNumbers(reader, 2);
  if (op === 12 || op === 13) reader.at += 16;
  else if ((op >= 21 && op <= 34) || (op >= 84 && op <= 91)) reader.at += 1;
}

function skipNumbers(reader: Reader, count: number): void {
  for (let left = count; left > 0; left--) while (reader.byte() >= 0x80);
}

function skipType(reader: Reader): void {
  if (TYPED_REFERENCES.includes(reader.bytes[reader.at] as number)) throw new UnknownEncoding('typed references');
  skipNumbers(reader, 1);
}

function unknown(op: number): never {
  throw new UnknownEncoding(`the instruction 0x${op.toString(16)}`);
}
