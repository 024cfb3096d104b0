import type { Operation, Value } from '../history/events.js';
import { AssayError } from '../kernel/errors.js';

const FIELDS: readonly string[] = ['f', 'key', 'value', 'node'] satisfies (keyof Operation)[];

/**
 * Copies what an arbitrary drew into an operation that the history keeps unchanged, so that the client, the checkers and
 * a later check of the stored run all see the same. As in JSON, -0 becomes 0, and a field that is undefined is left out.
 *
 * @throws AssayError `plugin` if it is no operation, or if JSON would change it otherwise
 */
export function drawnOperation(drawn: unknown): Operation {
  const fields = (isPlainObject(drawn) ? jsonOf(drawn, 'operation', []) : {}) as Readonly<Record<string, Value>>;
  const problem = problemOf(fields);
  if (problem === undefined) return fields as unknown as Operation;
  throw new AssayError(
    'plugin',
    `a fast-check arbitrary generated ${isPlainObject(drawn) ? JSON.stringify(fields).slice(0, 80) : nameOf(drawn)}, which is not an operation: ${problem}`,
    "Generate { f, key, value }, with all arguments in value: fc.record({ f: fc.constant('push'), value: fc.nat() }).",
  );
}

function problemOf(fields: Readonly<Record<string, Value>>): string | undefined {
  if (typeof fields.f !== 'string') return 'its field f must be a string';
  const other = Object.keys(fields).find((name) => !FIELDS.includes(name));
  if (other !== undefined) return `operations have no field ${other}`;
  const wrong = ['key', 'node'].find((name) => name in fields && typeof fields[name] !== 'string');
  return wrong && `its ${wrong} must be a string`;
}

function jsonOf(value: unknown, path: string, holders: readonly unknown[]): Value {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'number' && Number.isFinite(value)) return value === 0 ? 0 : value;
  if (holders.includes(value)) throw notJson('a cycle', path);
  const within = [...holders, value];
  if (Array.isArray(value)) return Array.from(value, (item, index) => jsonOf(item, `${path}[${index}]`, within));
  if (!isPlainObject(value)) throw notJson(nameOf(value), path);
  const given = Object.entries(value).filter(([, field]) => field !== undefined);
  return Object.fromEntries(given.map(([name, field]) => [name, jsonOf(field, `${path}.${name}`, within)]));
}

function isPlainObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && [Object.prototype, null].includes(Object.getPrototypeOf(value));
}

function nameOf(value: unknown): string {
  if (typeof value === 'object' && value !== null) return `an instance of ${value.constructor?.name ?? 'a class'}`;
  return value === undefined || value === null || typeof value === 'number' ? String(value) : `a ${typeof value}`;
}

function notJson(what: string, path: string): AssayError {
  return new AssayError(
    'plugin',
    `a fast-check arbitrary generated ${what} as ${path}, which a JSON history cannot store`,
    'Convert it with .map(), such as fc.bigInt().map(String), or leave it out: fc.double({ noNaN: true, noDefaultInfinity: true }).',
  );
}
