import { z } from 'zod';
import { parseExactly } from '../../core/history/exact-json.js';
import { Ignored } from '../../core/history/ignored.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { cutOffNote } from '../../core/kernel/notes.js';
import { type Line, readLineBatches } from '../../core/reading/line-reader.js';
import { checkNesting } from '../../core/reading/nesting-limit.js';
import { isObject } from './values.js';

const fields = (what: string) => z.custom<Readonly<Record<string, unknown>>>(isObject, `must be ${what}`);

const EVENT = z.object({
  action: z.string('must be the name of an action'),
  args: z.union([z.array(z.unknown()), fields('')], 'must be an array, or an object by parameter').nullish(),
  picks: fields('an object with the values of nondet definitions').nullish(),
  state: fields('an object with the values of variables').nullish(),
  node: z.union([z.string(), z.number().transform(String)], 'must be a string or a number').nullish(),
  order: z
    .union(
      [z.number(), z.object({ '#bigint': z.string().regex(/^-?\d+$/) }).transform((big) => BigInt(big['#bigint']))],
      'must be a number',
    )
    .nullish(),
});

/** One event of a trace, parsed but not yet resolved against the specification. */
export type QuintEvent = z.output<typeof EVENT> & {
  /** The event's position, for messages: "n1.ndjson, line 4". */
  readonly place: string;
  /** For an ITF state: the name of an action that the step called. */
  readonly label?: string | undefined;
  /**
   * Whether the event is an ITF state. Its picks are then only hints, because Quint may record picks that it later
   * discarded.
   */
  readonly isItf?: true;
};

/**
 * One JSON value of a trace file, with its position: a line, or an array element if the whole file is one JSON array.
 */
export interface Recorded {
  readonly json: unknown;
  readonly line: number;
  readonly place: string;
}

const WAY_OUT = 'Write one event on each line, such as {"action": "vote", "args": ["n1"]}. See `assay docs quint`.';

/**
 * The JSON values of a file: one on each line, the elements of one array, or one object.
 *
 * @param notes gets a note if the last line is cut off
 * @throws AssayError `not-found` or `bad-file`
 */
export async function readRecords(file: string, notes: string[]): Promise<Recorded[]> {
  const lines: Line[] = [];
  for await (const batch of readLineBatches(file)) for (const line of batch) if (line.text.trim()) lines.push(line);
  const records: Recorded[] = [];
  for (const { text, number, open } of lines) {
    const place = `${file}, line ${number}`;
    checkNesting(text, file, number);
    try {
      records.push({ json: parseExactly(text), line: number, place });
    } catch (error) {
      const whole = records.length === 0 ? wholeJson(file, lines) : undefined;
      if (whole !== undefined) records.push({ json: whole, line: number, place });
      else if (open && records.length > 0) notes.push(cutOffNote(file, number));
      else throw new AssayError('bad-file', `${place} is not JSON: ${messageOf(error)}`, WAY_OUT);
      break;
    }
  }
  const [first] = records;
  if (records.length > 1 || !Array.isArray(first?.json)) return records;
  return first.json.map((json, index) => ({ json, line: first.line, place: `${file}, event ${index + 1}` }));
}

/**
 * Parses the records of a file as events.
 *
 * @param notes gets a note about the fields that are ignored
 * @throws AssayError `bad-file`
 */
export function eventsOf(file: string, records: readonly Recorded[], notes: string[]): QuintEvent[] {
  const ignored = new Ignored();
  const events = records.map(({ json, line, place }) => {
    const { data, error } = EVENT.safeParse(json);
    if (data === undefined) {
      const { path: [field] = [], message } = error.issues[0] ?? {};
      const problem = field === undefined ? 'an event must be an object' : `"${String(field)}" ${message}`;
      throw new AssayError('bad-file', `${place}: ${problem}`, WAY_OUT);
    }
    for (const field of Object.keys(json as object))
      if (!Object.hasOwn(EVENT.shape, field)) ignored.add(field, file, line);
    return { ...data, place };
  });
  requireRisingOrder(events);
  notes.push(...ignored.notes('ignored fields, because events have only action, args, picks, state, node and order'));
  return events;
}

/** Returns the list of states if the file is in Quint's Informal Trace Format (ITF), and otherwise undefined. */
export function itfStatesOf(records: readonly Recorded[]): readonly unknown[] | undefined {
  const json = records.length === 1 ? records[0]?.json : undefined;
  return isObject(json) && !('action' in json) && Array.isArray(json.states) ? json.states : undefined;
}

/**
 * Converts the states of an ITF trace to events. The first state is a result of the action `init`, and each later one a
 * result of `step`.
 *
 * @throws AssayError `bad-file`
 */
export function eventsOfItf(file: string, states: readonly unknown[], init: string, step: string): QuintEvent[] {
  return states.map((json, index) => {
    const place = `${file}, state ${index}`;
    if (!isObject(json)) throw new AssayError('bad-file', `${place} is not an object`, 'Write the trace again.');
    const { 'mbt::actionTaken': taken, 'mbt::nondetPicks': options } = json;
    const picks = Object.entries(isObject(options) ? options : {}).flatMap(([name, option]) =>
      isObject(option) && option.tag === 'Some' ? [[name, option.value]] : [],
    );
    return {
      place,
      isItf: true,
      action: index === 0 ? init : step,
      label: index > 0 && typeof taken === 'string' && taken !== '' && !taken.startsWith('q::') ? taken : undefined,
      picks: Object.fromEntries(picks),
      state: Object.fromEntries(Object.entries(json).filter(([name]) => !/^(#|mbt::)/.test(name))),
    };
  });
}

function requireRisingOrder(events: readonly QuintEvent[]): void {
  let last: number | bigint = Number.NEGATIVE_INFINITY;
  for (const { order, place } of events) {
    if (order === undefined || order === null) continue;
    if (order < last)
      throw new AssayError(
        'bad-file',
        `${place}: "order" falls from ${last} to ${order}`,
        'Sort the events of each file.',
      );
    last = order;
  }
}

function wholeJson(file: string, lines: readonly Line[]): unknown {
  const text = lines.map((line) => line.text).join('\n');
  checkNesting(text, file, 1);
  try {
    return parseExactly(text);
  } catch {
    return undefined;
  }
}
