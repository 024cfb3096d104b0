import { AssayError } from '../../core/kernel/errors.js';

/** A state of a user's model. It never changes: the model works on copies. */
export class UserModelState<State> {
  /** Readable, and different for any two states that a model can tell apart, also by the order of their entries. */
  readonly text: string;

  /** @throws AssayError `plugin` if the state holds something that cannot be copied */
  constructor(private readonly content: State) {
    this.text = textOf(content, new Map());
  }

  copy(): State {
    return copyOf(this.content, new Map()) as State;
  }

  toJSON(): string {
    return this.text;
  }
}

/** Unlike `structuredClone`, keeps the classes of objects. What was one object stays one. */
function copyOf(value: unknown, copies: Map<object, object>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const known = copies.get(value);
  if (known) return known;
  const copy = emptyLike(value);
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Object.getPrototypeOf(copy)) Object.setPrototypeOf(copy, prototype);
  copies.set(value, copy);
  const inner = (part: unknown) => copyOf(part, copies);
  if (value instanceof Map) for (const [key, item] of value) Map.prototype.set.call(copy, inner(key), inner(item));
  if (value instanceof Set) for (const item of value) Set.prototype.add.call(copy, inner(item));
  for (const [name, field] of Object.entries(value)) {
    // An assignment would call a setter, such as that of `__proto__`.
    if (name in copy) Object.defineProperty(copy, name, { ...PLAIN_FIELD, value: inner(field) });
    else (copy as Record<string, unknown>)[name] = inner(field);
  }
  return copy;
}

const PLAIN_FIELD = { writable: true, enumerable: true, configurable: true } as const;

function emptyLike(value: object): object {
  if (Array.isArray(value)) return new Array(value.length);
  if (value instanceof Map) return new Map();
  return value instanceof Set ? new Set() : {};
}

/** @param seen the objects so far, with the numbers by which the text refers to them again */
function textOf(value: unknown, seen: Map<object, number>): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function' || typeof value === 'symbol') throw uncopyable(`a ${typeof value}`);
  if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : String(value);
  if (seen.has(value)) return `#${seen.get(value)}`;
  seen.set(value, seen.size + 1);
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (!['Object', 'Array', 'Map', 'Set'].includes(kind)) throw uncopyable(`an instance of ${kind}`);
  const inner = (part: unknown) => textOf(part, seen);
  const fields = Object.entries(value);
  const name = Object.getPrototypeOf(value)?.constructor?.name ?? 'Object';
  const isList = Array.isArray(value) && name === 'Array' && fields.length === value.length;
  if (isList) return `[${value.map(inner).join(',')}]`;
  const parts = [
    ...(value instanceof Map ? [...value].map(([key, item]) => `${inner(key)}=>${inner(item)}`) : []),
    ...(value instanceof Set ? [...value].map(inner) : []),
    ...(Array.isArray(value) ? [`length ${value.length}`] : []),
    ...fields.map(([field, item]) => `${JSON.stringify(field)}:${inner(item)}`),
  ];
  return `${name === 'Object' ? '' : name}{${parts.join(',')}}`;
}

function uncopyable(what: string): AssayError {
  return new AssayError(
    'plugin',
    `the state of the model holds ${what}, which Assay cannot copy`,
    'Keep the state in arrays, maps, sets, and objects or instances whose fields are public.',
  );
}
