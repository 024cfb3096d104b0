import type { QuintEx } from '@informalsystems/quint/dist/src/ir/quintIr.js';
import type { QuintType, Row } from '@informalsystems/quint/dist/src/ir/quintTypes.js';
import type { RuntimeValue } from '@informalsystems/quint/dist/src/runtime/impl/runtimeValue.js';
import { enumerated } from '../../core/kernel/count.js';
import { isObject } from '../../core/kernel/is-object.js';
import type { QuintSpecification } from './specification.js';

export type Value = RuntimeValue;

/** Thrown for JSON that does not fit a Quint type. The message says which part is wrong, and what it should be. */
export class TypeMismatch extends Error {}

const ANY: QuintType = { kind: 'var', name: 'any' };
const LONGEST_JSON = 80;

/** Builds Quint values from plain JSON or from the Informal Trace Format (ITF), guided by their types. */
export class ValueBuilder {
  private readonly make: QuintSpecification['quint']['rv'];

  constructor(private readonly specification: QuintSpecification) {
    this.make = specification.quint.rv;
  }

  /**
   * @param at names the value in a message: "args[0]"
   * @throws TypeMismatch
   */
  from(json: unknown, given: QuintType, at: string): Value {
    const { make } = this;
    const type = this.resolved(given);
    const fail = (expected: string): never => {
      const text = JSON.stringify(json);
      const found = text.length > LONGEST_JSON ? `${text.slice(0, LONGEST_JSON)}…` : text;
      throw new TypeMismatch(`${at} must be ${expected}, but is ${found}`);
    };
    const each = (items: readonly unknown[], type: QuintType) =>
      items.map((item, index) => this.from(item, type, `${at}[${index}]`));
    switch (type.kind) {
      case 'bool':
        return typeof json === 'boolean' ? make.mkBool(json) : fail('true or false');
      case 'str':
        return typeof json === 'string' ? make.mkStr(json) : fail('a string');
      case 'int':
        return make.mkInt(integerOf(json) ?? fail('an integer'));
      case 'list':
        return make.mkList(each(Array.isArray(json) ? json : fail('a list, written as an array'), type.elem));
      case 'set':
        return make.mkSet(each(itemsOf(json, '#set') ?? fail('a set, written as an array'), type.elem));
      case 'tup': {
        const { fields, isOpen } = fieldsOf(type.fields);
        const items = json === null ? [] : itemsOf(json, '#tup');
        const fits = items !== undefined && (isOpen ? items.length >= fields.size : items.length === fields.size);
        if (!fits) return fail(`a tuple, written as an array of length ${fields.size}`);
        return make.mkTuple(
          items.map((item, index) => this.from(item, fields.get(`${index}`) ?? ANY, `${at}[${index}]`)),
        );
      }
      case 'fun': {
        const listed = itemsOf(json, '#map');
        const pairs = listed ?? (isObject(json) ? Object.entries(json) : undefined);
        if (!pairs?.every(isPair)) return fail('a map, written as an object or as an array of [key, value]');
        const entries = pairs.map(([key, value]): [Value, Value] => [
          listed ? this.from(key, type.arg, `a key of ${at}`) : this.keyFrom(key as string, type.arg, `a key of ${at}`),
          this.from(value, type.res, `${at}[${JSON.stringify(key)}]`),
        ]);
        const map = make.mkMap(entries);
        return map.toMap().size === entries.length ? map : fail('a map without duplicate keys');
      }
      case 'rec': {
        const { fields, isOpen } = fieldsOf(type.fields);
        const names = [...fields.keys()];
        const fits = isObject(json) && names.every((name) => Object.hasOwn(json, name));
        if (!fits || (!isOpen && Object.keys(json).length > names.length)) {
          return fail(`a record with the fields ${enumerated(names)}`);
        }
        return make.mkRecord(
          Object.entries(json).map(([name, field]) => [
            name,
            this.from(field, fields.get(name) ?? ANY, `${at}.${name}`),
          ]),
        );
      }
      case 'sum': {
        const { fields, isOpen } = fieldsOf(type.fields);
        const [label, payload] = variantOf(json, fields) ?? [];
        if (label === undefined || !(isOpen || fields.has(label))) {
          return fail(`one of ${[...fields.keys()].join(', ')}, written as "Label" or {"Label": value}`);
        }
        return make.mkVariant(label, this.from(payload, fields.get(label) ?? ANY, `the value of ${label} in ${at}`));
      }
      case 'oper':
        throw new TypeMismatch(`${at} is an operator, which JSON cannot express`);
      default:
        return this.from(json, shapeOf(json) ?? fail('a Quint value'), at);
    }
  }

  /**
   * Converts a JSON property name to a map key. For string keys, the name is used as it is. Otherwise it is parsed as
   * JSON, or failing that taken as the label of a variant.
   */
  keyFrom(text: string, type: QuintType, at: string): Value {
    if (this.resolved(type).kind === 'str') return this.make.mkStr(text);
    let json: unknown = text;
    try {
      if (!/^-?\d+$/.test(text)) json = JSON.parse(text);
    } catch {
      // The text is not JSON, so treat it as the label of a variant.
    }
    return this.from(json, type, at);
  }

  /** The type that an alias stands for. */
  resolved(type: QuintType): QuintType {
    if (type.kind !== 'const' && type.kind !== 'app') return type;
    const { id } = type.kind === 'app' ? type.ctor : type;
    const alias = id === undefined ? undefined : this.specification.table.get(id);
    if (alias?.kind !== 'typedef' || alias.type === undefined) return ANY;
    const given = type.kind === 'app' ? type.args : [];
    return this.resolved(substituted(alias.type, new Map(alias.params?.map((name, index) => [name, given[index]]))));
  }

  /** The value as Quint prints it. Equal values give equal strings. */
  show(value: Value): string {
    return textOf(this.make.toQuintEx(value));
  }

  /**
   * Whether two values are equal. Falls back to comparing their printed forms, because Quint's comparison misses equal
   * sets with different representations, such as `Set(Some(1.to(2)))`.
   */
  equal(one: Value, other: Value): boolean {
    return one === other || one.equals(other) || this.show(one) === this.show(other);
  }
}

/**
 * The fields of a record, the positions of a tuple or the labels of a sum type. `isOpen` is true for an inferred type
 * that allows further fields.
 */
export function fieldsOf(row: Row): { fields: Map<string, QuintType>; isOpen: boolean } {
  const fields = new Map<string, QuintType>();
  let rest = row;
  for (; rest.kind === 'row'; rest = rest.other) {
    for (const { fieldName, fieldType } of rest.fields) fields.set(fieldName, fieldType);
  }
  return { fields, isOpen: rest.kind === 'var' };
}

function isPair(json: unknown): json is [unknown, unknown] {
  return Array.isArray(json) && json.length === 2;
}

function integerOf(json: unknown): bigint | undefined {
  if (typeof json === 'number') return Number.isSafeInteger(json) ? BigInt(json) : undefined;
  const digits = isObject(json) ? json['#bigint'] : json;
  return typeof digits === 'string' && /^-?\d+$/.test(digits) ? BigInt(digits) : undefined;
}

function itemsOf(json: unknown, mark: '#set' | '#tup' | '#map'): readonly unknown[] | undefined {
  const items = isObject(json) ? json[mark] : json;
  return Array.isArray(items) ? items : undefined;
}

/** Parses a value of a sum type into its label and payload. The payload is null if there is none. */
function variantOf(json: unknown, labels: ReadonlyMap<string, QuintType>): [string, unknown] | undefined {
  let variant: [string, unknown] | undefined;
  if (typeof json === 'string') variant = [json, null];
  else if (isObject(json)) {
    const { tag, value = null, ...others } = json;
    if (typeof tag === 'string' && Object.keys(others).length === 0) variant = [tag, value];
    else if (Object.keys(json).length === 1) [variant] = Object.entries(json);
  }
  const isOption = labels.size === 2 && labels.has('Some') && labels.has('None');
  if (!isOption || (variant && labels.has(variant[0]) && json !== 'Some')) return variant;
  return [json === null ? 'None' : 'Some', json];
}

/** Infers a type from the JSON's shape in ITF, for places where the specification allows any type. */
function shapeOf(json: unknown): QuintType | undefined {
  const open = { kind: 'row', fields: [], other: { kind: 'var', name: 'rest' } } satisfies Row;
  if (typeof json === 'boolean') return { kind: 'bool' };
  if (typeof json === 'string') return { kind: 'str' };
  if (typeof json === 'number') return { kind: 'int' };
  if (Array.isArray(json)) return { kind: 'list', elem: ANY };
  if (json === null) return { kind: 'tup', fields: open };
  if (!isObject(json) || '#unserializable' in json) return undefined;
  if ('#bigint' in json) return { kind: 'int' };
  if ('#set' in json) return { kind: 'set', elem: ANY };
  if ('#tup' in json) return { kind: 'tup', fields: open };
  if ('#map' in json) return { kind: 'fun', arg: ANY, res: ANY };
  return { kind: Object.keys(json).sort().join() === 'tag,value' ? 'sum' : 'rec', fields: open };
}

/** Substitutes types for the type variables in a type, or in a part of one. */
function substituted<Part>(part: Part, types: ReadonlyMap<string, QuintType | undefined>): Part {
  if (types.size === 0) return part;
  if (Array.isArray(part)) return part.map((each) => substituted(each, types)) as Part;
  if (!isObject(part)) return part;
  if (part.kind === 'var') return (types.get(part.name as string) ?? part) as Part;
  return Object.fromEntries(Object.entries(part).map(([key, each]) => [key, substituted(each, types)])) as Part;
}

export function textOf(ex: QuintEx): string {
  if (ex.kind === 'str') return JSON.stringify(ex.value);
  if (ex.kind === 'int' || ex.kind === 'bool') return `${ex.value}`;
  if (ex.kind !== 'app') return ex.kind === 'name' ? ex.name : 'an operator';
  if (ex.opcode === 'Map') {
    const pairs = ex.args.map((pair) => (pair.kind === 'app' ? pair.args.map(textOf).join(' -> ') : ''));
    return `Map(${pairs.sort().join(', ')})`;
  }
  const parts = ex.args.map(textOf);
  const unquoted = (index: number) => parts[index]?.slice(1, -1);
  switch (ex.opcode) {
    case 'List':
      return `[${parts.join(', ')}]`;
    case 'Tup':
      return `(${parts.join(', ')})`;
    case 'Rec':
      return `{ ${parts.flatMap((part, index) => (index % 2 ? [`${unquoted(index - 1)}: ${part}`] : [])).join(', ')} }`;
    case 'variant':
      return parts[1] === '()' ? `${unquoted(0)}` : `${unquoted(0)}(${parts[1]})`;
    default:
      return `Set(${[...new Set(parts)].sort().join(', ')})`;
  }
}
