import { outOfMemoryResult } from '../../checkers/history/linearizability/limits.js';
import { UnreadableOperation } from '../../checkers/models/event-pairs.js';
import { watchNodeMemory } from '../../checkers/parallel-checker/node-memory.js';
import { type Checker, type CheckResult, requireClass, type Verdict } from '../../core/contracts/checker.js';
import type { FaultEvent, RunEvent } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import { AssayError, BrokenInvariant, messageOf } from '../../core/kernel/errors.js';
import { CHECK_RESULT, requireForm } from '../catalogue/plugin-results.js';

/** Extra time that a checker gets after its budget, before the run stops waiting for it. */
const GRACE_MS = 5000;
/** Heap usage is checked every 4,096 events. */
const HEAP_LOOK = 0xfff;

/**
 * Isolates the run from the failures of a checker, which may be a plugin's. An error in `observe` does not disturb the
 * run and is thrown by `conclude`; a malformed result is rejected; the run does not wait for a checker that hangs. If the
 * heap is full, the checker gets no further events, and its verdict is `unknown`.
 */
export class IsolatedChecker implements Checker {
  readonly name: string;
  readonly workload: Checker['workload'];
  readonly reads: Checker['reads'];
  readonly class: Checker['class'];
  readonly hasViolation: Checker['hasViolation'];
  readonly interimCheck: Checker['interimCheck'];
  readonly observeHistory: Checker['observeHistory'];
  private failure: unknown;
  private readonly memory = watchNodeMemory();
  private events = 0;
  private isStopped = false;
  /** The checker's bound `observe`: looking it up for each event would cost more than the call. */
  private readonly forward: (event: RunEvent) => void;

  /** @param owner the workload that has made the checker, if one has */
  constructor(
    private readonly checker: Checker,
    private readonly owner?: string,
  ) {
    this.forward = checker.observe.bind(checker);
    this.name = checker.name;
    this.workload = checker.workload;
    this.reads = checker.reads;
    this.class = requireClass(checker);
    this.hasViolation = checker.hasViolation?.bind(checker);
    this.interimCheck = checker.interimCheck;
    this.observeHistory = checker.observeHistory?.bind(checker);
  }

  observe(event: RunEvent): void {
    if (this.failure !== undefined || this.isStopped) return;
    if ((++this.events & HEAP_LOOK) === 0) this.isStopped = this.memory.isFull();
    try {
      this.forward(event);
    } catch (error) {
      this.failure = error ?? new Error('it threw undefined');
    }
  }

  afterFault(event: FaultEvent): void {
    if (this.failure !== undefined || this.isStopped) return;
    try {
      this.checker.afterFault?.(event);
    } catch (error) {
      this.failure = error ?? new Error('it threw undefined');
    }
  }

  /** @throws AssayError `plugin` if the checker failed, `harness` if the user interrupted the run */
  async conclude(budgetMs: number, signal?: AbortSignal): Promise<CheckResult> {
    const result = await this.result(budgetMs, signal);
    const workload = this.workload ?? (result.verdict === 'invalid' ? this.owner : undefined);
    return workload === undefined ? result : { ...result, workload };
  }

  private async result(budgetMs: number, signal: AbortSignal | undefined): Promise<CheckResult> {
    if (this.failure !== undefined) throw this.failed('in observe', this.failure);
    if (this.isStopped) return outOfMemoryResult(this.name, count(this.events, 'event'));
    const result = await this.withinBudget(budgetMs, signal).catch((error) => {
      throw this.failed('in conclude', error);
    });
    if (result === undefined) {
      const summary = `The checker ${this.name} exceeded its budget of ${budgetMs / 1000} s.`;
      return { checker: this.name, verdict: 'unknown', summary, anomalies: [], facts: {} };
    }
    return requireForm(CHECK_RESULT, `the checker ${this.name}`, 'conclude', result);
  }

  /** For an interim check. Unlike {@link conclude}, it answers at once if the checker does. After an error, it is `unknown`. */
  interimVerdict(budgetMs: number): Verdict | Promise<Verdict> {
    if (this.failure !== undefined || this.isStopped) return 'unknown';
    try {
      const result = this.checker.conclude(budgetMs);
      return result instanceof Promise
        ? result.then(({ verdict }) => verdict).catch((): Verdict => 'unknown')
        : result.verdict;
    } catch {
      return 'unknown';
    }
  }

  private async withinBudget(budgetMs: number, signal: AbortSignal | undefined): Promise<CheckResult | undefined> {
    let timer: NodeJS.Timeout | undefined;
    let abort = (): void => {};
    const givenUp = new Promise<undefined>((resolve, reject) => {
      timer = setTimeout(() => resolve(undefined), budgetMs + GRACE_MS);
      abort = () => reject(new AssayError('harness', 'the check was interrupted'));
    });
    // Only an abort from now on ends the check. A run that was interrupted earlier is still judged, because a violation
    // outranks the interruption.
    signal?.addEventListener('abort', abort);
    try {
      return await Promise.race([this.checker.conclude(budgetMs), givenUp]);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    }
  }

  private failed(where: string, error: unknown): unknown {
    // Report an unreadable operation as an error, not a violation: the system may be correct, and its adapter may have
    // decoded the answer wrongly.
    if (error instanceof UnreadableOperation) return new AssayError('plugin', error.message, FIND_OPERATION);
    if (error instanceof AssayError || error instanceof BrokenInvariant) return error;
    const message = `the checker ${this.name} threw ${where}: ${messageOf(error)}`;
    return new AssayError('plugin', message, undefined, { cause: error });
  }
}

const FIND_OPERATION =
  "Look up that operation in the report. If the system really gave this answer, it has a bug. Otherwise, correct the adapter's client or the workload.";
