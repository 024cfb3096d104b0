import { z } from 'zod';
import { parseExactly } from '../../core/history/exact-json.js';
import { IgnoredCounts } from '../../core/history/ignored.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { isObject } from '../../core/kernel/is-object.js';
import { cutOffNote } from '../../core/kernel/notes.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { type Line, readTraceLines } from '../../core/reading/line-reader.js';
import { checkNesting } from '../../core/reading/nesting-limit.js';

const fields = (what: string) => z.custom<Readonly<Record<string, unknown>>>(isObject, `must be ${what}`);

const BIG_INTEGER = z.object({ '#bigint': z.string().regex(/^-?\d+$/) }).transform((big) => BigInt(big['#bigint']));

const EVENT = z.object({
  action: z.string('must be the name of an action'),
  args: z
    .union([z.array(z.unknown()), fields('')], 'must be an array, or an object with parameter names as keys')
    .nullish(),
  picks: fields('an object with the values of nondet definitions').nullish(),
  state: fields('an object with the values of variables').nullish(),
  node: z
    .union([z.string(), z.number().transform(String), BIG_INTEGER.transform(String)], 'must be a string or a number')
    .nullish(),
  order: z.union([z.number(), BIG_INTEGER], 'must be a number').nullish(),
});

/** The fields that a run adds to each event. */
const OF_RUN = ['kind', 'timeUs', 'name'];

/** One event of a trace, parsed but not yet resolved against the specification. */
export type ActionEvent = z.output<typeof EVENT> & {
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
export interface TraceRecord {
  readonly json: unknown;
  readonly line: number;
  readonly place: string;
}

const WAY_OUT =
  'Write one event on each line, such as {"action": "vote", "args": ["n1"]}. See `assay docs quint` or `assay docs tla`.';

const SELECTOR = /\.([^.[]+)|\[("(?:[^"\\]|\\.)*"|[^\]]*)\]/gy;

/** The value of `{"#bigint": "…"}`, which is also how a long integer of a file is read. */
export function bigIntegerOf(json: unknown): bigint | undefined {
  return isObject(json) && '#bigint' in json ? BIG_INTEGER.safeParse(json).data : undefined;
}

/** The name of the node that recorded an event. */
export function nodeOf({ json }: TraceRecord): string | undefined {
  return isObject(json) && json.node != null ? `${bigIntegerOf(json.node) ?? json.node}` : undefined;
}

/**
 * Splits a name in an event's `state`, such as `nodes[1].term`, into the variable and the keys below it. Undefined if
 * it is not of that form.
 */
export function parsePath(path: string): { variable: string; selectors: { text: string; key: string }[] } | undefined {
  const [variable = ''] = /^[^.[]*/.exec(path) ?? [];
  const selectors = [...path.slice(variable.length).matchAll(SELECTOR)].map(([text, field, key = field ?? '']) => ({
    text,
    key: /^"([^"\\]|\\["\\])*"$/.test(key) ? key.slice(1, -1).replace(/\\(.)/g, '$1') : key,
  }));
  return variable + selectors.map(({ text }) => text).join('') === path ? { variable, selectors } : undefined;
}

/** The error's hint for a name that the specification lacks. */
export function nearestNameHint(name: string, names: Iterable<string>): string {
  return didYouMean(name, names).replace(/; `assay list --verbose` shows all \d+/, '');
}

/**
 * The JSON values of a file: one on each line, the elements of one array, or one object.
 *
 * @param notes gets a note if the last line is cut off
 * @throws AssayError `not-found` or `bad-file`
 */
export async function readRecords(file: string, notes: string[]): Promise<TraceRecord[]> {
  const lines: Line[] = [];
  for await (const batch of readTraceLines(file)) for (const line of batch) if (line.text.trim()) lines.push(line);
  const records: TraceRecord[] = [];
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
export function eventsOf(file: string, records: readonly TraceRecord[], notes: string[]): ActionEvent[] {
  const ignored = new IgnoredCounts();
  const events = records.map(({ json, line, place }) => {
    const { data, error } = EVENT.safeParse(json);
    if (data === undefined) {
      const { path: [field] = [], message } = error.issues[0] ?? {};
      const problem = field === undefined ? 'an event must be an object' : `"${String(field)}" ${message}`;
      throw new AssayError('bad-file', `${place}: ${problem}`, WAY_OUT);
    }
    const isOfRun = (json as { kind?: unknown }).kind === 'trace';
    for (const field of Object.keys(json as object))
      if (!Object.hasOwn(EVENT.shape, field) && !(isOfRun && OF_RUN.includes(field))) ignored.add(field, file, line);
    return { ...data, place };
  });
  requireRisingOrder(events);
  notes.push(...ignored.notes('ignored fields, because events have only action, args, picks, state, node and order'));
  return events;
}

/** The error for an event that gives a first state in the middle of a file. */
export function lateInitError({ place, action }: ActionEvent): AssayError {
  const wayOut =
    "Check each run on its own. If a node restarts here, record your specification's restart action instead.";
  return new AssayError('bad-file', `${place}: only the first event of a file may be ${action}`, wayOut);
}

function requireRisingOrder(events: readonly ActionEvent[]): void {
  let last: number | bigint = Number.NEGATIVE_INFINITY;
  for (const { order, place } of events) {
    if (order === undefined || order === null) continue;
    if (order < last)
      throw new AssayError(
        'bad-file',
        `${place}: "order" decreases from ${last} to ${order}`,
        'Sort the events of each file by "order".',
      );
    last = order;
  }
}

function wholeJson(file: string, lines: readonly Line[]): unknown {
  const text = lines.map((line) => line.text).join('\n');
  checkNesting(text, file, 1);
  return tryOrUndefined(() => parseExactly(text));
}
