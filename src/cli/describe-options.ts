import { z } from 'zod';
import type { OptionsSchema } from '../core/contracts/options.js';
import { formatDuration, usFromMs } from '../core/kernel/units.js';

/** One option of a plugin, as `assay list`, `--help` and the README show it. */
export interface OptionDescription {
  readonly name: string;
  readonly type: 'choice' | 'flag' | 'duration' | 'number' | 'text';
  readonly choices?: readonly string[];
  /** The default as a user would write it. Absent if the option is off by default. */
  readonly default?: string;
  readonly description?: string;
}

/**
 * Describes a schema's fields. Converts it to JSON Schema first, which works for every zod type that can be written as
 * a string.
 */
export function describeOptions(schema: OptionsSchema): OptionDescription[] {
  return Object.entries(schema.shape).map(([name, field]) => {
    const json = z.toJSONSchema(field, { io: 'input', unrepresentable: 'any' });
    const type = typeOf(json);
    const parsedDefault = field.safeParse(undefined);
    return {
      name,
      type,
      ...(json.enum && { choices: json.enum.map(String) }),
      ...(parsedDefault.success &&
        parsedDefault.data !== undefined && { default: formatDefault(type, parsedDefault.data) }),
      ...(field.description !== undefined && { description: field.description }),
    };
  });
}

/** An option with more choices than this lists them separately. */
export const MAX_INLINE_CHOICES = 12;

/** The values that an option takes, for the help: "any|halves|ring", "DURATION". */
export function formatValue({ choices, type }: OptionDescription): string {
  return choices && choices.length <= MAX_INLINE_CHOICES ? choices.join('|') : PLACEHOLDERS[type];
}

/** An option's name and the values that it takes: "shape=any|halves|ring", "interval=DURATION". */
export function formatOption(option: OptionDescription): string {
  return `${option.name}=${formatValue(option)}`;
}

const PLACEHOLDERS: Readonly<Record<OptionDescription['type'], string>> = {
  choice: 'NAME',
  flag: 'true|false',
  duration: 'DURATION',
  number: 'NUMBER',
  text: 'TEXT',
};

type JsonSchema = z.core.JSONSchema.BaseSchema;

function typeOf(json: JsonSchema): OptionDescription['type'] {
  if (json.enum) return 'choice';
  // Collect the types from both places: JSON Schema lists a union of plain types in `type`, and any other union in
  // `anyOf`.
  const types = new Set([json, ...(json.anyOf ?? [])].flatMap(({ type }) => type ?? []).map(String));
  if (types.has('boolean')) return 'flag';
  if (types.has('number') || types.has('integer')) return types.has('string') ? 'duration' : 'number';
  return 'text';
}

function formatDefault(type: OptionDescription['type'], value: unknown): string {
  if (type !== 'duration') return String(value);
  const milliseconds = Number(value);
  if (milliseconds % 1000 === 0) return `${milliseconds / 1000}s`;
  return Number.isInteger(milliseconds) ? `${milliseconds}ms` : formatDuration(usFromMs(milliseconds));
}
