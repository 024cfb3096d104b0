import { posix } from 'node:path';
import type { CodeFunction } from '../../../function-watch.js';
import { lineOf, type Method } from './bytecode.js';
import { ACCESS, attributeOf, type ClassFile, parametersOf, sourceOf } from './class-file.js';

const PRIMITIVES: Readonly<Record<string, string>> = {
  B: 'byte',
  C: 'char',
  D: 'double',
  F: 'float',
  I: 'int',
  J: 'long',
  S: 'short',
  Z: 'boolean',
};

/** Its name is like `com/acme/Store$Entry.put`. An overload has its parameters: `put(String, byte[])`. */
export function functionOf({ file, member, code }: Method): CodeFunction {
  const isOverload = file.methods.some(
    (each) => each !== member && each.name === member.name && !(each.access & ACCESS.synthetic),
  );
  const parameters = isOverload ? `(${parametersOf(member).map(typeOf).join(', ')})` : '';
  const source = decodePoolText(sourceOf(file));
  return {
    name: decodePoolText(`${file.name}.${member.name}${parameters}`),
    package: source.includes('/') ? posix.dirname(source).replaceAll('/', '.') : source,
    file: source,
    line: lineOf(code, 0),
    isListed: true,
    mayHide: false,
  };
}

/** Takes a `module-info`, in which the constant of a module has the form of a class's. */
export function moduleNameOf(info: ClassFile): string {
  return decodePoolText(info.pool.className(attributeOf(info, 'Module')?.number() ?? 0));
}

/** A text of the constant pool, as people read it. */
export function decodePoolText(text: string): string {
  return Buffer.from(text, 'latin1').toString();
}

function typeOf(descriptor: string): string {
  if (descriptor.startsWith('[')) return `${typeOf(descriptor.slice(1))}[]`;
  return PRIMITIVES[descriptor] ?? descriptor.slice(1, -1).replace(/.*[/$](?=.)/, '');
}
