// The instructions of a method (JVMS §4.7.3 and §6.5).
import { type Attribute, attributeOf, type ClassFile, type Member, readAttributes } from './class-file.js';

export const OPCODE = {
  nop: 0,
  sipush: 17,
  ldcW: 19,
  aload: 25,
  aload0: 42,
  astore: 58,
  dup: 89,
  iinc: 132,
  ifeq: 153,
  jsr: 168,
  tableswitch: 170,
  lookupswitch: 171,
  ireturn: 172,
  return: 177,
  getfield: 180,
  invokevirtual: 182,
  invokestatic: 184,
  invokeinterface: 185,
  invokedynamic: 186,
  athrow: 191,
  monitorenter: 194,
  monitorexit: 195,
  wide: 196,
  ifnull: 198,
  ifnonnull: 199,
  gotoW: 200,
  jsrW: 201,
} as const;

/** The length of each instruction, 32 opcodes in a row. Switches are longer, and so is a wide `iinc`. */
const LENGTHS = [
  '11111111111111112323322222111111',
  '11111111111111111111112222211111',
  '11111111111111111111111111111111',
  '11111111111111111111111111111111',
  '11113111111111111111111113333333',
  '33333333321111111133333335532311',
  '3311443355',
].join('');

export interface Instruction {
  readonly at: number;
  readonly opcode: number;
}

/** The distance from an instruction to its target: where it is stored, and in how many bytes. */
interface Jump {
  readonly at: number;
  readonly bytes: 2 | 4;
}

export interface Bytecode {
  readonly maxStack: number;
  readonly maxLocals: number;
  readonly bytes: Buffer;
  readonly instructions: readonly Instruction[];
  readonly handlers: readonly (readonly [from: number, to: number, handler: number, type: number])[];
  readonly attributes: readonly Attribute[];
}

/** A method that has code. */
export interface Method {
  readonly file: ClassFile;
  readonly member: Member;
  readonly code: Bytecode;
}

/** @throws RangeError if their code is malformed */
export function methodsOf(file: ClassFile): Method[] {
  return file.methods.flatMap((member) => {
    const reader = attributeOf(member, 'Code');
    if (!reader) return [];
    const [maxStack, maxLocals, bytes] = [reader.number(), reader.number(), reader.take(reader.number(4))];
    const handlers = reader.list(() => [reader.number(), reader.number(), reader.number(), reader.number()] as const);
    const attributes = readAttributes(reader, file.pool);
    const instructions = instructionsIn(bytes);
    return { file, member, code: { maxStack, maxLocals, bytes, instructions, handlers, attributes } };
  });
}

function instructionsIn(code: Buffer): Instruction[] {
  const all: Instruction[] = [];
  for (let at = 0; at < code.length; ) {
    const opcode = code[at] as number;
    if (opcode >= LENGTHS.length) throw new RangeError(`it has the unknown instruction ${opcode}`);
    all.push({ at, opcode });
    if (isSwitch(opcode)) at = switchAt(code, at).end;
    else at += opcode === OPCODE.wide && code[at + 1] === OPCODE.iinc ? 6 : Number(LENGTHS[opcode]);
  }
  return all;
}

export function jumpsOf(code: Buffer, { at, opcode }: Instruction): Jump[] {
  if (isSwitch(opcode)) return switchAt(code, at).jumps;
  if (opcode === OPCODE.gotoW || opcode === OPCODE.jsrW) return [{ at: at + 1, bytes: 4 }];
  const testsNull = opcode === OPCODE.ifnull || opcode === OPCODE.ifnonnull;
  return testsNull || (OPCODE.ifeq <= opcode && opcode <= OPCODE.jsr) ? [{ at: at + 1, bytes: 2 }] : [];
}

function isSwitch(opcode: number): boolean {
  return opcode === OPCODE.tableswitch || opcode === OPCODE.lookupswitch;
}

/** The table begins at a multiple of four, with the default. Then come bounds and jumps, or a count and pairs. */
function switchAt(code: Buffer, at: number): { readonly jumps: Jump[]; readonly end: number } {
  const table = (at + 4) & ~3;
  const hasPairs = code[at] === OPCODE.lookupswitch;
  const second = code.readInt32BE(table + 4);
  const [length, step] = hasPairs ? [second, 8] : [code.readInt32BE(table + 8) - second + 1, 4];
  if (length < 0 || length > code.length) throw new RangeError('it has a malformed switch');
  const cases = Array.from({ length }, (_, index) => table + 12 + index * step);
  const end = table + (hasPairs ? 8 : 12) + length * step;
  return { jumps: [table, ...cases].map((each) => ({ at: each, bytes: 4 })), end };
}

/** The line of an instruction in the source, if the compiler has kept it. */
export function lineOf(code: Bytecode, at: number): number | undefined {
  const reader = attributeOf(code, 'LineNumberTable');
  const rows = reader?.list(() => ({ from: reader.number(), line: reader.number() })) ?? [];
  rows.sort((left, right) => left.from - right.from);
  return (rows.findLast(({ from }) => from <= at) ?? rows[0])?.line;
}
