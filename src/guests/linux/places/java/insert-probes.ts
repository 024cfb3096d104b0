// Inserts calls into a method, and moves all that refers to its instructions.

import { createJarEntry, writeJar } from '../../../../backends/build/jar.js';
import { jumpsOf, type Method, OPCODE } from './bytecode.js';
import {
  ACCESS,
  type Attribute,
  ConstantPool,
  encodeList,
  encodeShorts,
  type Member,
  type MethodReference,
  Reader,
  withLength,
  writeAttributes,
  writeClass,
} from './class-file.js';
import { objectType, readFrames, type StackMapFrame, withLocal, writeFrames } from './frames.js';

/** Native methods, which supervisor/java/probes.c implements. */
const PROBE: MethodReference = { owner: 'assay/Probe', name: 'pass', descriptor: '(S)V' };
export const SPIN_WAIT: MethodReference = { ...PROBE, name: 'onSpinWait', descriptor: '()V' };

const JAVA_8 = 52;
const MOST_CODE_BYTES = 0xffff;

/** The numbers of a method's probes. */
export interface MethodProbeIds {
  readonly entry: number;
  /** By the offset of the instruction that follows. */
  readonly before: ReadonlyMap<number, number>;
  /** Whether to turn a synchronized method into a synchronized block, so that its entry comes before the monitor. */
  readonly movesMonitor: boolean;
}

/** A jar with the class that declares the native methods. */
export function probeJar(): Buffer {
  const content = writeClass({
    minorVersion: 0,
    version: JAVA_8,
    pool: new ConstantPool(),
    access: ACCESS.public,
    name: PROBE.owner,
    parent: 'java/lang/Object',
    interfaces: [],
    fields: [],
    methods: [PROBE, SPIN_WAIT].map((each) => ({
      ...each,
      access: ACCESS.public | ACCESS.static | ACCESS.native,
      attributes: [],
    })),
    attributes: [],
  });
  return writeJar({ prefix: Buffer.alloc(0), entries: [createJarEntry(`${PROBE.owner}.class`, content)] });
}

/** @throws RangeError if the method or one of its jumps becomes too long */
export function withProbes(method: Method, probes: MethodProbeIds): Member {
  const { file, member, code } = method;
  const { pool } = file;
  const { bytes, moved } = probedInstructions(method, probes);
  const handlers = code.handlers.map(([from, to, handler, type]) =>
    encodeShorts(moved(from), moved(to), moved(handler), type),
  );
  let frames = readFrames(method, moved);
  if (probes.movesMonitor) {
    const end = moved(code.bytes.length);
    const ofHandler: StackMapFrame = { at: end, locals: [], stack: [objectType(pool, 'java/lang/Throwable')] };
    handlers.push(encodeShorts(moved(0), end, end, 0));
    frames = [...frames, ofHandler].map((each) =>
      withLocal(each, code.maxLocals, objectType(pool, 'java/lang/Object')),
    );
  }
  const tables = code.attributes.flatMap((each) => movedTable(each, moved) ?? []);
  if (frames.length > 0) tables.push({ name: 'StackMapTable', bytes: writeFrames(frames) });
  const probed = Buffer.concat([
    encodeShorts(Math.max(2, code.maxStack + 1), code.maxLocals + Number(probes.movesMonitor)),
    withLength(bytes),
    encodeList(handlers),
    writeAttributes(tables, pool),
  ]);
  return {
    ...member,
    access: probes.movesMonitor ? member.access & ~ACCESS.synchronized : member.access,
    attributes: member.attributes.map((each) => (each.name === 'Code' ? { ...each, bytes: probed } : each)),
  };
}

/** `moved` gives the new offset of an instruction, or of what is inserted before it. No jump leads to the entry's probe. */
function probedInstructions(
  { file, member, code }: Method,
  { entry, before, movesMonitor }: MethodProbeIds,
): { readonly bytes: Buffer; readonly moved: (at: number) => number } {
  const call = instruction(OPCODE.invokestatic, file.pool.addMethod(PROBE));
  const probe = (number: number): number[] => [...instruction(OPCODE.sipush, number), ...call];
  // The JIT compiles a method only if it can pair its monitors, so the object is kept in a new variable, as by javac.
  const variable = (opcode: number): number[] => [OPCODE.wide, ...instruction(opcode, code.maxLocals)];
  const owner =
    member.access & ACCESS.static ? instruction(OPCODE.ldcW, file.pool.addClass(file.name)) : [OPCODE.aload0];
  const enter = [...owner, OPCODE.dup, ...variable(OPCODE.astore), OPCODE.monitorenter];
  const exit = [...variable(OPCODE.aload), OPCODE.monitorexit];

  const output = padded([...probe(entry), ...(movesMonitor ? enter : [])]);
  const offsets: number[] = [];
  for (const [index, { at, opcode }] of code.instructions.entries()) {
    offsets[at] = output.length;
    const number = before.get(at);
    if (number !== undefined) output.push(...padded(probe(number)));
    if (movesMonitor && OPCODE.ireturn <= opcode && opcode <= OPCODE.return) output.push(...padded(exit));
    const end = code.instructions[index + 1]?.at ?? code.bytes.length;
    for (let next = at; next < end; next++) output.push(code.bytes[next] as number);
  }
  offsets[code.bytes.length] = output.length;
  if (movesMonitor) output.push(...exit, OPCODE.athrow);
  if (output.length > MOST_CODE_BYTES) throw new RangeError('it is too long');

  const moved = (at: number): number => {
    if (offsets[at] === undefined) throw new RangeError('it refers to the middle of an instruction');
    return offsets[at];
  };
  const bytes = Buffer.from(output);
  for (const each of code.instructions) {
    for (const jump of jumpsOf(code.bytes, each)) {
      const [from, to] = [moved(each.at), moved(each.at + code.bytes.readIntBE(jump.at, jump.bytes))];
      bytes.writeIntBE(to - from, from + jump.at - each.at, jump.bytes);
    }
  }
  return { bytes, moved };
}

function instruction(opcode: number, operand: number): number[] {
  return [opcode, operand >> 8, operand & 0xff];
}

/** To a multiple of four bytes, so that the tables of switches stay aligned. */
function padded(bytes: readonly number[]): number[] {
  return [...bytes, ...new Array<number>(-bytes.length & 3).fill(OPCODE.nop)];
}

/** A table for stack traces or debuggers. Undefined for other attributes, which a running program cannot read. */
function movedTable({ name, bytes }: Attribute, moved: (at: number) => number): Attribute | undefined {
  const reader = new Reader(bytes);
  // The entry's probe belongs to the first line.
  const start = (at: number): number => at && moved(at);
  const line = (): Buffer => encodeShorts(start(reader.number()), reader.number());
  const variable = (): Buffer => {
    const from = reader.number();
    const length = moved(from + reader.number()) - start(from);
    return encodeShorts(start(from), length, reader.number(), reader.number(), reader.number());
  };
  if (name === 'LineNumberTable') return { name, bytes: encodeList(reader.list(line)) };
  return /^LocalVariable(Type)?Table$/.test(name) ? { name, bytes: encodeList(reader.list(variable)) } : undefined;
}
