import { showTime } from '../../../../core/kernel/units.js';
import type { ListOutput, RegisterInput, Scalar } from '../../../linearizability-checker/index.js';
import { showList, showRead, showValue } from '../../../models/formatting.js';
import { endsAtOnce, isMissingFromLaterReads, lostWrite, wasJustHeldElsewhere } from './lost-writes.js';
import { deleteSeenBy, type RecordedOperation, valueAfter, writtenValue } from './recorded.js';

/** What is known about a key that is not linearizable. */
export interface ViolationContext {
  readonly key: string;
  /** The register's initial value. */
  readonly initial: Scalar;
  /** Operations that contradict each other, in call order. */
  readonly forced: readonly RecordedOperation[];
  /** Whether no smaller set of them is a contradiction. */
  readonly minimal: boolean;
  /** All operations of the key, except those that failed. */
  readonly all: readonly RecordedOperation[];
  /**
   * Whether `all` reaches back to the start. In a long history, the streaming check discards operations once they are
   * checked.
   */
  readonly complete: boolean;
  /** Updates that failed. */
  readonly refused: readonly RecordedOperation[];
  /** The operations of the other keys, as far as they were kept. */
  readonly ofOtherKeys?: readonly RecordedOperation[];
}

/** The anomaly's kind, and the sentence that says what is wrong with an operation. */
export interface ClassifiedViolation {
  readonly kind: string;
  readonly formerKind?: string;
  /** What the client did: "process 3 read k2 = 10". */
  readonly observed: string;
  /** Why that is wrong: ", but k2 had held 14 since 1.003 s". */
  readonly because: string;
}

/** @param violating the operation whose result completes the contradiction */
export function classify(context: ViolationContext, violating: RecordedOperation): ClassifiedViolation {
  const { input, output } = violating;
  if (input.f === 'cas') return output === false ? failedCas(context, violating) : successfulCas(context, violating);
  if (input.f !== 'read') {
    const what = `${describeClient(violating)} ${input.f === 'append' ? 'appended' : 'wrote'} ${showValue(input.value)} to ${context.key}`;
    return { kind: 'not-linearizable', observed: what, because: UNEXPLAINED };
  }
  return Array.isArray(output)
    ? listRead(context, violating, output as ListOutput)
    : registerRead(context, violating, (output ?? null) as Scalar);
}

const UNEXPLAINED = ', which no order of the operations explains';

/** Stored bugs and known failures may have such a stale read as a lost write. */
const ONCE_CALLED_LOST = { kind: 'stale-read', formerKind: 'lost-write' } as const;

const endOf = (operation: RecordedOperation) => operation.return ?? operation.call;

export function describeClient({ process }: RecordedOperation): string {
  return `process ${process}`;
}

function registerRead(context: ViolationContext, read: RecordedOperation, value: Scalar): ClassifiedViolation {
  const observed = `${describeClient(read)} read ${showRead(context.key, showValue(value))}`;
  const unwritten = whyNeverHeld(context, read, value);
  if (unwritten) return { ...unwritten, observed };
  const newer = latestBefore(context, read, (operation) => valueAfter(operation) !== value);
  if (!newer) return { kind: 'not-linearizable', observed, because: UNEXPLAINED };
  const held = showValue(valueAfter(newer));
  const since = showTime(newer.return ?? newer.call);
  const lost = lostWrite(context.all, context.initial, newer, read);
  // The streaming check keeps few operations after a violation, and one of the others may find the write.
  const isLost = typeof lost === 'object' && (lost.isCertain || context.complete);
  const stale = lost ? ONCE_CALLED_LOST : { kind: 'stale-read' };
  const isDeleted = valueAfter(newer) === null;
  const done = isDeleted ? `${context.key} had been deleted` : `${held} had been written and acknowledged`;
  if (isLost) {
    const { write, isCertain } = lost;
    const ofWrite = isCertain ? ': that write is lost' : ', and no later operation finds it';
    const fate = isDeleted ? ': the deleted key is back' : ofWrite;
    const because = `, but ${done} at ${showTime(write.return ?? write.call)}${fate}`;
    return { kind: 'lost-write', observed, because };
  }
  if (newer.input.f === 'read') {
    const found = deleteSeenBy(newer, context.all) ? 'found it deleted' : `read ${held}`;
    return { ...stale, observed, because: `, but ${describeClient(newer)} had already ${found} at ${since}` };
  }
  const because =
    !isDeleted && isOnlyUpdateUntil(context, newer, read)
      ? `, but ${context.key} had held ${held} since ${since}`
      : `, but ${done} at ${since}`;
  return { ...stale, observed, because };
}

/** Whether no other update can have taken effect between the call of `update` and the return of `read`. */
function isOnlyUpdateUntil(
  { all, complete }: ViolationContext,
  update: RecordedOperation,
  read: RecordedOperation,
): boolean {
  return (
    complete &&
    all.every(
      (other) =>
        other === update ||
        other.input.f === 'read' ||
        other.output === false ||
        other.call > (read.return ?? read.call) ||
        (other.return !== undefined && other.return < update.call),
    )
  );
}

/** Why the key cannot have held this value at the time of the operation, whatever the order of the writes. */
function whyNeverHeld(
  context: ViolationContext,
  operation: RecordedOperation,
  value: Scalar,
): Pick<ClassifiedViolation, 'kind' | 'because'> | undefined {
  if (value === context.initial) return undefined;
  const writes = (other: RecordedOperation) => writtenValue(other) === value;
  const writers = context.all.filter((other) => writes(other) && other.output !== false);
  const shown = showValue(value);
  const isList = Array.isArray(operation.output);
  const did = isList ? 'appended' : 'wrote';
  const others = context.ofOtherKeys?.filter((other) => writes(other) && other.output !== false) ?? [];
  const elsewhere = others.findLast(({ call }) => call <= endOf(operation));
  const toKey = others.length > 0 || !context.complete ? ` to ${context.key}` : '';
  const otherKey = elsewhere?.input.key ? `to another key, ${elsewhere.input.key},` : 'in a request that has no key,';
  const instead = elsewhere
    ? `; ${describeClient(elsewhere)} ${did} it ${otherKey} at ${showTime(elsewhere.call)}`
    : '';
  if (writers.length === 0) {
    const failed = [...context.refused, ...context.all].find(writes);
    // Report an aborted read, unless a write to another key explains the value better. With few distinct values, some
    // failed update usually has the same value by coincidence.
    return failed && !(elsewhere && elsewhere.call > failed.call) && !(elsewhere && failed.call > endOf(operation))
      ? {
          kind: 'aborted-read',
          because: `, but the ${failed.input.f} of ${shown} by ${describeClient(failed)} had failed`,
        }
      : { kind: 'impossible-read', because: `, but no client ${did} ${shown}${toKey}${instead}` };
  }
  if (writers.every((writer) => writer.call > (operation.return ?? operation.call))) {
    const first = Math.min(...writers.map((writer) => writer.call));
    const verb = isList ? 'append' : 'write';
    return {
      kind: 'future-read',
      because: `, but no client began to ${verb} ${shown}${toKey} before ${showTime(first)}${instead}`,
    };
  }
  return undefined;
}

function successfulCas(context: ViolationContext, cas: RecordedOperation): ClassifiedViolation {
  const { expected, value } = cas.input as RegisterInput & { readonly f: 'cas' };
  const { key } = context;
  const observed = `${describeClient(cas)} changed ${key} from ${showValue(expected)} to ${showValue(value)}`;
  const rival = context.forced.find(
    ({ input, output, end }) =>
      input.f === 'cas' && input.value !== value && input.expected === expected && output !== false && end === 'ok',
  );
  if (rival) {
    const change = `from ${showValue(expected)} to ${showValue(valueAfter(rival))}`;
    return { kind: 'double-cas', observed, because: `, but ${describeClient(rival)} had already changed it ${change}` };
  }
  const unwritten = whyNeverHeld(context, cas, expected);
  if (unwritten) return { kind: 'impossible-cas', observed, because: unwritten.because };
  const newer = latestBefore(context, cas, (operation) => valueAfter(operation) !== expected);
  if (!newer) return { kind: 'impossible-cas', observed, because: UNEXPLAINED };
  const did = newer.input.f === 'read' ? 'had already read' : 'had already written';
  const when = showTime(newer.return ?? newer.call);
  const because = isOnlyUpdateUntil(context, newer, cas)
    ? `, but ${key} had held ${showValue(valueAfter(newer))} since ${when}`
    : `, but ${describeClient(newer)} ${did} ${showValue(valueAfter(newer))} at ${when}`;
  return { kind: 'impossible-cas', observed, because };
}

function failedCas(context: ViolationContext, cas: RecordedOperation): ClassifiedViolation {
  const { expected, value } = cas.input as RegisterInput & { readonly f: 'cas' };
  return {
    kind: 'impossible-cas-failure',
    observed: `${describeClient(cas)} failed to change ${context.key} from ${showValue(expected)} to ${showValue(value)}`,
    because: `, although ${context.key} held ${showValue(expected)} the whole time`,
  };
}

function listRead(context: ViolationContext, read: RecordedOperation, found: ListOutput): ClassifiedViolation {
  const observed = `${describeClient(read)} read ${showRead(context.key, showList(found))}`;
  const present = new Set<Scalar>();
  for (const value of found) {
    if (present.has(value)) {
      return { kind: 'duplicate-append', observed, because: `, which contains ${showValue(value)} twice` };
    }
    present.add(value);
    const unwritten = whyNeverHeld({ ...context, initial: Number.NaN }, read, value);
    if (unwritten) return { ...unwritten, observed };
  }
  const isLagBehind = (holder: RecordedOperation) =>
    wasJustHeldElsewhere([holder], read) && endsAtOnce(context.all, read);
  const longer = context.forced.find(
    (other) => other !== read && Array.isArray(other.output) && !isPrefix(other.output as ListOutput, found),
  );
  if (longer) {
    const before = longer.output as ListOutput;
    const because = `, but ${describeClient(longer)} had read ${showList(before)}`;
    if (isPrefix(found, before)) {
      const gone = before[found.length] as Scalar;
      if (!isMissingFromLaterReads(context.all, gone, read)) return { kind: 'stale-read', observed, because };
      if (isLagBehind(longer)) return { ...ONCE_CALLED_LOST, observed, because };
      return { kind: 'lost-write', observed, because: `${because}, and no later read returns ${showValue(gone)}` };
    }
    const kind = before.every((value) => present.has(value)) ? 'reordered-appends' : 'lost-write';
    return { kind, observed, because };
  }
  const missing = latestBefore(context, read, ({ input }) => input.f === 'append' && !present.has(input.value));
  if (missing) {
    const value = writtenValue(missing);
    const seen = context.all.some(({ output }) => Array.isArray(output) && output.includes(value as Scalar));
    const when = showTime(missing.return ?? missing.call);
    const because = `, without ${showValue(value)}, which had been appended and acknowledged at ${when}`;
    if (seen && !isMissingFromLaterReads(context.all, value as Scalar, read))
      return { kind: 'stale-read', observed, because };
    return { ...(isLagBehind(missing) ? ONCE_CALLED_LOST : { kind: 'lost-write' }), observed, because };
  }
  return { kind: 'reordered-appends', observed, because: ', which is not the order of the appends' };
}

function isPrefix(short: ListOutput, long: ListOutput): boolean {
  return short.length <= long.length && short.every((value, index) => value === long[index]);
}

/** Of the forced operations that returned before this one was called, the latest that satisfies the condition. */
function latestBefore(
  context: ViolationContext,
  operation: RecordedOperation,
  condition: (other: RecordedOperation) => boolean,
): RecordedOperation | undefined {
  let latest: RecordedOperation | undefined;
  for (const other of context.forced) {
    if (other === operation || other.return === undefined || other.return >= operation.call) continue;
    if (other.output === false || !condition(other)) continue;
    if (latest === undefined || other.return > (latest.return ?? 0)) latest = other;
  }
  return latest;
}
