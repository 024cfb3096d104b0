import type { CheckResult } from '../../contracts/checker.js';
import type { CompletionEvent, InvokeEvent, ProcessId, RunEvent, Value } from '../../history/events.js';
import { canonicalJson } from '../../kernel/canonical-json.js';
import { count } from '../../kernel/count.js';
import { showTime } from '../../kernel/units.js';
import { showShort } from '../guarantees/operation.js';

/** Updates whose answers have no meaning of their own in any tool that we know. */
const WRITES = ['write', 'put', 'cas', 'transfer'];
/** Updates whose answers may also be a sum, a length or the new content. */
const ADDITIONS = ['add', 'broadcast', 'append', 'enqueue', 'push', 'remove'];

interface Answers {
  repeating: number;
  differing: number;
  first?: { readonly invoke: InvokeEvent; readonly ok: CompletionEvent };
}

/**
 * Compares the answers of updates with their requests. The models judge an update by its request. In Jepsen's histories
 * the answer repeats it, so one that has another value casts doubt on what was written. If most answers of a function
 * differ, they mean something else, such as a revision or the previous value.
 */
export class RepeatedRequests {
  private readonly latest = new Map<ProcessId, InvokeEvent>();
  private readonly byFunction = new Map<string, Answers>();

  /** @param sums whether the objects are numbers, so that an addition may well return the sum */
  constructor(sums: boolean) {
    for (const f of sums ? WRITES : [...WRITES, ...ADDITIONS]) this.byFunction.set(f, { repeating: 0, differing: 0 });
  }

  observe(event: RunEvent): void {
    if (event.kind === 'info') this.latest.delete(event.process);
    if (event.kind !== 'invoke' && event.kind !== 'ok') return;
    const answers = this.byFunction.get(event.f);
    if (answers === undefined) return;
    if (event.kind === 'invoke') {
      this.latest.set(event.process, event);
      return;
    }
    const invoke = this.latest.get(event.process);
    const asked = invoke?.value ?? null;
    if (invoke === undefined || !haveSameShape(asked, event.value ?? null)) return;
    if (asked === event.value || canonicalJson(asked) === canonicalJson(event.value ?? null)) answers.repeating++;
    else {
      answers.differing++;
      answers.first ??= { invoke, ok: event };
    }
  }

  /** A result if single answers contradict their requests, and notes on the functions whose answers mean something else. */
  conclude(): { readonly check?: CheckResult; readonly notes: readonly string[] } {
    const notes: string[] = [];
    const doubts: string[] = [];
    let differingAnswers = 0;
    for (const [f, { repeating, differing, first }] of this.byFunction) {
      if (first === undefined) continue;
      const { invoke, ok } = first;
      const example = `at ${showTime(invoke.timeUs)}, process ${invoke.process} asked for ${f}(${showShort(invoke.value ?? null)}), and ${f}(${showShort(ok.value ?? null)}) was acknowledged`;
      if (differing <= Math.max(repeating, WRITES.includes(f) && typeof ok.value !== 'string' ? 1 : 0)) {
        differingAnswers += differing;
        doubts.push(example);
      } else {
        notes.push(
          `ignored the value in ${count(differing, 'answer')} to "${f}", which differs from the request: ${showShort(ok.value ?? null)} for ${showShort(invoke.value ?? null)} at ${showTime(invoke.timeUs)}`,
        );
      }
    }
    if (doubts.length === 0) return { notes };
    const summary = `${count(differingAnswers, 'update')} got an answer with another value than the request: ${doubts[0]}. The history does not say which value was written. The other check assumes that of the request.`;
    const facts = { differingAnswers };
    return { check: { checker: 'answers', verdict: 'unknown', summary, anomalies: [], facts }, notes };
  }
}

/** Whether the answer can be a repeated request. `true` and "OK" only acknowledge. */
function haveSameShape(asked: Value, answer: Value): boolean {
  if (asked === null || answer === null || typeof asked !== typeof answer || typeof answer === 'boolean') return false;
  if (typeof answer === 'string') return answer === asked || !/^:?(ok)?$/i.test(answer);
  if (typeof answer !== 'object') return true;
  const names = Object.keys(answer);
  return names.length === Object.keys(asked).length && names.every((name) => Object.hasOwn(asked as object, name));
}
