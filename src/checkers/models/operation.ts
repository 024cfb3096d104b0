import { type Anomaly, type MarkedFinding, notChecked, type Verdict } from '../../core/contracts/checker.js';
import type { Value } from '../../core/history/events.js';
import type { PairedOperation } from '../../core/history/pairing.js';
import { canonicalJson } from '../../core/kernel/canonical-json.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { argumentOf, isFinalRead } from './event-pairs.js';

/** An invocation and its completion. */
export interface Operation {
  readonly process: number;
  readonly f: string;
  /** Value of the invocation. */
  readonly asked: Value;
  /** Value of the completion; null unless the operation is `ok`. */
  readonly answer: Value;
  readonly call: Micros;
  /** Absent if the outcome is unknown. */
  readonly return?: Micros;
  readonly end: 'ok' | 'fail' | 'unknown';
  /** Whether it is a final read, which comes after all updates have had time to propagate. */
  readonly final: boolean;
}

/**
 * The order of reads that `monotonic` enforces in addition to the order of the numbers read: none, each client's own
 * order, or real-time order across clients.
 */
export type ReadOrder = 'any' | 'session' | 'real-time';

export interface GuaranteeContext {
  /** The object's name. It may be empty if there is only one object. */
  readonly key: string;
  /** Initial value of the objects: a sum, balances, or a list of elements. Default: empty, or 0. */
  readonly initial?: Value;
  /**
   * Whether the guarantee was inferred from the history, not stated by the user. Behaviour that another guarantee for
   * the same operations allows is then not a violation. Default: false.
   */
  readonly assumed?: boolean;
  /**
   * Only for `monotonic`: between which reads a number must not shrink. `session`: from one read of a client to its
   * next. `real-time`: from any read to any later one. `any`: the reads only have to fit some order. Default:
   * `session`.
   */
  readonly order?: ReadOrder;
  /**
   * Only for `set-full`: whether each final read must return every element that was acknowledged or read before the
   * final reads began. Default: false.
   */
  readonly everyFinalRead?: boolean;
  /**
   * Only for `total-queue`. It applies if values are missing from a drained queue, but dequeues with an unknown outcome
   * may have removed all of them. True: the verdict is `valid`, with a finding. False (the default): it is `unknown`.
   */
  readonly excusesRemovals?: boolean;
}

/** The result for one object. */
export interface KeyResult {
  readonly verdict: Verdict;
  /** One sentence: what holds, what is wrong, or what is missing for a verdict. */
  readonly summary: string;
  readonly anomalies: readonly Anomaly[];
  /** Set if the verdict is `unknown` only because the object had no operations that the guarantee applies to. */
  readonly idle?: true;
  readonly caveat?: 'not-judged';
  readonly lacks?: string;
  /** Why the operations of a valid result could not have broken the guarantee. It continues "not checked: ". */
  readonly untested?: string | undefined;
  /** Missing values that operations with an unknown outcome may have removed. */
  readonly marked?: readonly MarkedFinding[];
}

/** The result for an object with too few operations to break the guarantee. */
export function tooFewOperationsResult(reason: string): KeyResult {
  return { ...notChecked(reason), anomalies: [] };
}

/**
 * The result for an object with nothing to judge. Although its verdict is `unknown`, it is ignored as long as another
 * key has something to judge.
 */
export function nothingToJudgeResult(summary: string): KeyResult {
  return { verdict: 'unknown', summary, anomalies: [], idle: true };
}

/** Whether all these reads have the same answer. */
export function areAlike(reads: readonly Pick<Operation, 'answer'>[]): boolean {
  const first = canonicalJson(reads[0]?.answer ?? null);
  return reads.every(({ answer }) => canonicalJson(answer) === first);
}

/** The `call` and `return` of the operations that stand for the initial elements of a collection. */
export const INITIAL_ELEMENT_TIME = -1;

/** Checks the operations of one object, which are sorted by call. */
export type CheckGuarantee = (operations: readonly Operation[], context: GuaranteeContext) => KeyResult;

/**
 * @param sums whether the object is a counter. If so, an addition invoked without a value adds one, whatever it
 *   returns.
 */
export function operationOf(pair: PairedOperation, sums = true): Operation {
  const { invoke, completion } = pair;
  const end = completion?.kind === 'ok' || completion?.kind === 'fail' ? completion.kind : 'unknown';
  const final = isFinalRead(invoke.f);
  return {
    process: invoke.process,
    f: final ? 'read' : invoke.f,
    asked: sums || !ADDITIONS.includes(invoke.f) ? (invoke.value ?? null) : argumentOf(pair),
    answer: end === 'ok' ? (completion?.value ?? null) : null,
    call: invoke.timeUs,
    ...(end !== 'unknown' && completion && { return: completion.timeUs }),
    end,
    final,
  };
}

const ADDITIONS = ['add', 'append', 'broadcast', 'enqueue'];

export const returnTimeOf = (operation: Operation): Micros => operation.return ?? Number.POSITIVE_INFINITY;

/**
 * @param shown operations that prove the anomaly. The last one is the violation.
 * @param because further sentences for the end of the story
 */
export function anomaly(
  kind: string,
  title: string,
  shown: readonly Operation[],
  because: readonly string[] = [],
): Anomaly {
  const violation = shown.at(-1);
  const inOrder = [...new Set(shown)].sort((left, right) => left.call - right.call);
  const invoked = inOrder.filter(({ call }) => call !== INITIAL_ELEMENT_TIME);
  return {
    kind,
    title,
    ...(violation && invoked.slice(0, -1).includes(violation) && { violating: invoked.indexOf(violation) }),
    story: [
      ...inOrder.map((each) => `${sentence(each)}${each === violation ? ' This is the violation.' : ''}`),
      ...because,
    ],
    operations: invoked.map(({ process, call }) => ({ process, invokeUs: call })),
    fromUs: Math.max(0, Math.min(...inOrder.map(({ call }) => call))),
    toUs: Math.max(...inOrder.map((each) => each.return ?? each.call)),
  };
}

function sentence(operation: Operation): string {
  const { process, f, asked, answer, call, return: returned, end } = operation;
  if (call === INITIAL_ELEMENT_TIME) return `${showShort(asked)} was present initially.`;
  const what = `process ${process}: ${f}(${asked === null || f === 'read' ? '' : showShort(asked)})`;
  if (returned === undefined) return `from ${showTime(call)}: ${what}, outcome unknown.`;
  const result = end === 'fail' ? ', which failed' : f === 'read' || answer !== null ? ` = ${showShort(answer)}` : '';
  return `${showTime(call)} to ${showTime(returned)}: ${what}${result}.`;
}

/** A value as JSON. A long list or map is cut off, with its size: "[1,2,3,… (412 in total)". */
export function showShort(value: Value): string {
  const text = value === null ? 'nothing' : JSON.stringify(value);
  if (text.length <= 80) return text;
  const size = typeof value === 'object' && value !== null ? Object.keys(value).length : text.length;
  return `${text.slice(0, 60)}… (${size} in total)`;
}

export function objectNameOf(key: string, object: string): string {
  return key === '' ? `the ${object}` : key;
}

/** The result for a key with one anomaly. */
export function resultWithAnomaly(kind: string, title: string, shown: readonly Operation[]): KeyResult {
  return { verdict: 'invalid', summary: `${title}.`, anomalies: [anomaly(kind, title, shown)] };
}
