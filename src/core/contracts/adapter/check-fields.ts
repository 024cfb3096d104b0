import { distance } from 'fastest-levenshtein';
import { didYouMean } from '../../kernel/did-you-mean.js';
import { AssayError } from '../../kernel/errors.js';
import { isObject } from '../../kernel/is-object.js';
import type { FieldRule, FieldRules } from './fields.js';

export type RawFields = Readonly<Record<string, unknown>>;

/** A part of an adapter, for error messages. */
export class AdapterPart {
  constructor(
    private readonly system: unknown,
    private readonly path = '',
  ) {}

  in(field: string): AdapterPart {
    return new AdapterPart(this.system, `${this.path}${field}.`);
  }

  /** `node.clientPort`, in backticks. */
  name(field: string): string {
    return `\`${this.path}${field}\``;
  }

  error(problem: string, wayOut: string): AssayError {
    const system = typeof this.system === 'string' ? `the system ${this.system}` : 'the system';
    return new AssayError('plugin', `${system} ${problem}`, wayOut);
  }
}

/**
 * Checks an object of an adapter. Adapters are loaded without type checking, and a silently ignored field could change
 * a verdict. An adapter may have fields of its own, unless they look like a slip of the pen.
 *
 * @throws AssayError `plugin` for a field that is misspelt, missing or of the wrong type
 */
export function checkFields(
  written: RawFields,
  fields: FieldRules,
  place: AdapterPart,
  required: readonly string[] = [],
): void {
  const absent = Object.keys(fields).filter((name) => isAbsent(written[name]));
  const unknown = Object.keys(written).filter((name) => !Object.hasOwn(fields, name) && !isAbsent(written[name]));
  for (const name of unknown) {
    const meant = absent.find((each) => isSlipFor(name, each) && fits(written[name], fields[each] as FieldRule));
    if (meant) throw place.error(`has an unknown field ${place.name(name)}`, `Did you mean \`${meant}\`?`);
  }
  for (const name of required.filter((each) => absent.includes(each))) {
    const near = unknown.find((each) => distance(each.toLowerCase(), name.toLowerCase()) <= name.length / 2);
    const wayOut = near ? `If \`${near}\` is a misspelling, rename it to \`${name}\`.` : `Add it: ${fields[name]?.is}.`;
    throw place.error(`has no ${place.name(name)}`, wayOut);
  }
  for (const [name, field] of Object.entries(fields)) checkField(written[name], name, field, place);
}

export function checkField(given: unknown, name: string, field: FieldRule, place: AdapterPart): void {
  if (isAbsent(given)) return;
  if (!fits(given, field)) {
    const wayOut = `It must be ${field.is}${field.readAs ? ', or a function that returns such a value' : ''}.`;
    throw place.error(`has ${show(given)} as ${place.name(name)}`, `${nearestChoice(given, field)}${wayOut}`);
  }
  if (field.fields && isObject(given)) checkFields(given, field.fields, place.in(name), field.required);
  if (!field.items) return;
  for (const [key, item] of Object.entries(given)) checkField(item ?? String(item), key, field.items, place.in(name));
}

/** The object with the fields that it inherits, such as the methods of its class, as fields of its own. */
export function withInherited(object: RawFields, fields: FieldRules): RawFields {
  const inherited = Object.keys(fields).filter((name) => name in object && !Object.hasOwn(object, name));
  const bound = (value: unknown) => (typeof value === 'function' ? value.bind(object) : value);
  if (inherited.length === 0) return object;
  return { ...object, ...Object.fromEntries(inherited.map((name) => [name, bound(object[name])])) };
}

export function isAbsent(given: unknown): given is undefined | null {
  return given === undefined || given === null;
}

function fits(given: unknown, { schema, readAs }: FieldRule): boolean {
  return (readAs !== undefined && typeof given === 'function') || schema.safeParse(given).success;
}

/** Whether a name differs from a field's only in case, in a unit, in two swapped letters, or in about one letter in five. */
function isSlipFor(given: string, field: string): boolean {
  const [left, right] = [given, field].map((name) => name.toLowerCase().replace(/[-_]/g, '')) as [string, string];
  const edits = distance(left, right);
  const isSwap = edits === 2 && [...left].sort().join() === [...right].sort().join();
  return isSwap || `${left}ms` === right || edits <= Math.max(1, Math.floor(right.length / 5));
}

/** The hint for a misspelt choice, also inside a list. */
function nearestChoice(given: unknown, { schema }: FieldRule): string {
  const issues = schema.safeParse(given).error?.issues ?? [];
  const wrong = issues
    .flatMap((issue) => (issue.code === 'invalid_union' ? issue.errors.flat() : issue))
    .find((issue) => issue.code === 'invalid_value');
  const word = Array.isArray(given) ? given[wrong?.path[0] as number] : given;
  const hint = wrong && typeof word === 'string' ? didYouMean(word, wrong.values.map(String)) : '';
  return hint.startsWith('Did') ? `${hint} ` : '';
}

function show(given: unknown): string {
  if (typeof given === 'function') return 'a function';
  if (isObject(given)) return 'an object';
  const show = (each: unknown) => (typeof each === 'string' ? `'${each}'` : String(each));
  return Array.isArray(given) ? `[${given.map(show).join(', ')}]` : show(given);
}
