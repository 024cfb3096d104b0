import type { Anomaly, Checker, CheckResult } from '../../../core/contracts/checker.js';
import type { JudgedProperty } from '../../../core/contracts/property.js';
import { type InvokeEvent, isOperation, type RunEvent } from '../../../core/history/events.js';
import { OperationPairer, type PairedOperation } from '../../../core/history/pairing.js';
import { count } from '../../../core/kernel/count.js';
import { showTime } from '../../../core/kernel/units.js';
import { isWorthListing } from '../../common/listed-anomalies.js';

/** A completed operation, with a phrase that says what it did, such as "registered i7". */
export interface DescribedOperation extends Required<PairedOperation> {
  readonly text: string;
}

const MAX_ANOMALIES = 3;

/** A checker that sees each operation begin and end, and tells its violations by their steps. */
export abstract class StepChecker implements Checker {
  abstract readonly name: string;
  readonly reads = 'history';
  readonly class = 'safety';
  private readonly pairing = new OperationPairer();
  private readonly anomalies: Anomaly[] = [];
  /** Each operation counts once for each kind, however many others contradict it. */
  private readonly blamed = new Set<string>();

  observe(event: RunEvent): void {
    if (!isOperation(event)) return;
    if (event.kind === 'invoke') this.begin(event);
    const pair = this.pairing.observe(event);
    if (pair?.completion) this.end({ ...pair, completion: pair.completion });
  }

  abstract conclude(): CheckResult;
  protected abstract begin(invoke: InvokeEvent): void;
  protected abstract end(pair: Required<PairedOperation>): void;

  /** The title of an anomaly, from what the process did. */
  protected abstract titleOf(what: string, violation: DescribedOperation): string;

  protected report(
    kind: string,
    what: string,
    step: DescribedOperation,
    before: readonly DescribedOperation[],
    because: readonly string[] = [],
  ): void {
    const occurrence = `${kind} ${step.invoke.process} ${step.invoke.timeUs}`;
    if (this.blamed.has(occurrence)) return;
    this.blamed.add(occurrence);
    if (!isWorthListing(kind, this.anomalies, MAX_ANOMALIES)) return;
    this.anomalies.push({ kind, title: this.titleOf(what, step), ...storyOf(step, before, because) });
  }

  /** @param wrong what the summary of a violation begins with: "Wrong locks" */
  protected result(
    wrong: string,
    property: JudgedProperty,
    counts: CheckResult['facts'],
    ifNone: Outcome,
  ): CheckResult {
    const { anomalies } = this;
    const violations = this.blamed.size;
    const [worst] = anomalies;
    const others = violations > 1 ? ` (and ${count(violations - 1, 'more violation')})` : '';
    const outcome: Outcome = worst ? { verdict: 'invalid', summary: `${wrong}: ${worst.title}${others}.` } : ifNone;
    return { checker: this.name, ...outcome, anomalies, facts: { ...counts, violations }, properties: [property] };
  }
}

type Outcome = Pick<CheckResult, 'verdict' | 'caveat' | 'summary'>;

/**
 * The evidence for a violation, in the order of time.
 *
 * @param before earlier or later operations that show why it is a violation
 * @param because further sentences for the end of the story
 */
function storyOf(
  violation: DescribedOperation,
  before: readonly DescribedOperation[],
  because: readonly string[],
): Pick<Anomaly, 'story' | 'operations' | 'violating' | 'nodes' | 'fromUs' | 'toUs'> {
  const steps = [...before, violation].sort((left, right) => left.invoke.timeUs - right.invoke.timeUs);
  const nodes = new Set(steps.flatMap(({ completion }) => completion.node ?? []));
  return {
    story: [
      ...steps.map((step) => `${sentenceOf(step)}${step === violation ? ' This is the violation.' : ''}`),
      ...because,
    ],
    operations: steps.map(({ invoke }) => ({ process: invoke.process, invokeUs: invoke.timeUs })),
    ...(steps.at(-1) !== violation && { violating: steps.indexOf(violation) }),
    ...(nodes.size > 0 && { nodes: [...nodes] }),
    fromUs: Math.min(...steps.map(({ invoke }) => invoke.timeUs)),
    toUs: Math.max(...steps.map(({ completion }) => completion.timeUs)),
  };
}

/** "1.000 s to 1.004 s: process 3 registered i7, answered by n2." */
function sentenceOf({ invoke, completion, text }: DescribedOperation): string {
  const answered = completion.node === undefined ? '' : ` (answered by ${completion.node})`;
  return `${showTime(invoke.timeUs)} to ${showTime(completion.timeUs)}: process ${invoke.process} ${text}${answered}.`;
}
