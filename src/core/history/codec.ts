import { z } from 'zod';
import { AssayError, messageOf } from '../kernel/errors.js';
import { FAULT_KINDS } from '../ports/fault-kinds.js';
import { ASSERTION_OUTCOMES, ASSERTION_TYPES } from './assertions.js';
import { type CompletionEvent, CRASH_CAUSES, EXCUSES, PHASES, type RunEvent, type Value } from './events.js';
import { isFrequentEvent } from './frequent-event.js';
import { jsonBytes } from './json-bytes.js';
import { storedTraceEvent } from './trace-codec.js';

/** Writes an event as one line of NDJSON, without the newline. Equal events give equal bytes. */
export function encodeEvent(event: RunEvent): string {
  return JSON.stringify(storedEvent(event));
}

/**
 * {@link encodeEvent} in UTF-8, and faster. The next call overwrites the result.
 *
 * @param hasOwnSteps whether the steps belong to a user's specification, in which case no field is omitted
 */
export function eventBytes(event: RunEvent, hasOwnSteps = false): Uint8Array {
  return jsonBytes(hasOwnSteps ? event : storedEvent(event));
}

function storedEvent(event: RunEvent): object {
  return event.kind === 'trace' ? storedTraceEvent(event) : event;
}

const valueSchema: z.ZodType<Value> = z.lazy(() =>
  z.union([
    z.null(),
    z.boolean(),
    z.number(),
    z.string(),
    z.array(valueSchema).readonly(),
    z.record(z.string(), valueSchema).readonly(),
  ]),
);

const timeUs = z.number().int().nonnegative();
const operationFields = {
  timeUs,
  process: z.number().int().nonnegative(),
  f: z.string(),
  key: z.string().optional(),
  value: valueSchema.optional(),
};
const probeSchema = z.object({
  confirmed: z.boolean(),
  accepted: z.boolean().optional(),
  detail: z.string(),
  hits: z.array(z.object({ timeUs, text: z.string(), node: z.string().optional() })).optional(),
  endedTwins: z.array(z.string()).optional(),
});

function completionSchema<Kind extends CompletionEvent['kind']>(kind: Kind) {
  return z.object({
    kind: z.literal(kind),
    ...operationFields,
    error: z.string().optional(),
    node: z.string().optional(),
  });
}

const texts = z.array(z.string()).readonly();
const crash = z.object({
  kind: z.literal('crash'),
  timeUs,
  node: z.string(),
  cause: z.enum(CRASH_CAUSES),
  exitCode: z.number().int().optional(),
  reason: z.string().optional(),
  log: texts,
  exception: texts.optional(),
  complaint: texts.optional(),
  callers: z
    .array(z.object({ name: z.string().optional(), file: z.string(), offset: z.number(), inlined: texts.optional() }))
    .readonly()
    .optional(),
  functions: z.record(z.string(), z.object({ name: z.string(), linesBelow: z.number().int() })).optional(),
  hasSurvived: z.literal(true).optional(),
  refused: z.array(z.string()).readonly().optional(),
});

/** Typed as a `Record`, so that an event kind without a schema does not compile. */
const SCHEMAS = {
  invoke: z.object({ kind: z.literal('invoke'), ...operationFields, dueUs: timeUs.optional() }),
  ok: completionSchema('ok'),
  fail: completionSchema('fail'),
  info: completionSchema('info'),
  fault: z.object({
    kind: z.literal('fault'),
    timeUs,
    id: z.number().int(),
    nemesis: z.string(),
    phase: z.enum(['inject', 'heal']),
    fault: z.looseObject({ kind: z.enum(FAULT_KINDS) }),
    probe: probeSchema,
  }),
  status: z.object({
    kind: z.literal('status'),
    syncUs: z.number().exactOptional(),
    timeUs,
    node: z.string(),
    status: z.looseObject({ up: z.boolean() }),
  }),
  digest: z.object({ kind: z.literal('digest'), timeUs, node: z.string(), applied: z.array(z.unknown()) }),
  crash,
  assertion: z.object({
    kind: z.literal('assertion'),
    timeUs,
    node: z.string(),
    type: z.enum(ASSERTION_TYPES),
    message: z.string(),
    file: z.string().optional(),
    line: z.number().optional(),
    outcome: z.enum(ASSERTION_OUTCOMES),
    details: z.string().optional(),
    excuse: z.enum(['bad-disk', 'traitor']).optional(),
  }),
  phase: z.object({ kind: z.literal('phase'), timeUs, phase: z.enum(PHASES) }),
  note: z.object({
    kind: z.literal('note'),
    timeUs,
    text: z.string(),
    excuse: z.enum(EXCUSES).optional(),
    crash: crash.optional(),
    traitors: z.array(z.string()).optional(),
    recovered: z.string().optional(),
    tcpWaitsUntilUs: timeUs.optional(),
    tcpWaits: z.array(z.object({ from: z.string(), to: z.string(), untilUs: timeUs })).optional(),
  }),
  trace: z.looseObject({ kind: z.literal('trace'), timeUs, node: z.string(), name: z.string() }),
} as const satisfies Record<RunEvent['kind'], z.ZodType>;

const { invoke, ...others } = SCHEMAS;
const eventSchema = z.discriminatedUnion('kind', [invoke, ...Object.values(others)]);

/** The place of a line, for error messages. */
export interface LineLocation {
  readonly file: string;
  /** From 1. */
  readonly line: number;
}

/**
 * Reads one line.
 *
 * @throws AssayError `bad-file`, naming file and line, if the line is not an event of Assay
 */
export function decodeEvent(text: string, place: LineLocation): RunEvent {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    throw malformed(place, `is not JSON (${messageOf(error)})`, error);
  }
  if (isFrequentEvent(json) && (json.kind === 'trace' || hasFiniteNumbers(json.value))) return json;
  const parsed = eventSchema.safeParse(json);
  if (!parsed.success) {
    const issue = parsed.error.issues[0];
    const path = issue?.path.join('.') || 'the event';
    throw malformed(place, `is not a history event: ${path}: ${issue?.message ?? 'unreadable'}`, parsed.error);
  }
  // Return the original JSON, because the copy in `parsed.data` drops fields named "__proto__", which a value may have.
  // The cast is safe: the schema is looser than the type only in the details of a fault or of a trace step, which
  // decide nothing.
  return json as RunEvent;
}

/** Whether parsed JSON is a valid `Value`. Only a number that overflows to infinity, such as 1e999, is not. */
function hasFiniteNumbers(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value !== 'object' || value === null) return true;
  return (Array.isArray(value) ? value : Object.values(value)).every(hasFiniteNumbers);
}

function malformed(place: LineLocation, what: string, cause: unknown): AssayError {
  return new AssayError(
    'bad-file',
    `${place.file}, line ${place.line} ${what}`,
    'Each line must be one event as Assay writes it to history.ndjson. Correct or remove that line, then check again.',
    { cause },
  );
}
