// The types of a method's variables at each target of a jump, which the JVM verifies (JVMS §4.7.4).
import type { Method } from './bytecode.js';
import { ACCESS, attributeOf, type ConstantPool, encodeList, encodeShorts, parametersOf } from './class-file.js';

const TYPE = { top: 0, int: 1, float: 2, double: 3, long: 4, uninitializedThis: 6, object: 7, uninitialized: 8 };
const PRIMITIVES: Readonly<Record<string, number>> = { F: TYPE.float, D: TYPE.double, J: TYPE.long };

/** The kinds just below `sameExtended` drop variables, and those above add some. */
const KIND = { oneOnStack: 64, reserved: 128, oneOnStackExtended: 247, sameExtended: 251, full: 255 } as const;

/** An object has the index of its class, or the offset of its `new` while it is uninitialized. */
type Type = readonly [tag: number, detail?: number];

export interface StackMapFrame {
  readonly at: number;
  readonly locals: readonly Type[];
  readonly stack: readonly Type[];
}

/** @param moved the new offset of each instruction */
export function readFrames(method: Method, moved: (at: number) => number): StackMapFrame[] {
  const reader = attributeOf(method.code, 'StackMapTable');
  if (!reader) return [];
  const type = (): Type => {
    const tag = reader.number(1);
    if (tag === TYPE.uninitialized) return [tag, moved(reader.number())];
    return tag === TYPE.object ? [tag, reader.number()] : [tag];
  };
  let locals = localsAtEntry(method);
  let at = -1;
  return reader.list(() => {
    const kind = reader.number(1);
    const isShort = kind < KIND.reserved;
    if (!isShort && kind < KIND.oneOnStackExtended) throw new RangeError(`it has a frame of the unknown kind ${kind}`);
    at += 1 + (isShort ? kind % KIND.oneOnStack : reader.number());
    const added = isShort ? 0 : kind - KIND.sameExtended;
    let stack: Type[] = [];
    if (kind === KIND.full) [locals, stack] = [reader.list(type), reader.list(type)];
    else if (isShort ? kind >= KIND.oneOnStack : kind === KIND.oneOnStackExtended) stack = [type()];
    else locals = added < 0 ? locals.slice(0, added) : [...locals, ...Array.from({ length: added }, type)];
    return { at: moved(at), locals, stack };
  });
}

export function writeFrames(frames: readonly StackMapFrame[]): Buffer {
  const bytesOf = ([tag, detail]: Type): number[] => (detail === undefined ? [tag] : [tag, detail >> 8, detail & 0xff]);
  const types = (all: readonly Type[]): Buffer[] => [encodeShorts(all.length), Buffer.from(all.flatMap(bytesOf))];
  return encodeList(
    frames.map(({ at, locals, stack }, index) => {
      const distance = at - (frames[index - 1]?.at ?? -1) - 1;
      return Buffer.concat([Buffer.of(KIND.full), encodeShorts(distance), ...types(locals), ...types(stack)]);
    }),
  );
}

export function objectType(pool: ConstantPool, name: string): Type {
  return [TYPE.object, pool.addClass(name)];
}

/** @param slot after all of the frame's own */
export function withLocal(frame: StackMapFrame, slot: number, type: Type): StackMapFrame {
  const used = frame.locals.reduce((sum, [tag]) => sum + (tag === TYPE.long || tag === TYPE.double ? 2 : 1), 0);
  return { ...frame, locals: [...frame.locals, ...new Array<Type>(slot - used).fill([TYPE.top]), type] };
}

function localsAtEntry({ file: { pool, name }, member }: Method): Type[] {
  const parameters = parametersOf(member).map((each): Type => {
    if (each.length === 1) return [PRIMITIVES[each] ?? TYPE.int];
    return objectType(pool, each.startsWith('L') ? each.slice(1, -1) : each);
  });
  if (member.access & ACCESS.static) return parameters;
  return [member.name === '<init>' ? [TYPE.uninitializedThis] : objectType(pool, name), ...parameters];
}
