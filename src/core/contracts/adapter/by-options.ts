import { z } from 'zod';
import { isObject } from '../../kernel/is-object.js';
import type { OptionsSchema } from '../options.js';
import type { System } from '../system.js';
import { nearestSize } from '../system-groups.js';
import { type AdapterPart, checkField, isAbsent, type RawFields } from './check-fields.js';
import type { FieldRules } from './fields.js';

/**
 * The fields of an object that were written as functions of the options, but that Assay reads as values. The object
 * itself holds their values for the default options.
 */
export type ComputedFields = Readonly<Record<string, { readonly byDefault: unknown; of(options: unknown): unknown }>>;

/** The options of a system if the user gives none. `isComplete` is false if some option has no default. */
export interface DefaultOptions {
  readonly values: RawFields;
  readonly isComplete: boolean;
}

export function defaultOptionsOf(schema: OptionsSchema): DefaultOptions {
  const parsed = Object.entries(schema.shape).map(([name, field]) => [name, z.safeParse(field, undefined)] as const);
  return {
    values: Object.fromEntries(parsed.map(([name, { data }]) => [name, data])),
    isComplete: parsed.every(([, { success }]) => success),
  };
}

export interface FieldConversion {
  readonly place: AdapterPart;
  defaults(): DefaultOptions;
  /** Completes the value of a field, by the field's name. */
  readonly complete?: Readonly<Record<string, (value: RawFields) => unknown>>;
}

/** Gives each field the form in which Assay reads it: a value becomes a function, and a function a value. */
export function normalizeFields(
  written: RawFields,
  fields: FieldRules,
  conversion: FieldConversion,
): Record<string, unknown> {
  const { place, defaults, complete } = conversion;
  const read: Record<string, unknown> = { ...written };
  for (const [name, field] of Object.entries(fields)) {
    const given = written[name];
    const completed = (value: unknown) => (isObject(value) && complete?.[name] ? complete[name](value) : value);
    if (isAbsent(given)) {
      if (given === null && name !== 'specification') delete read[name];
    } else if (typeof given !== 'function') {
      read[name] = field.readAs === 'function' ? () => given : completed(given);
    } else if (field.readAs === 'value') {
      const of = (options: unknown) => {
        const value: unknown = given.call(written, options);
        checkField(value, name, field, place);
        return completed(value);
      };
      read[name] = valueByDefault(of, defaults());
      read.computed = { ...(read.computed as ComputedFields), [name]: { of, byDefault: read[name] } };
    }
  }
  return read;
}

function valueByDefault(of: (options: unknown) => unknown, { values, isComplete }: DefaultOptions): unknown {
  try {
    return of(values);
  } catch (error) {
    // The function may need an option that every run has, because the user must give it.
    if (isComplete) throw error;
    return undefined;
  }
}

/** Notes that a computed field has got a default in place of `undefined`. */
export function noteComputedDefault(read: Record<string, unknown>, name: string, value: unknown): void {
  if (read[name] !== undefined) return;
  read[name] = value;
  const computed = read.computed as ComputedFields | undefined;
  if (computed?.[name]) read.computed = { ...computed, [name]: { ...computed[name], byDefault: value } };
}

export function dependsOnOptions(system: { readonly node: object }): boolean {
  return 'computed' in system || 'computed' in system.node;
}

/** The system with the values that its fields have under these parsed options. */
export function withOptions(system: System, options: unknown): System {
  if (!dependsOnOptions(system)) return system;
  const outer = computedFor(system, options);
  const defaultNodes = nearestSize(outer, outer.defaultNodes);
  const assumed = outer.assumedNodes !== undefined && { assumedNodes: defaultNodes };
  return { ...outer, defaultNodes, ...assumed, node: computedFor(outer.node, options) };
}

function computedFor<Fields extends object>(object: Fields, options: unknown): Fields {
  const { computed, ...rest } = object as Record<string, unknown>;
  for (const [name, { of, byDefault }] of Object.entries((computed ?? {}) as ComputedFields)) {
    // Another value comes from an adapter that spreads this one and replaces the field.
    if (rest[name] !== byDefault) continue;
    rest[name] = of(options) ?? (['defaultNodes', 'peerPorts', 'immune'].includes(name) ? byDefault : undefined);
  }
  return rest as Fields;
}
