import { allMarked, type CheckResult } from '../../core/contracts/checker.js';
import type { CompletionEvent, InvokeEvent, ProcessId, RunEvent, Value } from '../../core/history/events.js';
import { canonicalJson } from '../../core/kernel/canonical-json.js';
import { count } from '../../core/kernel/count.js';
import { showTime } from '../../core/kernel/units.js';
import { argumentOf } from './event-pairs.js';
import { showShort } from './operation.js';

/** Updates whose answers carry no information of their own in any tool that we know. */
const WRITES = ['write', 'put', 'cas', 'transfer'];
/** Updates whose answers may also be a sum, a length or the new content. */
const ADDITIONS = ['add', 'broadcast', 'append', 'enqueue', 'push', 'remove'];
/**
 * If an `f` has at least this many answers and all are equal, they are mere acknowledgements, like the 1 of "1 row
 * changed".
 */
const ALWAYS_THE_SAME = 3;

interface Answers {
  repeating: number;
  differing: number;
  /** The first two different answers. */
  readonly distinct: Set<string>;
  /** Number of requests that omitted their value and have an unknown outcome. */
  unknownValues: number;
  /** Whether any answer supplied a value that its request had omitted. */
  givesValues: boolean;
  first?: { readonly invoke: InvokeEvent; readonly ok: CompletionEvent };
}

/**
 * Compares the answers of updates with their requests. The models take an update's value from its request. In Jepsen's
 * histories the answer echoes the request, so an answer with another value casts doubt on what was written.
 *
 * The answers to an `f` are ignored if most of them differ from their requests, or if all are equal. They then mean
 * something else, such as a revision, the previous value or a row count.
 */
export class RequestEchoCheck {
  private readonly latest = new Map<ProcessId, InvokeEvent>();
  private readonly byFunction = new Map<string, Answers>();

  /** @param sums whether the objects are numbers, so that an addition may well return the sum */
  constructor(sums: boolean) {
    for (const f of sums ? WRITES : [...WRITES, ...ADDITIONS]) {
      this.byFunction.set(f, { repeating: 0, differing: 0, distinct: new Set(), unknownValues: 0, givesValues: false });
    }
  }

  observe(event: RunEvent): void {
    if (event.kind === 'info') this.latest.delete(event.process);
    if (event.kind !== 'invoke' && event.kind !== 'ok' && event.kind !== 'fail') return;
    const answers = this.byFunction.get(event.f);
    if (answers === undefined) return;
    if (event.kind === 'invoke') {
      this.latest.set(event.process, event);
      if (event.value === undefined) answers.unknownValues++;
      return;
    }
    const invoke = this.latest.get(event.process);
    if (invoke !== undefined && invoke.value === undefined) {
      answers.unknownValues--;
      answers.givesValues ||= argumentOf({ invoke, completion: event }) !== null;
    }
    if (event.kind === 'fail') return;
    const asked = invoke?.value ?? null;
    const answer = event.value ?? null;
    if (invoke === undefined || !haveSameShape(asked, answer)) return;
    if (answers.distinct.size < 2) answers.distinct.add(canonicalJson(answer));
    if (repeats(event.f, asked, answer)) answers.repeating++;
    else {
      answers.differing++;
      answers.first ??= { invoke, ok: event };
    }
  }

  /**
   * Turns `invalid` into `unknown` if the violation may rest on a guess. If a request omits its value, the checker
   * takes the value from the answer. That guess is unsafe if such a request never got an answer, or if other answers to
   * the same `f` differ from their requests.
   */
  qualified(result: CheckResult): CheckResult {
    const [f] =
      [...this.byFunction].find(
        ([, { givesValues, unknownValues, differing }]) => givesValues && unknownValues + differing > 0,
      ) ?? [];
    if (result.verdict !== 'invalid' || f === undefined) return result;
    const lacks = `the history does not say what each "${f}" without a value wrote`;
    const summary = `Undecided: ${lacks}. Record the value in the request. The following is a violation, unless one of those operations explains it: ${result.summary}`;
    return { ...result, verdict: 'unknown', summary, lacks, ...allMarked(result, 'incomplete-record') };
  }

  /**
   * Returns an `unknown` result if a few answers contradict their requests. Also returns a note for each `f` whose
   * answers were ignored.
   */
  conclude(): { readonly check?: CheckResult; readonly notes: readonly string[] } {
    const notes: string[] = [];
    const mismatches: string[] = [];
    let differingAnswers = 0;
    for (const [f, { repeating, differing, distinct, first }] of this.byFunction) {
      if (first === undefined) continue;
      const { invoke, ok } = first;
      const example = `at ${showTime(invoke.timeUs)}, process ${invoke.process} asked for ${f}(${showShort(invoke.value ?? null)}), and ${f}(${showShort(ok.value ?? null)}) was acknowledged`;
      const acknowledges = distinct.size === 1 && repeating + differing >= ALWAYS_THE_SAME;
      if (
        !acknowledges &&
        differing <= Math.max(repeating, WRITES.includes(f) && typeof ok.value !== 'string' ? 1 : 0)
      ) {
        differingAnswers += differing;
        mismatches.push(example);
      } else {
        notes.push(
          `ignored the value in ${count(differing, 'answer')} to "${f}", which differs from the request: ${showShort(ok.value ?? null)} instead of ${showShort(invoke.value ?? null)} at ${showTime(invoke.timeUs)}`,
        );
      }
    }
    if (mismatches.length === 0) return { notes };
    const summary = `${count(differingAnswers, 'update')} got an answer whose value differs from the request: ${mismatches[0]}. The history does not say which value was written. The consistency check assumes that the requested value was written.`;
    const facts = { differingAnswers };
    return { check: { checker: 'answers', verdict: 'unknown', summary, anomalies: [], facts }, notes };
  }
}

/** Whether the answer echoes the request. An append to a string may also answer with the whole string. */
function repeats(f: string, asked: Value, answer: Value): boolean {
  if (f === 'append' && typeof answer === 'string') return answer.endsWith(asked as string);
  return asked === answer || canonicalJson(asked) === canonicalJson(answer);
}

/** Whether the answer has the shape of an echoed request. `true` and "OK" are only acknowledgements. */
function haveSameShape(asked: Value, answer: Value): boolean {
  if (asked === null || answer === null || typeof asked !== typeof answer || typeof answer === 'boolean') return false;
  if (typeof answer === 'string') return answer === asked || !/^:?(ok)?$/i.test(answer);
  if (typeof answer !== 'object') return true;
  const names = Object.keys(answer);
  return names.length === Object.keys(asked).length && names.every((name) => Object.hasOwn(asked as object, name));
}
